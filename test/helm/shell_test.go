// Package helm_test runs "portcullis helm" as a user does, and compares it with Helm.
package helm_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// shell runs scripts in a folder that has the chart shop, with an empty home folder.
type shell struct {
	dir string
	env []string
}

func newShell(tb testing.TB, command string) shell {
	tb.Helper()
	home := tb.TempDir()
	s := shell{dir: tb.TempDir(), env: []string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + home, "COMMAND=" + command,
		"GIT_AUTHOR_NAME=user", "GIT_COMMITTER_NAME=user", "EMAIL=user@example.com",
	}}
	must(tb, os.CopyFS(s.dir, os.DirFS("testdata")))
	return s
}

const functions = `portcullis() { "$COMMAND" "$@"; }
commit() { git init -q -b main && git add -A && git commit -q -m change; }
`

// run returns the output of a script, with standard error, and its exit code.
func (s shell) run(tb testing.TB, script string) (string, int) {
	tb.Helper()
	cmd := exec.CommandContext(tb.Context(), "bash", "-c", functions+script)
	cmd.Dir = s.dir
	cmd.Env = s.env
	output, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		tb.Fatal(err)
	}
	return string(output), cmd.ProcessState.ExitCode()
}

func (s shell) succeed(tb testing.TB, script string) string {
	tb.Helper()
	output, code := s.run(tb, script)
	if code != 0 {
		tb.Fatalf("%s: exit code %d\n%s", script, code, output)
	}
	return output
}

func (s shell) write(tb testing.TB, name string, content []byte) {
	tb.Helper()
	must(tb, os.WriteFile(filepath.Join(s.dir, name), content, 0o600))
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
