//go:build bridge

package cases_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var record = flag.String("record", "", "rewrite "+releasedFile+" with the command at `PATH`; use it with -every 1")

// releasedFile has a line for each finding that the last release gave on a case.
const releasedFile = "released-findings.jsonl"

// releasedFinding has all that an ignore can say of a finding, and its fingerprint.
type releasedFinding struct {
	Case        string `json:"case"`
	Code        string `json:"code"`
	File        string `json:"file"`
	Line        int    `json:"line"`
	Key         string `json:"key,omitempty"`
	Resource    string `json:"resource,omitempty"`
	Object      string `json:"object,omitempty"`
	Application string `json:"application,omitempty"`
	Cluster     string `json:"cluster,omitempty"`
	Fingerprint string `json:"fingerprint,omitempty"`
}

// With -record, this test writes the findings of a released program to the file that TestReleasedIgnoresStillMatch
// reads.
func TestRecordReleasedFindings(t *testing.T) {
	if *record == "" {
		t.Skip("this test records findings, and runs only with -record PATH")
	}
	if *every != 1 {
		t.Fatal("-record replaces the findings of all cases, so it needs -every 1")
	}

	var text bytes.Buffer
	for _, name := range selectCases(t, selection{appliesTo: storedCase.isValidation, atLeast: 1}) {
		work := filepath.Join(t.TempDir(), "case")
		found, _ := checkout(t, name, work).findings(t, asProgram(*record), work)
		for _, f := range found {
			f.Case = name
			must(t, json.NewEncoder(&text).Encode(f))
		}
	}

	must(t, os.WriteFile(releasedFile, text.Bytes(), 0o644))
}

type resourceName struct{ Kind, Namespace, Name string }

func (r resourceName) String() string {
	return strings.TrimSpace(r.Kind + " " + path.Join(r.Namespace, r.Name))
}

// findings runs a case, and returns its findings and its exit code. A command that refuses to run has no findings.
func (c testCase) findings(t *testing.T, command runner, work string) ([]releasedFinding, int) {
	t.Helper()

	text, code := output(t, command, work, append(slices.Clip(c.Args), "-o", "json")...)
	var found struct {
		Results []struct {
			Code, File, Field, Fingerprint string
			Line                           int
			Resource, Object               resourceName
			Affects                        []struct{ Cluster, Application string }
		}
	}
	if len(text) > 0 {
		must(t, json.Unmarshal(text, &found))
	}

	var out []releasedFinding
	for _, r := range found.Results {
		f := releasedFinding{
			Code:        r.Code,
			File:        r.File,
			Line:        r.Line,
			Key:         r.Field,
			Resource:    r.Resource.String(),
			Object:      r.Object.String(),
			Fingerprint: r.Fingerprint,
		}
		if len(r.Affects) == 1 {
			f.Cluster, f.Application = r.Affects[0].Cluster, r.Affects[0].Application
		}

		out = append(out, f)
	}

	return out, code
}

// readReleased returns all recorded findings.
func readReleased(t *testing.T) []releasedFinding {
	t.Helper()

	text, err := os.ReadFile(releasedFile)
	must(t, err)
	var out []releasedFinding
	for line := range bytes.Lines(text) {
		var f releasedFinding
		must(t, json.Unmarshal(line, &f))
		out = append(out, f)
	}

	return out
}
