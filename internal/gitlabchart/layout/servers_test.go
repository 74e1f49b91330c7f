package layout_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

func TestWithServerAddressesNeedsNoFurtherMount(t *testing.T) {
	tests := []struct {
		name, file, text, newer, want string
	}{
		{
			name:  "keeps a file whose server has not moved",
			file:  "database.yml.erb",
			text:  "main:\n  username: a\n  host: db\n",
			newer: "main:\n  username: b\n  host: db\n",
			want:  "main:\n  username: a\n  host: db\n",
		},
		{
			name:  "takes the sentinels together with the name of their master",
			file:  "resque.yml.erb",
			text:  "url: redis://:<%= File.read('/etc/a') %>@old\n",
			newer: "url: redis://:<%= File.read('/etc/a') %>@main\nsentinels:\n  - host: a\n",
			want:  "url: redis://:<%= File.read('/etc/a') %>@main\nsentinels:\n  - host: a\n",
		},
		{
			name:  "takes neither if the sentinels need another mount",
			file:  "resque.yml.erb",
			text:  "url: redis://old\n",
			newer: "url: redis://main\nsentinels:\n  - host: a\nsentinel_password: <%= File.read('/etc/b') %>\n",
			want:  "url: redis://old\n",
		},
		{
			name:  "takes only the address of each database if the password has another path",
			file:  "database.yml.erb",
			text:  "main:\n  password: <%= File.read('/etc/a') %>\n  host: old\nsec:\n  host: old\n",
			newer: "main:\n  password: <%= File.read('/etc/b') %>\n  host: one\nci:\n  host: two\nsec:\n  host: six\n",
			want:  "main:\n  password: <%= File.read('/etc/a') %>\n  host: one\nsec:\n  host: six\n",
		},
		{
			name:  "keeps the password's path in the URL of Redis",
			file:  "resque.yml.erb",
			text:  "production:\n  url: redis://:<%= File.read('/etc/a') %>@old:6379/0\n",
			newer: "production:\n  url: redis://:<%= File.read('/etc/b') %>@new:6380/0\n",
			want:  "production:\n  url: redis://:<%= File.read('/etc/a') %>@new:6380/0\n",
		},
		{
			name:  "follows the Redis of Workhorse",
			file:  "workhorse-config.toml.tpl",
			text:  "[redis]\nDB = 0\nURL = \"redis://old:6379\"\n",
			newer: "[redis]\nDB = 1\nURL = \"redis://new:6379\"\n[tls]\nkey = \"/etc/b\"\n",
			want:  "[redis]\nDB = 1\nURL = \"redis://new:6379\"\n",
		},
		{name: "keeps other hosts", file: "gitlab.yml.erb", text: "host: old", newer: "host: new", want: "host: old"},
		{name: "keeps a file that is gone", file: "database.yml.erb", text: "host: old", want: "host: old"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := layout.WithServerAddresses(tt.file, tt.text, tt.newer); got != tt.want {
				t.Errorf("WithServerAddresses() = %q, want %q", got, tt.want)
			}
		})
	}
}
