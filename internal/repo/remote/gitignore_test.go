package remote

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestIgnoredByGitAgreesWithGitCheckIgnore(t *testing.T) {
	files := fstest.MapFS{
		".gitignore":          {Data: []byte("# comment\n*.env\n!keep.env\n/top.yaml\nout/\napps/**/login*.yaml\n")},
		"apps/.gitignore":     {Data: []byte("/own.yaml\r\n!shared.env\nsecrets/*\n!secrets/example.yaml\n")},
		"out/.gitignore":      {Data: []byte("!back.yaml\n")},
		"apps/web/.gitignore": {Data: []byte("!login-web.yaml\n")},
	}
	paths := []string{
		// A wildcard, and its exceptions at two levels.
		"a.env", "keep.env", "apps/keep.env", "apps/shared.env", "shared.env",
		// A pattern that is anchored at the root.
		"top.yaml", "apps/top.yaml",
		// An ignored folder, in which exceptions have no effect.
		"out/a.yaml", "out/back.yaml", "apps/out/a.yaml",
		// A double star.
		"apps/login.yaml", "apps/db/login-db.yaml", "apps/web/login-web.yaml", "login.yaml",
		// A pattern that is anchored in a subfolder, and ends in CRLF.
		"apps/own.yaml", "apps/web/own.yaml", "own.yaml",
		// The ignored content of a folder, in which exceptions work.
		"apps/secrets/a.yaml", "apps/secrets/example.yaml", "secrets/a.yaml",
	}

	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatalf("writing the repository: %v", err)
	}
	runGit(t, dir, "init", "-q")
	ignored := strings.Fields(runGit(t, dir, append([]string{"check-ignore"}, paths...)...))

	for _, path := range paths {
		if got, want := IgnoredByGit(files, path), slices.Contains(ignored, path); got != want {
			t.Errorf("IgnoredByGit(%q) = %t, want %t as Git says", path, got, want)
		}
	}
}

// runGit runs Git without the user's own ignore file, and returns its output.
func runGit(t *testing.T, dir string, args ...string) string {
	t.Helper()

	flags := []string{"-C", dir, "-c", "core.excludesFile=" + os.DevNull}
	out, err := exec.CommandContext(t.Context(), "git", append(flags, args...)...).Output()
	if err != nil {
		t.Fatalf("git %v: %v", args, err)
	}

	return string(out)
}
