package layout_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

func TestWithServerAddressesTakesNothingElseFromTheNewerFile(t *testing.T) {
	tests := []struct {
		name, file, text, newer, want string
	}{
		{
			name:  "keeps the login that fits the mounted password",
			file:  "database.yml.erb",
			text:  "main:\n  username: a\n  password: <%= File.read('/a') %>\n  host: old\n  port: 1\n",
			newer: "main:\n  username: b\n  password: <%= File.read('/b') %>\n  host: new\n  port: 2\n  sslkey: /k\n",
			want:  "main:\n  username: a\n  password: <%= File.read('/a') %>\n  host: new\n  port: 2\n",
		},
		{
			name:  "pairs databases by name",
			file:  "database.yml.erb",
			text:  "main:\n  host: old\nsec:\n  host: old\n",
			newer: "main:\n  host: one\nci:\n  host: two\nsec:\n  host: three\n",
			want:  "main:\n  host: one\nsec:\n  host: three\n",
		},
		{
			name:  "keeps the password's file in the URL of Redis",
			file:  "resque.yml.erb",
			text:  "production:\n  url: redis://:<%= File.read('/a') %>@old:6379/0\n",
			newer: "production:\n  url: redis://:<%= File.read('/b') %>@new:6380/0\n",
			want:  "production:\n  url: redis://:<%= File.read('/a') %>@new:6380/0\n",
		},
		{
			name:  "follows each sentinel",
			file:  "cable.yml.erb",
			text:  "url: redis://main\nsentinels:\n  - host: a\n  - host: b\n",
			newer: "url: redis://main\nsentinels:\n  - host: c\n  - host: d\n",
			want:  "url: redis://main\nsentinels:\n  - host: c\n  - host: d\n",
		},
		{
			name:  "follows the Redis of Workhorse",
			file:  "workhorse-config.toml.tpl",
			text:  "[redis]\nURL = \"redis://old:6379\"\n",
			newer: "[redis]\nURL = \"redis://new:6379\"\n",
			want:  "[redis]\nURL = \"redis://new:6379\"\n",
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
