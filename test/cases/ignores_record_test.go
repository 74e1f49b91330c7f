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

var record = flag.String(
	"record",
	"",
	"add the findings of a released command to "+releasedFile+", as `COMMIT=PATH`; use it with -every 1",
)

// releasedFile has a line for each finding that a released commit gave on a case.
const releasedFile = "released-findings.jsonl"

// releasedFinding has all that an ignore can say of a finding, and its fingerprint.
type releasedFinding struct {
	Case string `json:"case"`
	// Commits are those that gave it, separated by spaces.
	Commits     string `json:"commits"`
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

// With -record, this test adds the findings of a released program to the file that TestReleasedIgnoresStillMatch
// reads.
func TestRecordReleasedFindings(t *testing.T) {
	commit, binary, wanted := strings.Cut(*record, "=")
	if !wanted {
		t.Skip("this test records findings, and runs only with -record COMMIT=PATH")
	}

	all := readReleased(t)
	for _, name := range selectCases(t, selection{appliesTo: storedCase.isValidation, atLeast: 1}) {
		work := filepath.Join(t.TempDir(), "case")
		found, _ := checkout(t, name, work).findings(t, asProgram(binary), work)
		for _, f := range found {
			f.Case = name
			i := slices.IndexFunc(all, func(earlier releasedFinding) bool {
				earlier.Commits = ""
				return earlier == f
			})
			if i < 0 {
				f.Commits = commit
				all = append(all, f)
			} else if !strings.Contains(all[i].Commits, commit) {
				all[i].Commits += " " + commit
			}
		}
	}

	slices.SortStableFunc(all, func(a, b releasedFinding) int { return strings.Compare(a.Case, b.Case) })
	var text bytes.Buffer
	for _, f := range all {
		must(t, json.NewEncoder(&text).Encode(f))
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
