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

func (c testCase) check(t *testing.T, command runner, work string) {
	t.Helper()
	var output bytes.Buffer
	code := command(t, work, &output, &output, c.Args)
	if !slices.Contains(c.Exit, code) {
		t.Errorf("exit code %d, want one of %v", code, c.Exit)
	}
	for want, patterns := range map[bool][]string{true: c.Has, false: c.Lacks} {
		for _, pattern := range patterns {
			matched, err := regexp.Match("(?m)"+pattern, output.Bytes())
			must(t, err)
			if matched != want {
				t.Errorf("output matches /%s/: %v, want %v", pattern, matched, want)
			}
		}
	}
	if t.Failed() {
		t.Logf("%s\n%s", c.Why, &output)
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
