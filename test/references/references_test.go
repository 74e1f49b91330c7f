// Package references_test breaks one reference at a time in the values of charts and in the objects beside them, and counts how many
// the command finds, and where. A profile in testdata/profiles has the values of a chart, then those objects.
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
)

var seed = flag.Uint64("seed", 1, "seed of the mutations")

const standIn = "shop"

// The two sorts of mutants. A name that is wrong as a whole may be that of an object which only the cluster has, so it need not be found.
const slips, otherNames = "slips", "other names"

func TestBrokenReferencesOfAStandInAreFound(t *testing.T) {
	measure(t, "testdata/standin", []string{standIn})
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
	measure(t, dir, charts)
}

// tally counts mutants, those with a new finding about a reference, and those with one at the mutated line.
type tally struct{ all, found, placed int }

func measure(t *testing.T, dir string, charts []string) {
	t.Helper()
	random := rand.New(rand.NewPCG(*seed, 0))
	var all []mutant
	for _, chart := range charts {
		all = append(all, mutants(chart, release(chart, testfile.Text(t, "testdata/profiles/"+chart+".yaml")), random)...)
	}
	findings, tallies := validate(t, dir, all), map[string]tally{}
	for i, m := range all {
		found := findings[file(i)]
		if m.line == 0 {
			if len(found) > 0 {
				t.Errorf("%s has findings without a mutation: %v", m.chart, found)
			}
			continue
		}
		placed := slices.ContainsFunc(found, func(f result) bool { return f.Line == m.line })
		if !placed {
			t.Logf("%s, line %d, %s: %v", m.chart, m.line, m.change, found)
		}
		for _, name := range []string{m.chart, map[bool]string{true: slips, false: otherNames}[m.slip]} {
			sum := tallies[name]
			sum.all, sum.found = sum.all+1, sum.found+min(1, len(found))
			if placed {
				sum.placed++
			}
			tallies[name] = sum
		}
	}
	for _, name := range append(charts, slips, otherNames) {
		t.Logf("| %s | %d | %d | %d |", name, tallies[name].all, tallies[name].found, tallies[name].placed)
	}
	if sum := tallies[slips]; sum.all == 0 || sum.found*10 < sum.all*9 || sum.placed*10 < sum.found*9 {
		t.Errorf("of %d slips %d are found, %d at the mutated value; want nine in ten of each", sum.all, sum.found, sum.placed)
	}
}

// release returns a profile as a HelmRelease with the objects beside it.
func release(chart, profile string) string {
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
{apiVersion: source.toolkit.fluxcd.io/v1, kind: HelmRepository, metadata: {name: charts, namespace: apps}, spec: {url: "https://charts.example.com"}}
---
%s`, chart, strings.ReplaceAll(values, "\n", "\n    "), objects)
}

const source = `apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: flux-system, namespace: flux-system}
spec: {interval: 1m, url: "https://git.example.com/fleet.git", ref: {branch: main}}
`

func kustomization(name, path string) string {
	return fmt.Sprintf(`---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: %s, namespace: flux-system}
spec: {interval: 1m, path: ./%s, prune: true, sourceRef: {kind: GitRepository, name: flux-system}}
`, name, path)
}

func file(mutant int) string { return fmt.Sprintf("apps/m%d/app.yaml", mutant) }

type result struct {
	File, Severity, Code, Message string
	Line                          int
}

// validate gives each mutant a cluster of its own, and returns the findings about references by file.
func validate(t *testing.T, dir string, all []mutant) map[string][]result {
	t.Helper()
	files, root := fstest.MapFS{"infrastructure/all.yaml": {Data: []byte(testfile.Text(t, "testdata/infrastructure.yaml"))}}, t.TempDir()
	for i, m := range all {
		name := fmt.Sprintf("m%d", i)
		sync := source + kustomization("flux-system", "clusters/"+name) + kustomization("infrastructure", "infrastructure") + kustomization("apps", "apps/"+name)
		files[file(i)], files["clusters/"+name+"/sync.yaml"] = &fstest.MapFile{Data: []byte(m.text)}, &fstest.MapFile{Data: []byte(sync)}
	}
	if err := os.CopyFS(root, files); err != nil {
		t.Fatal(err)
	}
	charts, err := filepath.Abs(dir)
	if err != nil {
		t.Fatal(err)
	}
	command := exec.CommandContext(t.Context(), program.Command(t), "validate", ".", "--charts", charts, "--no-cache", "-o", "json",
		"--api-versions", "monitoring.coreos.com/v1", "--api-versions", "gateway.networking.k8s.io/v1", "--api-versions", "cert-manager.io/v1")
	command.Dir, command.Stderr = root, os.Stderr
	output, err := command.Output()
	var report struct{ Results []result }
	if invalid := json.Unmarshal(output, &report); invalid != nil {
		t.Fatalf("the command gave no report: %v, %v", err, invalid)
	}
	out := map[string][]result{}
	for _, r := range report.Results {
		if slices.Contains([]string{"ReferenceMissing", "SelectorUnmatched", "RouteNotAccepted"}, r.Code) {
			out[r.File] = append(out[r.File], r)
		} else if r.Severity == "error" || slices.Contains([]string{"ChartPending", "RenderSkipped", "CheckFailed"}, r.Code) {
			t.Errorf("a mutant was not checked: %v", r)
		}
	}
	return out
}
