//go:build bridge

package cases_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/casefile"
)

var (
	every = flag.Int("every", 25, "test the laws on one in this many cases")
	seed  = flag.Uint64("seed", 1, "chooses those cases, and the edits of their files")
)

// sampled returns some of the cases that a law applies to, with those whose names have one of some words.
func sampled(t *testing.T, applies func(testCase) bool, always ...string) []string {
	t.Helper()
	paths, err := casefile.List("*")
	must(t, err)
	return slices.DeleteFunc(paths, func(name string) bool {
		isNamed := slices.ContainsFunc(always, func(word string) bool { return strings.Contains(name, word) })
		if !isNamed && randomFor(name).IntN(*every) > 0 {
			return true
		}
		files, err := casefile.Open(name)
		must(t, err)
		text, err := fs.ReadFile(files, "case.json")
		must(t, err)
		var c testCase
		must(t, json.Unmarshal(text, &c))
		return !applies(c)
	})
}

// randomFor gives a case the same numbers, whichever other cases exist.
func randomFor(name string) *rand.Rand {
	return rand.New(rand.NewChaCha8(sha256.Sum256(fmt.Append(nil, name, *seed))))
}

// isChange reports whether a case compares the folders old and new, and needs nothing outside of them.
func (c testCase) isChange() bool {
	needsMore := slices.ContainsFunc(c.Args, func(arg string) bool { return slices.Contains([]string{"helm", "--charts", "--config", "--crds"}, arg) })
	return strings.Contains(strings.Join(c.Args, " "), "--base old") && slices.Contains(c.Args, "new") && !needsMore
}

// output returns what the command prints to standard output, and its exit code.
func output(t *testing.T, command runner, dir string, args ...string) ([]byte, int) {
	t.Helper()
	var text bytes.Buffer
	code := command(t, dir, &text, io.Discard, args)
	return text.Bytes(), code
}

// diffOutput is the JSON form of a diff.
type diffOutput struct {
	Hazards  []struct{ Code string }
	Releases []struct {
		Name    string
		Objects []struct{ Change, Kind, Namespace, Name string }
	}
	Folded       int
	ChangedPaths map[string][]string
}

// initRevision makes the folder of one revision a repository of its own.
func (c testCase) initRevision(t *testing.T, dir string) {
	t.Helper()
	run(t, dir, "git", "init", "-q", "--template=", "-b", "main")
	if c.Origin != "" {
		run(t, dir, "git", "remote", "add", "origin", c.Origin)
	}
}
