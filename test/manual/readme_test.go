// Package manual_test runs the README's commands and validates the YAML examples of the documentation.
package manual_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const root = "../.."

var fenced = regexp.MustCompile("(?ms)^( *)```(\\w*)\n(.*?)^ *```$")

// TestManual runs the README first, because it installs the command that validates the examples.
func TestManual(t *testing.T) {
	bin := t.TempDir()
	t.Setenv("GOBIN", bin)
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	for _, session := range blocks(t, "README.md", "console") {
		for _, step := range strings.Split("\n"+session, "\n$ ")[1:] {
			runStep(t, step)
		}
	}
	if _, err := os.Stat(filepath.Join(bin, "portcullis")); err != nil {
		t.Fatalf("the README does not install the command: %v", err)
	}
	t.Run("examples", validateExamples)
}

// runStep runs a command and compares its output with the lines below it, in which an ellipsis stands for any text.
func runStep(t *testing.T, step string) {
	t.Helper()
	command, want, _ := strings.Cut(strings.TrimSpace(step), "\n")
	got, code := run(t, root, "bash", "-c", command)
	wantCode := 0
	if strings.Contains(want, ": error: ") {
		wantCode = 1
	}
	pattern := regexp.MustCompile("(?m)^" + strings.ReplaceAll(regexp.QuoteMeta(want), "…", ".*") + "$")
	if code != wantCode || !pattern.MatchString(got) {
		t.Errorf("%s: exit code %d, want %d; output:\n%s\nwant:\n%s", command, code, wantCode, got, want)
	}
}

// The README's scripts start a cluster or run this test, so CI executes them as steps of their own.
func TestCIRunsTheScriptsOfTheREADME(t *testing.T) {
	steps := map[string]bool{}
	for line := range strings.Lines(read(t, ".ci/run") + read(t, "scripts/test.sh")) {
		steps[strings.TrimSpace(line)] = true
	}
	scripts := strings.Join(blocks(t, "README.md", "sh"), "")
	if scripts == "" {
		t.Fatal("the README names no script")
	}
	for line := range strings.Lines(scripts) {
		if command, _, _ := strings.Cut(line, "#"); !steps[strings.TrimSpace(command)] {
			t.Errorf("CI does not run %s", command)
		}
	}
}

// blocks returns the fenced blocks of a language in a page, without their indentation.
func blocks(t *testing.T, page, language string) []string {
	t.Helper()
	var out []string
	for _, match := range fenced.FindAllStringSubmatch(read(t, page), -1) {
		if match[2] == language {
			out = append(out, strings.ReplaceAll("\n"+match[3], "\n"+match[1], "\n")[1:])
		}
	}
	return out
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, file))
	must(t, err)
	return string(text)
}

func run(t *testing.T, dir, program string, args ...string) (string, int) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir = dir
	output, err := cmd.CombinedOutput()
	if _, exited := errors.AsType[*exec.ExitError](err); !exited {
		must(t, err)
	}
	return string(output), cmd.ProcessState.ExitCode()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
