package manual_test

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/creack/pty"
)

var (
	// ansiEscape matches a change of colour or weight, with its codes.
	ansiEscape = regexp.MustCompile("\x1b\\[([0-9;]*)m")
	// failure matches output that comes with exit code 1.
	failure = regexp.MustCompile(`(?m), [1-9]\d* failed, |^Error from server|^The .* is invalid`)
	spaces  = regexp.MustCompile(` +`)
	// continuation matches the break in a command of several lines.
	continuation = regexp.MustCompile(` \\\n +`)
)

// step is a command of a page.
type step struct {
	command string
	want    string // The output that the page shows below the command.
	output  string // The real output with its colours, once the command has run.
}

// pageSteps returns the commands in the blocks of a language.
func pageSteps(t *testing.T, page, language string) []step {
	t.Helper()
	var out []step
	for _, block := range codeBlocks(t, page, language) {
		block = continuation.ReplaceAllString(block, " ")
		for _, text := range strings.Split("\n"+block, "\n$ ")[1:] {
			command, want, _ := strings.Cut(strings.TrimSpace(text), "\n")
			out = append(out, step{command: command, want: want})
		}
	}
	if len(out) == 0 {
		t.Fatalf("%s has no %s block", page, language)
	}
	return out
}

// matches reports whether an output has the lines of the page. There an ellipsis stands for any text, and on a line of
// its own for any lines. The width of table columns does not matter.
func (s step) matches(output string) bool {
	pattern := spaces.ReplaceAllString(regexp.QuoteMeta(s.want), " +")
	pattern = strings.ReplaceAll(pattern, "\n…\n", "\n(?:.*\n)*")
	pattern = strings.ReplaceAll(pattern, "…", ".*")
	return regexp.MustCompile("(?m)^" + pattern + " *$").MatchString(ansiEscape.ReplaceAllString(output, ""))
}

// findStep returns the first step whose command contains a text.
func findStep(t *testing.T, all []step, text string) step {
	t.Helper()
	i := slices.IndexFunc(all, func(s step) bool { return strings.Contains(s.command, text) })
	if i < 0 {
		t.Fatalf("the page has no command with %q", text)
	}
	return all[i]
}

// session is a terminal in a clone. Its commands share their working directory and exported variables, which dir keeps.
type session struct{ dir string }

// newSession starts at the root of the repository, without the user's Git settings and the variables of CI.
func newSession(t *testing.T) *session {
	t.Helper()
	s := &session{dir: t.TempDir()}
	const profile = `export TERM=xterm GIT_PAGER=cat GIT_CONFIG_GLOBAL=/dev/null
export GIT_AUTHOR_NAME=user GIT_COMMITTER_NAME=user EMAIL=user@example.com
unset NO_COLOR HELM_CHARTS NAMESPACE CHART_VERSION GITHUB_ACTIONS GITHUB_BASE_REF GITHUB_REF_NAME GITLAB_CI
`
	must(t, os.WriteFile(filepath.Join(s.dir, "state"), []byte(profile), 0o600))
	return s
}

// follow runs the steps, and stops the test at the first that does not end as its page says. It fills in their output.
func (s *session) follow(t *testing.T, all []step) {
	t.Helper()
	for i, step := range all {
		got, code := s.run(t, step.command)

		wantCode := 0
		if failure.MatchString(step.want) {
			wantCode = 1
		}
		if code != wantCode {
			t.Fatalf("%s: exit code = %d, want %d; output:\n%s", step.command, code, wantCode, got)
		}
		if step.want != "" && !step.matches(got) {
			t.Fatalf("%s prints:\n%s\nthe page shows:\n%s", step.command, got, step.want)
		}

		t.Logf("$ %s\n%s", step.command, got)
		all[i].output = got
	}
}

// run returns standard error, followed by standard output. Only the latter is a terminal, so that no progress line gets
// in between.
func (s *session) run(t *testing.T, command string) (string, int) {
	t.Helper()
	screen, terminal, err := pty.Open()
	if err != nil {
		t.Skipf("this machine has no terminals: %v", err)
	}
	defer func() { _, _ = terminal.Close(), screen.Close() }()

	// A server that the command starts may keep the terminal open, so a NUL byte marks the end of the output.
	printed := make(chan string, 1)
	go func() {
		text, _ := bufio.NewReader(screen).ReadString(0)
		printed <- strings.ReplaceAll(strings.TrimSuffix(text, "\x00"), "\r\n", "\n")
	}()

	// The script restores the state from the folder $1, runs the command $2, and saves the state again.
	const script = `exec 2>"$1/stderr"; set -o pipefail; source "$1/state"
eval "$2"; code=$?
{ echo 'unset $(compgen -e)'; export -p; printf 'cd %q\n' "$PWD"; } >"$1/state"
exit "$code"`
	cmd := exec.CommandContext(t.Context(), "bash", "-c", script, "bash", s.dir, command)
	cmd.Dir = root
	cmd.Stdout = terminal
	if err := cmd.Run(); cmd.ProcessState == nil {
		t.Fatal(err)
	}

	_, err = terminal.Write([]byte{0})
	must(t, err)
	stderr, err := os.ReadFile(filepath.Join(s.dir, "stderr"))
	must(t, err)
	return string(stderr) + <-printed, cmd.ProcessState.ExitCode()
}
