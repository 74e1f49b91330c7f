package references_test

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The exit codes of validate.
const (
	exitPassed      = 0
	exitErrorsFound = 1
	exitNotChecked  = 2
)

// report is the JSON output of validate, with its exit code.
type report struct {
	Results []result
	Summary struct {
		Notes      []string
		NotChecked []struct{ Names []string }
	}

	exitCode int
}

// result is one finding.
type result struct {
	File, Severity, Code, Message string
	Line                          int
}

// noFindings is what a case wants if its repository is accepted.
var noFindings []string

// validateIn runs validate with all warnings in a folder.
func validateIn(t *testing.T, dir string, args []string) report {
	t.Helper()

	var out, stderr strings.Builder
	var r report
	r.exitCode = cli.Run(t.Context(), cli.Env{
		Name:       "portcullis",
		Stdout:     &out,
		Stderr:     &stderr,
		WorkingDir: dir,
		Lookup:     func(string) (string, bool) { return "", false },
		DirFS: func(name string) fs.FS {
			if !filepath.IsAbs(name) {
				name = filepath.Join(dir, name)
			}
			return os.DirFS(name)
		},
	}, slices.Concat([]string{"validate", "--no-cache", "--all-warnings", "-o", "json"}, args))
	if err := json.Unmarshal([]byte(out.String()), &r); err != nil {
		t.Fatalf("no report: %v: %s", err, stderr.String())
	}

	return r
}

// validateRepository validates the whole new revision, without a base.
func validateRepository(t *testing.T, files Files) report {
	t.Helper()

	return validatePaths(t, files, ".")
}

// validatePaths validates some paths of the new revision, without a base.
func validatePaths(t *testing.T, files Files, paths ...string) report {
	t.Helper()

	return validateIn(t, filepath.Join(files.Write(t), "new"), paths)
}

// codes returns the code of each finding, sorted.
func (r report) codes() []string {
	codes := make([]string, len(r.Results))
	for i, finding := range r.Results {
		codes[i] = finding.Code
	}

	slices.Sort(codes)
	return codes
}

// expectFindings stops the test unless the findings have exactly these codes, in alphabetical order.
func (r report) expectFindings(t *testing.T, want ...string) {
	t.Helper()

	if got := r.codes(); !slices.Equal(got, want) {
		t.Fatalf("codes = %q, want %q; report: %+v", got, want, r)
	}
}

// expectExitCode compares the exit code, and shows the report if it differs.
func (r report) expectExitCode(t *testing.T, want int) {
	t.Helper()

	if r.exitCode != want {
		t.Errorf("exit code = %d, want %d; report: %+v", r.exitCode, want, r)
	}
}

// expectNotePresence checks whether a note of the summary matches a regular expression.
func (r report) expectNotePresence(t *testing.T, pattern string, want bool) {
	t.Helper()

	if got := slices.ContainsFunc(r.Summary.Notes, regexp.MustCompile(pattern).MatchString); got != want {
		t.Errorf("a note matches /%s/ = %t, want %t; notes: %q", pattern, got, want, r.Summary.Notes)
	}
}

// expectNoFindings requires a report without findings.
func (r report) expectNoFindings(t *testing.T) {
	t.Helper()

	r.expectFindings(t)
}
