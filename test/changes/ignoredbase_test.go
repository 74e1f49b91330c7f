package changes

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/repo/gitfs"
)

func TestWhatGitIgnoresIsNoPartOfABaseDirectory(t *testing.T) {
	t.Parallel()
	dir := Manifests(Files{
		".gitignore": "local.yaml\n", "apps/all.yaml": InWeb("ConfigMap", "a", ""), "apps/local.yaml": Claim("data, namespace: web", "1Gi", ""),
	}).Write(t)
	for _, revision := range []string{"old", "new"} {
		if out, err := exec.CommandContext(t.Context(), "git", "init", "-q", filepath.Join(dir, revision)).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	var out strings.Builder
	code := cli.Run(t.Context(), cli.Env{
		Name: "portcullis", Stdout: &out, Stderr: &out, WorkingDir: dir, Lookup: func(string) (string, bool) { return "", false }, Ignored: gitfs.Ignored,
		DirFS: func(name string) fs.FS { return os.DirFS(filepath.Join(dir, strings.TrimPrefix(name, dir))) },
	}, []string{"diff", "--base", "old", "new"})
	if code != cli.ExitOK || !strings.Contains(out.String(), "No changes") {
		t.Errorf("want no changes, got exit code %d:\n%s", code, out.String())
	}
}
