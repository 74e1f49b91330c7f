// Package cases_test runs the built command on small repositories. Each folder GROUP/NAME has a case.json with the arguments and
// the expected result, which is model-labelled. Names that end in -ok are harmless look-alikes of a mistake.
package cases_test

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

type testCase struct {
	Why    string            `json:"why"`
	Args   []string          `json:"args"`
	Exit   []int             `json:"exit"`
	Has    []string          `json:"has"`
	Lacks  []string          `json:"lacks"`
	Origin string            `json:"origin"`
	Links  map[string]string `json:"links"`
}

func TestCases(t *testing.T) {
	files, err := filepath.Glob("*/*/case.json")
	if err != nil || len(files) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	binary := program.Command(t)
	for _, file := range files {
		t.Run(filepath.Dir(file), func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile(file)
			must(t, err)
			var c testCase
			must(t, json.Unmarshal(text, &c))
			c.check(t, binary, c.checkout(t, filepath.Dir(file)))
		})
	}
}

// checkout copies the case into a Git repository of its own.
func (c testCase) checkout(t *testing.T, folder string) string {
	t.Helper()
	work := filepath.Join(t.TempDir(), "case")
	must(t, os.CopyFS(work, os.DirFS(folder)))
	must(t, os.Remove(filepath.Join(work, "case.json")))
	for name, target := range c.Links {
		link := filepath.Join(work, name)
		must(t, os.MkdirAll(filepath.Dir(link), 0o755))
		must(t, os.Symlink(target, link))
	}
	run(t, work, "git", "init", "-q", "-b", "main")
	if c.Origin != "" {
		run(t, work, "git", "remote", "add", "origin", c.Origin)
	}
	return work
}

func (c testCase) check(t *testing.T, binary, work string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), binary, c.Args...)
	cmd.Dir = work
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir()}
	output, err := cmd.CombinedOutput()
	if _, exited := errors.AsType[*exec.ExitError](err); !exited {
		must(t, err)
	}
	if code := cmd.ProcessState.ExitCode(); !slices.Contains(c.Exit, code) {
		t.Errorf("exit code %d, want one of %v", code, c.Exit)
	}
	for want, patterns := range map[bool][]string{true: c.Has, false: c.Lacks} {
		for _, pattern := range patterns {
			matched, err := regexp.Match("(?m)"+pattern, output)
			must(t, err)
			if matched != want {
				t.Errorf("output matches /%s/: %v, want %v", pattern, matched, want)
			}
		}
	}
	if t.Failed() {
		t.Logf("%s\n%s", c.Why, output)
	}
}

func run(t *testing.T, dir, name string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = dir
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, output)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
