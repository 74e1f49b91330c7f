package layout_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

// Old pods must reach a PostgreSQL or Redis that has moved, but can read only the Secrets that they already mount.
func TestWithServerAddressesTakesNewAddressesThatNeedNoFurtherMount(t *testing.T) {
	tests := []struct {
		name, file, older, newer, want string
		// otherSecretAt is a path that the new pods fill from another Secret.
		otherSecretAt string
	}{
		{
			name:          "takes only the address if the new user's password is in another Secret",
			file:          "database.yml.erb",
			older:         "username: a\npassword: <%= File.read('/etc/a') %>\nhost: old",
			newer:         "username: b\npassword: <%= File.read('/etc/a') %>\nhost: new",
			otherSecretAt: "/etc/a",
			want:          "username: a\npassword: <%= File.read('/etc/a') %>\nhost: new",
		},
		{
			name:          "takes a new user if only another server's Secret has changed",
			file:          "database.yml.erb",
			older:         "username: a\npassword: <%= File.read('/etc/a') %>",
			newer:         "username: b\npassword: <%= File.read('/etc/a') %>",
			otherSecretAt: "/etc/redis",
			want:          "username: b\npassword: <%= File.read('/etc/a') %>",
		},
		{
			name:          "takes TLS for the same user although the Secret has changed",
			file:          "resque.yml.erb",
			older:         "url: redis://a:<%= File.read('/etc/a') %>@old",
			newer:         "url: rediss://a:<%= File.read('/etc/a') %>@old",
			otherSecretAt: "/etc/a",
			want:          "url: rediss://a:<%= File.read('/etc/a') %>@old",
		},
		{
			name:          "keeps the user of Redis with its Secret",
			file:          "resque.yml.erb",
			older:         "url: redis://:<%= File.read('/etc/a') %>@old",
			newer:         "url: redis://b:<%= File.read('/etc/a') %>@new",
			otherSecretAt: "/etc/a",
			want:          "url: redis://:<%= File.read('/etc/a') %>@new",
		},
		{
			name:          "keeps the user of Workhorse with its Secret",
			file:          "workhorse-config.toml.tpl",
			older:         "[redis]\nURL = \"redis://a@old:6379\"\nPassword = {% file.Read \"/etc/a\" %}",
			newer:         "[redis]\nURL = \"redis://b@new:6379\"\nPassword = {% file.Read \"/etc/a\" %}",
			otherSecretAt: "/etc/a",
			want:          "[redis]\nURL = \"redis://a@new:6379\"\nPassword = {% file.Read \"/etc/a\" %}",
		},
		{
			name: "takes a new user although the server has not moved",
			file: "database.yml.erb",
			older: `
main:
  username: a
  host: db
`,
			newer: `
main:
  username: b
  host: db
`,
			want: `
main:
  username: b
  host: db
`,
		},
		{
			name: "takes the sentinels together with the name of their master",
			file: "resque.yml.erb",
			older: `
url: redis://:<%= File.read('/etc/a') %>@old
`,
			newer: `
url: redis://:<%= File.read('/etc/a') %>@main
sentinels:
  - host: a
`,
			want: `
url: redis://:<%= File.read('/etc/a') %>@main
sentinels:
  - host: a
`,
		},
		{
			name: "takes neither if the sentinels need another mount",
			file: "resque.yml.erb",
			older: `
url: redis://old
`,
			newer: `
url: redis://main
sentinels:
  - host: a
sentinel_password: <%= File.read('/etc/b') %>
`,
			want: `
url: redis://old
`,
		},
		{
			name: "takes only the address of each database if the password has another path",
			file: "database.yml.erb",
			older: `
main:
  password: <%= File.read('/etc/a') %>
  host: old
sec:
  host: old
`,
			newer: `
main:
  password: <%= File.read('/etc/b') %>
  host: one
ci:
  host: two
sec:
  host: six
`,
			want: `
main:
  password: <%= File.read('/etc/a') %>
  host: one
sec:
  host: six
`,
		},
		{
			name: "keeps the password's path in the URL of Redis",
			file: "resque.yml.erb",
			older: `
production:
  url: redis://:<%= File.read('/etc/a') %>@old:6379/0
`,
			newer: `
production:
  url: redis://:<%= File.read('/etc/b') %>@new:6380/0
`,
			want: `
production:
  url: redis://:<%= File.read('/etc/a') %>@new:6380/0
`,
		},
		{
			name: "follows the Redis of Workhorse",
			file: "workhorse-config.toml.tpl",
			older: `
[redis]
DB = 0
URL = "redis://old:6379"
`,
			newer: `
[redis]
DB = 1
URL = "redis://new:6379"
[tls]
key = "/etc/b"
`,
			want: `
[redis]
DB = 1
URL = "redis://new:6379"
`,
		},
		{
			name: "takes the sentinels of Workhorse, and none of its other settings",
			file: "workhorse-config.toml.tpl",
			older: `
[redis]
URL = "redis://old:6379"
[[listeners]]
addr = ":8181"
`,
			newer: `
[redis]
SentinelMaster = "main"
Sentinel = [ "rediss://a:26379" ]

[Sentinel.tls]
min_version = "tls1.2"
[[listeners]]
addr = ":9191"
`,
			want: `
[redis]
SentinelMaster = "main"
Sentinel = [ "rediss://a:26379" ]

[Sentinel.tls]
min_version = "tls1.2"
[[listeners]]
addr = ":8181"
`,
		},
		{
			name:  "takes the identity for the tokens of Workhorse together with the address",
			file:  "workhorse-config.toml.tpl",
			older: "[redis]\nURL = \"rediss://old\"\n[redis.credentials_provider.azure]\nobject_id = \"a\"",
			newer: "[redis]\nURL = \"rediss://new\"\n[redis.credentials_provider.azure]\nobject_id = \"b\"",
			want:  "[redis]\nURL = \"rediss://new\"\n[redis.credentials_provider.azure]\nobject_id = \"b\"",
		},
		{
			name:  "keeps other hosts",
			file:  "gitlab.yml.erb",
			older: "host: old",
			newer: "host: new",
			want:  "host: old",
		},
		{
			name:  "keeps a file that is gone",
			file:  "database.yml.erb",
			older: "host: old",
			want:  "host: old",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			hasOtherSecret := func(path string) bool { return path == tt.otherSecretAt }

			if got := layout.WithServerAddresses(tt.file, tt.older, tt.newer, hasOtherSecret); got != tt.want {
				t.Errorf("WithServerAddresses() = %q, want %q", got, tt.want)
			}
		})
	}
}
