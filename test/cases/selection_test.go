//go:build bridge

package cases_test

import (
	"crypto/sha256"
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/casefile"
)

const (
	defaultEvery = 25
	defaultSeed  = 1
)

var (
	every = flag.Int("every", defaultEvery, "test the properties on one in this many cases")
	seed  = flag.Uint64("seed", defaultSeed, "chooses those cases, and the edits of their files")
)

// storedCase is a case that has not been checked out.
type storedCase struct {
	testCase

	name  string
	files fs.FS
}

// selection chooses the cases on which a property is tested.
type selection struct {
	// appliesTo reports whether the property says anything about a case. It must not run the command.
	appliesTo func(storedCase) bool
	// alwaysSample has parts of names. Of the cases with other names, only one in -every is considered.
	alwaysSample []string
	// atLeast keeps a test from passing because it has lost its cases.
	atLeast int
}

// selectCases returns the names of the sampled cases that a property applies to, and fails if they are too few.
func selectCases(t *testing.T, s selection) []string {
	t.Helper()

	names, err := casefile.List("*")
	must(t, err)

	var selected []string
	for _, name := range names {
		isNamed := slices.ContainsFunc(s.alwaysSample, func(part string) bool { return strings.Contains(name, part) })
		isSampled := isNamed || randomFor(name).IntN(*every) == 0
		if isSampled && s.appliesTo(openCase(t, name)) {
			selected = append(selected, name)
		}
	}
	if len(selected) < s.atLeast {
		t.Fatalf("the property applies to %d sampled cases, want at least %d: %q", len(selected), s.atLeast, selected)
	}

	return selected
}

// openCase reads a case without writing its files.
func openCase(t *testing.T, name string) storedCase {
	t.Helper()

	files, err := casefile.Open(name)
	must(t, err)
	text, err := fs.ReadFile(files, "case.json")
	must(t, err)

	c := storedCase{name: name, files: files}
	must(t, json.Unmarshal(text, &c.testCase))
	return c
}

// readTexts returns the content of each regular file of a case's repository.
func readTexts(t *testing.T, files fs.FS) map[string]string {
	t.Helper()

	texts := map[string]string{}
	must(t, fs.WalkDir(files, ".", func(name string, file fs.DirEntry, err error) error {
		if err != nil || !file.Type().IsRegular() || name == "case.json" {
			return err
		}

		text, err := fs.ReadFile(files, name)
		texts[name] = string(text)
		return err
	}))
	return texts
}

// randomFor gives a case the same numbers, whichever other cases exist.
func randomFor(name string) *rand.Rand {
	return rand.New(rand.NewChaCha8(sha256.Sum256(fmt.Append(nil, name, *seed))))
}

// isChange reports whether a case compares the folders old and new, and needs nothing outside of them.
func (c testCase) isChange() bool {
	needsMore := slices.ContainsFunc(
		c.Args,
		func(arg string) bool { return slices.Contains([]string{"helm", "--charts", "--config", "--crds"}, arg) },
	)
	return strings.Contains(strings.Join(c.Args, " "), "--base old") && slices.Contains(c.Args, "new") && !needsMore
}

// isValidation reports whether a case runs validate with the default configuration file.
func (c testCase) isValidation() bool {
	return c.Args[0] == "validate" && !slices.Contains(c.Args, "--config")
}
