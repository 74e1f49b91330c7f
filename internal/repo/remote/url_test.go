package remote

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestKeyIsTheSameForEveryURLOfARepository(t *testing.T) {
	tests := []struct {
		name string
		urls []string
		want string
	}{
		{
			name: "GitHub",
			urls: []string{
				"https://github.com/ACME/fleet.git/",
				"git@github.com:acme/fleet.git",
				"git@github.com/acme/fleet",
				"ssh://git@ssh.github.com:443/acme/fleet",
				"https://user:p@ss@github.com/acme/fleet",
			},
			want: "github.com/acme/fleet",
		},
		{
			name: "Azure DevOps",
			urls: []string{"https://acme@dev.azure.com/acme/ops/_git/fleet", "git@ssh.dev.azure.com:v3/acme/ops/fleet"},
			want: "dev.azure.com/acme/ops/fleet",
		},
		{
			name: "Bitbucket Server",
			urls: []string{"https://git.example.com/scm/ops/fleet.git", "ssh://git@git.example.com:7999/ops/fleet.git"},
			want: "git.example.com/ops/fleet",
		},
		{
			name: "a local path has no key",
			urls: []string{"", "/srv/fleet", "../fleet", "file:///srv/fleet"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for _, url := range tt.urls {
				if got := Key(url); got != tt.want {
					t.Errorf("Key(%q) = %q, want %q", url, got, tt.want)
				}
			}
		})
	}
}

func TestParseBaseSplitsARemoteEntryOfAKustomizationFile(t *testing.T) {
	tests := []struct {
		name  string
		entry string
		want  Base
	}{
		{
			name:  "GitHub without a scheme",
			entry: "github.com/acme/base/deploy/crds?ref=v1",
			want:  Base{URL: "https://github.com/acme/base", Dir: "deploy/crds", Ref: "v1"},
		},
		{
			name:  "double slash and the version parameter",
			entry: "https://example.com/a/b/c.git//d?version=v2",
			want:  Base{URL: "https://example.com/a/b/c.git", Dir: "d", Ref: "v2"},
		},
		{
			name:  "git:: prefix without a folder",
			entry: "git::https://example.com/a/b",
			want:  Base{URL: "https://example.com/a/b", Dir: "."},
		},
		{
			name:  "SSH with a further parameter",
			entry: "git@example.com:a/b/c.git/d?timeout=9&ref=x",
			want:  Base{URL: "git@example.com:a/b/c.git", Dir: "d", Ref: "x"},
		},
		{
			name:  "Azure DevOps",
			entry: "https://dev.azure.com/acme/ops/_git/base/d/e",
			want:  Base{URL: "https://dev.azure.com/acme/ops/_git/base", Dir: "d/e"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if diff := cmp.Diff(tt.want, ParseBase(tt.entry)); diff != "" {
				t.Errorf("ParseBase() (-want +got):\n%s", diff)
			}
		})
	}
}
