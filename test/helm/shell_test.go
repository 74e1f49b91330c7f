// Package helm_test runs "portcullis helm" as a user does, and compares it with Helm.
package helm_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
)

// scriptCase is a Bash script with the expected result of its last command.
type scriptCase struct {
	name       string
	script     string
	wantExit   int
	wantOutput string // A regular expression for stdout and stderr together, in which ^ and $ match at each line.
}

var (
	// secretValue is in every password and token of the tests. No scriptCase may print it.
	secretValue = regexp.MustCompile(`hunter2`)
	// foreignTerms belong to Flux or to the implementation, and would confuse a Helm user. No scriptCase may print one.
	foreignTerms = regexp.MustCompile(`Flux|HelmRelease|merge\b|annotation operator|spec\.(values|upgrade)|\.outside`)
)

// shell runs Bash scripts in a temporary folder, without the user's environment.
type shell struct {
	dir       string
	env       []string
	functions string // Bash functions that every script can call.
}

// newShell returns a shell in a copy of testdata, which has the chart ./shop. Its home folder is empty.
func newShell(tb testing.TB) shell {
	tb.Helper()

	dir := tb.TempDir()
	must(tb, os.CopyFS(dir, os.DirFS("testdata")))

	return shell{
		dir: dir,
		env: []string{
			"PATH=" + os.Getenv("PATH"),
			"HOME=" + tb.TempDir(),
			"COMMAND=" + commandPath(tb),
			"GIT_AUTHOR_NAME=user",
			"GIT_COMMITTER_NAME=user",
			"EMAIL=user@example.com",
		},
		functions: `
portcullis() { "$COMMAND" "$@"; }
git_commit() { git init -q -b main && git add -A && git commit -q -m change; }
`,
	}
}

// runInNewShells runs each case as a subtest, in a shell of its own.
func runInNewShells(t *testing.T, makeShell func(testing.TB) shell, tests []scriptCase) {
	t.Helper()

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) { makeShell(t).expect(t, tt) })
	}
}

// runInOrder runs each step as a subtest. A step sees the files and caches that earlier steps have left.
func (sh shell) runInOrder(t *testing.T, steps []scriptCase) {
	t.Helper()

	for _, step := range steps {
		t.Run(step.name, func(t *testing.T) { sh.expect(t, step) })
	}
}

// expect runs a case, checks its exit code and its output, and returns the output.
func (sh shell) expect(t *testing.T, tt scriptCase) string {
	t.Helper()

	output, exitCode := sh.run(t, tt.script)

	if exitCode != tt.wantExit {
		t.Errorf("exit code = %d, want %d", exitCode, tt.wantExit)
	}
	if !regexp.MustCompile("(?m)" + tt.wantOutput).MatchString(output) {
		t.Errorf("the output does not match %#q", tt.wantOutput)
	}
	if secretValue.MatchString(output) {
		t.Errorf("the output reveals the secret %s", secretValue)
	}
	if term := foreignTerms.FindString(output); term != "" {
		t.Errorf("the output has %q, want only terms that a Helm user knows", term)
	}
	if t.Failed() {
		t.Fatalf("script: %s\noutput:\n%s", tt.script, output)
	}

	return output
}

// capture is like expect, but returns the text that the first group of wantOutput matches.
func (sh shell) capture(t *testing.T, tt scriptCase) string {
	t.Helper()

	output := sh.expect(t, tt)
	return regexp.MustCompile("(?m)" + tt.wantOutput).FindStringSubmatch(output)[1]
}

// mustRun returns the output of a script, and stops the test unless the script succeeds.
func (sh shell) mustRun(tb testing.TB, script string) string {
	tb.Helper()

	output, exitCode := sh.run(tb, script)
	if exitCode != 0 {
		tb.Fatalf("exit code = %d, want 0\nscript: %s\noutput:\n%s", exitCode, script, output)
	}
	return output
}

// run returns the stdout and stderr of a script together, and its exit code.
func (sh shell) run(tb testing.TB, script string) (string, int) {
	tb.Helper()

	cmd := exec.CommandContext(tb.Context(), "bash", "-c", sh.functions+script)
	cmd.Dir = sh.dir
	cmd.Env = sh.env

	output, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		tb.Fatalf("starting Bash: %v", err)
	}
	return string(output), cmd.ProcessState.ExitCode()
}

// setenv sets a variable for all later scripts.
func (sh *shell) setenv(name, value string) {
	sh.env = append(sh.env, name+"="+value)
}

// write creates or replaces a file in the shell's folder.
func (sh shell) write(tb testing.TB, name string, content []byte) {
	tb.Helper()
	must(tb, os.WriteFile(filepath.Join(sh.dir, name), content, 0o600))
}

// readFile returns the content of the file at the joined path.
func readFile(tb testing.TB, path ...string) []byte {
	tb.Helper()

	content, err := os.ReadFile(filepath.Join(path...))
	must(tb, err)
	return content
}

// must stops the test on an error.
func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
