//go:build bridge

package cases_test

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// unrelatedInputs are entries of valuesFrom that no repository provides, for a value that no chart reads.
var unrelatedInputs = map[string]string{
	"Secret":          "{kind: Secret, name: zq-site, valuesKey: note, targetPath: global.zqNote}",
	"optional Secret": "{kind: Secret, name: zq-site, valuesKey: note, targetPath: zqNote, optional: true}",
}

// changedByAnyValue has the cases that still fail with a further value, but at another field.
var changedByAnyValue = map[string]string{
	"results/output-control-characters": "the schema of its chart refuses any further key",
	"flux/values-files-version":         "beside a Secret, the rendered text that points to valuesFiles is withheld",
}

// A case keeps its errors and warnings when each HelmRelease gets an unknown value that no chart reads.
func TestUnrelatedUnknownValueKeepsFindings(t *testing.T) {
	names := selectCases(t, selection{
		appliesTo: func(c storedCase) bool {
			isEligible := c.reportsFindings() && changedByAnyValue[c.name] == ""
			return isEligible && len(withValuesFrom(t, c.files, unrelatedInputs["Secret"])) > 0
		},
		alwaysSample: []string{"unknown-inputs/"},
		atLeast:      5,
	})
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			original := filepath.Join(t.TempDir(), "case")
			want := checkout(t, name, original).findingsIn(t, original)

			for input, entry := range unrelatedInputs {
				work := filepath.Join(t.TempDir(), "case")
				c := checkout(t, name, work)
				for file, text := range withValuesFrom(t, os.DirFS(work), entry) {
					must(t, os.WriteFile(filepath.Join(work, file), []byte(text), 0o644))
				}

				got := c.findingsIn(t, work)
				for _, wanted := range want {
					if !slices.Contains(got, wanted) {
						t.Errorf("an unknown %s removes the finding %+v", input, wanted)
					}
				}
			}
		})
	}
}

// reportedFinding identifies a finding without its line, which an added value moves.
type reportedFinding struct{ Severity, Code, File, Field string }

// findingsIn runs the case in the folder work, and returns its findings.
func (c testCase) findingsIn(t *testing.T, work string) []reportedFinding {
	t.Helper()

	text, _ := output(t, commandUnderTest(sharedCaches), work, append(slices.Clip(c.Args), "-o", "json")...)

	var report struct{ Results []reportedFinding }
	must(t, json.Unmarshal(text, &report))

	return report.Results
}

// reportsFindings reports whether a case is a validation whose findings can be read as JSON.
func (c testCase) reportsFindings() bool {
	return c.isValidation() && !slices.Contains(c.Exit, 2)
}

// commandUnderTest is the program of the flag -command, or else this revision.
func commandUnderTest(caches *chartCaches) runner {
	if *otherCommand != "" {
		return asProgram(*otherCommand)
	}

	return inProcessWith(&caches.store)
}

var (
	helmReleaseKind = regexp.MustCompile(`(?m)^kind: HelmRelease$`)
	blockSpec       = regexp.MustCompile(`(?m)^spec:\n( +)`)
	flowSpec        = regexp.MustCompile(`(?m)^spec: \{`)
)

// withValuesFrom adds an entry to each HelmRelease that has no valuesFrom, and returns the files that this changes.
// It edits the text, because some cases are about mistakes that a YAML encoder would correct.
func withValuesFrom(t *testing.T, files fs.FS, entry string) map[string]string {
	t.Helper()

	changed := map[string]string{}
	for name, text := range readTexts(t, files) {
		documents := strings.Split(text, "\n---\n")
		for i, document := range documents {
			isRelease := helmReleaseKind.MatchString(document) && strings.Contains(document, "chart")
			if !isRelease || strings.Contains(document, "valuesFrom") {
				continue
			}

			edited := blockSpec.ReplaceAllString(document, "spec:\n${1}valuesFrom: ["+entry+"]\n${1}")
			documents[i] = flowSpec.ReplaceAllString(edited, "spec: {valuesFrom: ["+entry+"], ")
		}
		if edited := strings.Join(documents, "\n---\n"); edited != text {
			changed[name] = edited
		}
	}

	return changed
}
