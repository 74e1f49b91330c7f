package remote

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestIgnoredByGitAgreesWithGit(t *testing.T) {
	files := fstest.MapFS{
		".gitignore":          {Data: []byte("# comment\n*.env\n!keep.env\n/top.yaml\nout/\napps/**/login*.yaml\n")},
		"apps/.gitignore":     {Data: []byte("/own.yaml\r\n!shared.env\nsecrets/*\n!secrets/example.yaml\n")},
		"out/.gitignore":      {Data: []byte("!back.yaml\n")},
		"apps/web/.gitignore": {Data: []byte("!login-web.yaml\n")},
	}
	names := strings.Fields(`a.env keep.env apps/keep.env apps/shared.env shared.env top.yaml apps/top.yaml out/a.yaml out/back.yaml apps/out/a.yaml
		apps/login.yaml apps/db/login-db.yaml apps/web/login-web.yaml login.yaml apps/own.yaml apps/web/own.yaml own.yaml
		apps/secrets/a.yaml apps/secrets/example.yaml secrets/a.yaml`)
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	git := func(args ...string) []string {
		command := exec.CommandContext(t.Context(), "git", append([]string{"-C", dir, "-c", "core.excludesFile=" + os.DevNull}, args...)...)
		out, err := command.Output()
		if err != nil {
			t.Fatal(err)
		}
		return strings.Fields(string(out))
	}
	git("init", "-q")
	ignored := git(append([]string{"check-ignore"}, names...)...)
	for _, name := range names {
		if got := IgnoredByGit(files, name); got != slices.Contains(ignored, name) {
			t.Errorf("%s: got %v, and Git says the opposite", name, got)
		}
	}
}
