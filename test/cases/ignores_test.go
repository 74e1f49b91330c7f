//go:build bridge

package cases_test

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// movedFindings lists the cases with a finding that an ignore for the last release no longer matches.
// Each move needs a step in CHANGELOG.md. A release empties the list.
var movedFindings []string

// newFingerprints lists the cases with a finding whose fingerprint has changed since the last release.
// Each change needs a step in CHANGELOG.md. A release empties the list.
var newFingerprints []string

// An ignore that was written for the last release still matches: with one for each finding, as that release named it,
// the exit code is 0.
func TestReleasedIgnoresStillMatch(t *testing.T) {
	released := map[string][]releasedFinding{} // By case.
	for _, f := range readReleased(t) {
		if !slices.Contains(movedFindings, f.Case) {
			released[f.Case] = append(released[f.Case], f)
		}
	}

	names := selectCases(t, selection{
		appliesTo:    func(c storedCase) bool { return c.isValidation() && released[c.name] != nil },
		alwaysSample: []string{"gitignore-with", "was-renamed", "base-is-commented"},
		atLeast:      10,
	})
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			work := filepath.Join(t.TempDir(), "case")
			c := checkout(t, name, work)
			current, _ := c.findings(t, inProcess, work)

			named := asReleased(current, released[name])
			if !slices.Contains(newFingerprints, name) {
				checkFingerprints(t, current, named)
			}
			if slices.Equal(named, current) {
				return // An ignore is written today as it was then.
			}

			byResource := func(f releasedFinding) string { return f.Resource }
			c.checkIgnores(t, name, named, byResource)

			byObject := func(f releasedFinding) string { return cmp.Or(f.Object, f.Application, f.Resource) }
			c.checkIgnores(t, name, named, byObject)
		})
	}
}

// asReleased returns today's findings, each in the form that the release gave it, if any.
func asReleased(current, old []releasedFinding) []releasedFinding {
	out, taken := slices.Clone(current), map[int]bool{}
	old = slices.Clone(old)

	// Pair each released finding with a current one, by the strictest likeness first.
	for _, same := range []func(a, b releasedFinding) bool{
		func(a, b releasedFinding) bool { return a == b },
		func(a, b releasedFinding) bool { return a.Code == b.Code && a.File == b.File && a.Line == b.Line },
		func(a, b releasedFinding) bool { return a.Fingerprint == b.Fingerprint },
		func(a, b releasedFinding) bool { return a.File == b.File && a.Line == b.Line },
	} {
		old = slices.DeleteFunc(old, func(f releasedFinding) bool {
			f.Case = ""
			for i, now := range current {
				if !taken[i] && same(f, now) {
					out[i], taken[i] = f, true
					return true
				}
			}
			return false
		})
	}

	return out
}

// checkFingerprints requires that a finding which is named as in the release has kept its fingerprint.
func checkFingerprints(t *testing.T, current, released []releasedFinding) {
	t.Helper()

	for i, f := range released {
		f.Fingerprint = current[i].Fingerprint
		if f == current[i] && released[i] != f {
			t.Errorf("the fingerprint of %+v was %s", f, released[i].Fingerprint)
		}
	}
}

// checkIgnores configures an ignore for each finding, and requires that the case then passes without findings.
func (c testCase) checkIgnores(
	t *testing.T,
	name string,
	ignored []releasedFinding,
	resource func(releasedFinding) string,
) {
	t.Helper()

	work, root := filepath.Join(t.TempDir(), "case"), ""
	checkout(t, name, work)
	if slices.Contains(c.Args, "--base") {
		root = "new/"
	}

	file, settings := filepath.Join(work, root, ".portcullis.yaml"), map[string]any{"version": 1}
	text, _ := os.ReadFile(file) // Most cases have none.
	must(t, yaml.Unmarshal(text, &settings))

	ignores, _ := settings["ignores"].([]any)
	for _, f := range ignored {
		ignore := map[string]string{
			"code":     f.Code,
			"file":     strings.TrimPrefix(f.File, root),
			"key":      f.Key,
			"cluster":  f.Cluster,
			"resource": resource(f),
			"reason":   "accepted",
		}

		maps.DeleteFunc(ignore, func(_, value string) bool { return value == "" })
		ignores = append(ignores, ignore)
	}

	settings["ignores"] = ignores
	text, err := yaml.Marshal(settings)
	must(t, err)
	must(t, os.WriteFile(file, text, 0o644))

	left, code := c.findings(t, inProcess, work)
	left = slices.DeleteFunc(left, func(f releasedFinding) bool { return f.Code == "IgnoreUnused" })
	if code != 0 || len(left) > 0 {
		t.Errorf("exit code %d with the ignores of the last release: %v\nleft: %v", code, ignores, left)
	}
}
