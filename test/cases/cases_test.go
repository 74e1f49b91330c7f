//go:build bridge

// Package cases_test runs the command on small repositories. README.md describes them.
package cases_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/casefile"
	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

var (
	unpack  = flag.String("unpack", "", "write the cases below this folder instead of running them")
	asBuilt = flag.Bool("built", false, "run every case with the built command")
)

// testCase is a command line with its expected result, as in the file case.json of a case.
type testCase struct {
	Why  string   `json:"why"`
	Args []string `json:"args"`
	// Exit has the acceptable exit codes.
	Exit []int `json:"exit"`
	// Has are regular expressions that the output must match.
	Has []string `json:"has"`
	// Lacks are regular expressions that the output must not match.
	Lacks []string `json:"lacks"`
	// Origin is the URL of the repository's remote.
	Origin string `json:"origin"`
	// Links maps the names of symbolic links to their targets.
	Links map[string]string `json:"links"`
}

// Each case gives the exit code and the output that its case.json expects.
func TestCases(t *testing.T) {
	paths, err := casefile.List("*")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no cases: %v", err)
	}

	binary := sync.OnceValue(func() string { return program.Command(t) })
	for _, path := range paths {
		t.Run(path, func(t *testing.T) {
			command := runner(inProcess)
			// Only a process shows what a library prints by itself, which may be a secret.
			if *unpack == "" && (*asBuilt || filepath.Dir(path) == "masking") {
				command = asProgram(binary())
			}
			t.Parallel()
			if *unpack != "" {
				work := filepath.Join(*unpack, path)
				t.Logf("in %s, run the command with %q", work, checkout(t, path, work).Args)
				return
			}
			work := filepath.Join(t.TempDir(), "case")
			checkout(t, path, work).check(t, command, work)
		})
	}
}

// checkout makes the folder work a Git repository with the files of a case, and returns its case.json.
func checkout(t *testing.T, path, work string) testCase {
	t.Helper()

	must(t, casefile.Unpack(path, work))
	file := filepath.Join(work, "case.json")
	text, err := os.ReadFile(file)
	must(t, err)
	var c testCase
	must(t, json.Unmarshal(text, &c))
	must(t, os.Remove(file))
	for name, target := range c.Links {
		link := filepath.Join(work, name)
		must(t, os.MkdirAll(filepath.Dir(link), 0o755))
		must(t, os.Symlink(target, link))
	}

	c.initRevision(t, work)
	return c
}

// check runs the command in the folder work, and compares its exit code and output with those of the case.
func (c testCase) check(t *testing.T, command runner, work string) {
	t.Helper()

	var output bytes.Buffer
	code := command(t, work, &output, &output, c.Args)
	if !slices.Contains(c.Exit, code) {
		t.Errorf("exit code %d, want one of %v", code, c.Exit)
	}

	for _, pattern := range c.Has {
		matched, err := regexp.Match("(?m)"+pattern, output.Bytes())
		must(t, err)
		if !matched {
			t.Errorf("the output does not match /%s/", pattern)
		}
	}

	for _, pattern := range c.Lacks {
		matched, err := regexp.Match("(?m)"+pattern, output.Bytes())
		must(t, err)
		if matched {
			t.Errorf("the output matches /%s/, want no match", pattern)
		}
	}
	if t.Failed() {
		t.Logf("%s\n%s", c.Why, &output)
	}
}

// run runs a program in a folder, and requires that it succeeds.
func run(t *testing.T, dir, name string, args ...string) {
	t.Helper()

	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = dir
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, output)
	}
}

// must stops the test on an error.
func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

// initRevision makes the folder of one revision a repository of its own.
func (c testCase) initRevision(t *testing.T, dir string) {
	t.Helper()

	run(t, dir, "git", "init", "-q", "--template=", "-b", "main")
	if c.Origin != "" {
		run(t, dir, "git", "remote", "add", "origin", c.Origin)
	}
}

// writeText writes a file with a final line break.
func writeText(t *testing.T, folder, name, text string) {
	t.Helper()

	must(t, os.WriteFile(filepath.Join(folder, name), []byte(text+"\n"), 0o644))
}
