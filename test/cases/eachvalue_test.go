//go:build bridge

package cases_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

const (
	// unknownVariable is a variable that no repository defines.
	unknownVariable = "${ZQ_UNKNOWN}"
	// valuesPerCase is the number of values that a run without ALL_TRIALS makes unknown in one case.
	valuesPerCase = 3
	// mistakesPerTrial says that such a run takes one in this many mistakes in GitLab's values.
	mistakesPerTrial = 8
)

// dependsOnUntriedContent has the cases in which a value matters in a way that otherContents does not show.
var dependsOnUntriedContent = map[string]string{
	"repositories/flux-post-renderer":    "some number of replicas may render the target of the patch",
	"repositories/false-turns-block-off": "a targetPath cannot set the map that the chart expects",
}

// When one value of a case becomes unknown, each error and warning that does not depend on it stays, and no
// finding is added. The values are those of HelmReleases, and the names of objects that a change adds or removes.
func TestEachValueUnknownInTurn(t *testing.T) {
	always := []string{"unknown-inputs/unknown-", "unknown-inputs/variable-"}
	if os.Getenv("ALL_TRIALS") != "" {
		always = []string{""}
	}

	names := selectCases(t, selection{
		appliesTo: func(c storedCase) bool {
			isEligible := c.reportsFindings() && dependsOnUntriedContent[c.name] == ""
			return isEligible && len(readEditable(t, c.testCase, c.files).values()) > 0
		},
		alwaysSample: always,
		atLeast:      5,
	})
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			work := filepath.Join(t.TempDir(), "case")
			checkEachValue(t, name, checkout(t, name, work), work)
		})
	}
}

// The same property on the mistakes in GitLab's values. PUBLISHED_CHARTS takes the place of the stand-ins.
func TestEachValueOfGitLabUnknownInTurn(t *testing.T) {
	folder := gitLabChartFolder(t)

	for name, m := range mistakes {
		if os.Getenv("ALL_TRIALS") == "" && randomFor(name).IntN(mistakesPerTrial) > 0 {
			continue
		}

		t.Run(name, func(t *testing.T) {
			t.Parallel()

			files := fstest.MapFS{"new/release.yaml": gitLabRelease(t, m.to, m.edit)}
			c := testCase{Args: []string{"validate", "--charts", folder, "new"}}
			if m.from != "" {
				files["old/release.yaml"] = gitLabRelease(t, m.from, "")
				c.Args = append(c.Args, "--base", "old")
			}

			work := t.TempDir()
			must(t, os.CopyFS(work, files))
			checkEachValue(t, name, c, work)
		})
	}
}

// gitLabRelease is a HelmRelease with working values and an edit of them.
func gitLabRelease(t *testing.T, version, edit string) *fstest.MapFile {
	t.Helper()

	edits := []string{workingValues, withIngress, otherGitLabValues}
	if strings.HasPrefix(version, "9.") {
		edits = append(edits, noServers)
	}

	inline := mergedValues(t, append(edits, edit))

	return &fstest.MapFile{Data: fmt.Appendf(nil, resources[byFlux], "gitlab", "code", version, inline)}
}

// checkEachValue tests the property on the files in work, which it rewrites. name seeds the choice of values.
func checkEachValue(t *testing.T, name string, c testCase, work string) {
	t.Helper()

	repository := readEditable(t, c, os.DirFS(work))
	repository.work = work
	all := repository.values()
	if os.Getenv("ALL_TRIALS") == "" {
		randomFor(name).Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		all = all[:min(len(all), valuesPerCase)]
	}
	if len(all) == 0 {
		t.Fatal("the case has no value to make unknown")
	}

	original := repository.findingsWith(t, func(manifest) {})
	for _, value := range all {
		for way, hide := range value.waysToHide(repository.substitutes) {
			t.Run(value.label+" "+way, func(t *testing.T) {
				got := repository.findingsWith(t, hide)
				if !maps.Equal(got, original) {
					repository.requireDependenceOnValue(t, value, original, got)
				}
			})
		}
	}
}

// requireDependenceOnValue fails unless other known contents of the value cause the same difference as hiding it did.
func (r editableCase) requireDependenceOnValue(t *testing.T, value caseValue, original, got findingCounts) {
	t.Helper()

	known := []findingCounts{original}
	for _, content := range value.otherContents {
		known = append(known, r.findingsWith(t, value.setTo(content)))
	}

	for finding, count := range original {
		if finding.Field == strings.Join(value.path, ".") {
			continue // The right content may be none of those that were tried.
		}

		for _, other := range known {
			count = min(count, other[finding])
		}
		if got[finding] < count {
			t.Errorf("the unknown value hides %+v, which also holds with %v; got %v", finding, value.otherContents, got)
		}
	}

	for finding := range got {
		hasCode := func(other findingCounts) bool { return other.has(finding.Code) }
		saysNotChecked := finding.Code == "PolicyUndecided" || finding.Code == "RenderSkipped"
		if !saysNotChecked && !slices.ContainsFunc(known, hasCode) {
			t.Errorf("the unknown value adds %+v, which no known content causes", finding)
		}
	}
}

// findingCounts says how often each finding is reported.
type findingCounts map[reportedFinding]int

func (c findingCounts) has(code string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(c)), func(f reportedFinding) bool { return f.Code == code })
}
