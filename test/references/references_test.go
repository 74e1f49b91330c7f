// Package references_test breaks one reference at a time in the values of charts and in the objects beside them, and
// counts how many the command finds, and where. A profile in testdata/profiles has the values of a chart, then those
// objects.
//
//	REFERENCE_CHARTS=DIR go test -tags bridge -v ./test/references
//
// DIR holds an archive of each profile's chart. They are not kept here, so without it only a small stand-in is tried.
package references_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

var seed = flag.Uint64("seed", 1, "seed of the mutations")

// standIn is the small chart in testdata/standin.
const standIn = "shop"

// Each line of a profile that ends in "# reference" gives two mutants: one with a typo, and one with another name.
func TestBrokenReferencesOfAStandInAreFound(t *testing.T) {
	expectTyposAreFound(t, "testdata/standin", []string{standIn})
}

func TestBrokenReferencesOfPublishedChartsAreFound(t *testing.T) {
	dir := os.Getenv("REFERENCE_CHARTS")
	if dir == "" {
		t.Skip("no charts: set REFERENCE_CHARTS to a folder with an archive of each chart in testdata/profiles")
	}

	profiles, err := filepath.Glob("testdata/profiles/*.yaml")
	if err != nil {
		t.Fatal(err)
	}

	var charts []string
	for _, profile := range profiles {
		if name := strings.TrimSuffix(filepath.Base(profile), ".yaml"); name != standIn {
			charts = append(charts, name)
		}
	}

	expectTyposAreFound(t, dir, charts)
}

// tally counts mutants, those with a new finding about a reference, and those with one at the mutated line.
type tally struct{ all, found, atLine int }

// expectTyposAreFound validates the mutants of some charts. Nine in ten typos must be found, and nine in ten of those
// at their line. A name that is wrong as a whole need not be found, because only the cluster may have that object.
func expectTyposAreFound(t *testing.T, dir string, charts []string) {
	t.Helper()

	random := rand.New(rand.NewPCG(*seed, 0))
	var all []mutant
	for _, chart := range charts {
		profile := testfile.Text(t, "testdata/profiles/"+chart+".yaml")
		all = append(all, mutants(chart, helmReleaseOf(chart, profile), random)...)
	}

	findings := validateMutants(t, dir, all)

	const typos, otherNames = "typos", "other names"
	tallies := map[string]tally{}
	for i, m := range all {
		found := findings[mutantFile(i)]
		if isUnchanged := m.line == 0; isUnchanged {
			if len(found) > 0 {
				t.Errorf("%s has findings without a mutation: %v", m.chart, found)
			}
			continue
		}

		isAtLine := slices.ContainsFunc(found, func(f result) bool { return f.Line == m.line })
		if !isAtLine {
			t.Logf("%s has no finding at line %d (%s): %v", m.chart, m.line, m.change, found)
		}

		group := otherNames
		if m.isTypo {
			group = typos
		}

		for _, name := range []string{m.chart, group} {
			sum := tallies[name]
			sum.all++
			if len(found) > 0 {
				sum.found++
			}
			if isAtLine {
				sum.atLine++
			}
			tallies[name] = sum
		}
	}

	t.Log("| group | mutants | found | at their line |")
	for _, name := range append(charts, typos, otherNames) {
		t.Logf("| %s | %d | %d | %d |", name, tallies[name].all, tallies[name].found, tallies[name].atLine)
	}

	got := tallies[typos]
	if got.all == 0 {
		t.Fatal("no line of a profile is marked as a reference")
	}
	if got.found*10 < got.all*9 {
		t.Errorf("%d of %d typos are found, want nine in ten; the log names each miss", got.found, got.all)
	}
	if got.atLine*10 < got.found*9 {
		t.Errorf("%d of %d found typos are reported at their line, want nine in ten", got.atLine, got.found)
	}
}

// helmReleaseOf returns a profile as a HelmRelease with the objects beside it.
func helmReleaseOf(chart, profile string) string {
	values, objects, _ := strings.Cut(profile, "\n---\n")
	return fmt.Sprintf(`apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: %[1]s, namespace: apps}
spec:
  interval: 10m
  chart: {spec: {chart: %[1]s, version: ">=0.0.0-0", sourceRef: {kind: HelmRepository, name: charts}}}
  values:
    %s
---
apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: charts, namespace: apps}
spec: {url: "https://charts.example.com"}
---
%s`, chart, strings.ReplaceAll(values, "\n", "\n    "), objects)
}

// mutantFile returns the path of the mutant with an index.
func mutantFile(mutant int) string { return fmt.Sprintf("apps/m%d/app.yaml", mutant) }

// validateMutants gives each mutant a cluster of its own, and returns the findings about references by file.
func validateMutants(t *testing.T, dir string, all []mutant) map[string][]result {
	t.Helper()

	files := fstest.MapFS{"infrastructure/all.yaml": {Data: []byte(testfile.Text(t, "testdata/infrastructure.yaml"))}}
	for i, m := range all {
		name := fmt.Sprintf("m%d", i)
		sync := FluxBootstrap(name) +
			Kustomization{Name: "infrastructure", Path: "./infrastructure", Spec: "prune: true"}.YAML() +
			Kustomization{Name: "apps", Path: "./apps/" + name, Spec: "prune: true"}.YAML()
		files["clusters/"+name+"/sync.yaml"] = &fstest.MapFile{Data: []byte(sync)}
		files[mutantFile(i)] = &fstest.MapFile{Data: []byte(m.text)}
	}

	root := t.TempDir()
	if err := os.CopyFS(root, files); err != nil {
		t.Fatal(err)
	}

	charts, err := filepath.Abs(dir)
	if err != nil {
		t.Fatal(err)
	}

	command := exec.CommandContext(t.Context(), program.Command(t),
		"validate", ".", "--charts", charts, "--no-cache", "-o", "json",
		"--api-versions", "monitoring.coreos.com/v1",
		"--api-versions", "gateway.networking.k8s.io/v1",
		"--api-versions", "cert-manager.io/v1")
	command.Dir, command.Stderr = root, os.Stderr
	output, err := command.Output()
	var report struct{ Results []result }
	if invalid := json.Unmarshal(output, &report); invalid != nil {
		t.Fatalf("the command gave no report: %v, %v", err, invalid)
	}

	referenceCodes := []string{"ReferenceMissing", "SelectorUnmatched", "RouteNotAccepted"}
	notCheckedCodes := []string{"ChartPending", "RenderSkipped", "CheckFailed"}
	out := map[string][]result{}
	for _, r := range report.Results {
		if slices.Contains(referenceCodes, r.Code) {
			out[r.File] = append(out[r.File], r)
		} else if r.Severity == "error" || slices.Contains(notCheckedCodes, r.Code) {
			t.Errorf("a mutant was not checked: %v", r)
		}
	}

	return out
}
