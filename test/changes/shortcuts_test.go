package changes_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/lint/diskcache"
	"github.com/portcullis-operator/portcullis/internal/memo"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A cache, shards, named files and --base all skip work. On random changes, each must report what a full run does.
func TestShortcutsReportWhatFullRunsDo(t *testing.T) {
	tests := []struct {
		name   string
		argoCD bool
	}{
		{name: "Flux"},
		{name: "Argo CD", argoCD: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)

			var introduced []jsonFinding
			for seed := range uint64(6) {
				t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
					fleet := fleetGenerator{
						random:        rand.New(rand.NewPCG(seed, 0)),
						argoCD:        tt.argoCD,
						listsClusters: tt.argoCD && seed%2 == 0,
					}
					runs := runInFull(t, fleet.files())

					runs.expectCacheAndShardsAgree(t)
					runs.expectNamedPathsAgree(t)
					introduced = append(introduced, runs.expectComparisonAgrees(t)...)
				})
			}

			hazards := filterFindings(introduced, isHazard)
			others := slices.DeleteFunc(introduced, isHazard)
			g.Expect(hazards).To(ContainElement(HaveField("Severity", "error")), "no seed introduces a hazard")
			g.Expect(others).To(ContainElement(HaveField("Severity", "error")), "no seed introduces an error")
			g.Expect(others).To(ContainElement(HaveField("Severity", "warning")), "no seed introduces a warning")
		})
	}
}

// fullRuns has the findings of both revisions of a change, each checked without a shortcut.
type fullRuns struct {
	files         Files
	newDir        string
	cache         memo.Store // The run on the old revision has warmed it.
	before, after []jsonFinding
}

// runInFull validates both revisions.
func runInFull(t *testing.T, files Files) fullRuns {
	t.Helper()

	dir := files.Write(t)
	newDir := filepath.Join(dir, "new")
	cache := &diskcache.Store{Dir: t.TempDir(), MaxBytes: 1 << 24, Now: time.Now()}

	return fullRuns{
		files:  files,
		newDir: newDir,
		cache:  cache,
		before: validateAsJSON(t, filepath.Join(dir, "old"), cache, "."),
		after:  validateAsJSON(t, newDir, nil, "."),
	}
}

// expectCacheAndShardsAgree checks that a cached run, and two shards together, report all findings.
func (f fullRuns) expectCacheAndShardsAgree(t *testing.T) {
	t.Helper()
	g := NewWithT(t)

	cached := validateAsJSON(t, f.newDir, f.cache, ".")
	g.Expect(cached).To(ConsistOf(f.after), "with a warm cache")

	first := validateAsJSON(t, f.newDir, f.cache, "--shard", "1/2", ".")
	second := validateAsJSON(t, f.newDir, f.cache, "--shard", "2/2", ".")
	g.Expect(slices.Concat(first, second)).To(ConsistOf(f.after), "in two shards")
}

// expectNamedPathsAgree checks that a run on a file or folder reports all findings in it, and invents none.
func (f fullRuns) expectNamedPathsAgree(t *testing.T) {
	t.Helper()
	g := NewWithT(t)

	prodFiles := slices.DeleteFunc(slices.Sorted(maps.Keys(f.files)), func(name string) bool {
		return !strings.HasPrefix(name, "apps/prod/")
	})
	for _, path := range append(prodFiles, "apps/prod", "apps") {
		inPath := func(finding jsonFinding) bool {
			return finding.File == path || strings.HasPrefix(finding.File, path+"/")
		}

		named := validateAsJSON(t, f.newDir, f.cache, path)

		g.Expect(filterFindings(named, inPath)).To(ConsistOf(filterFindings(f.after, inPath)), "validate %s", path)
		for _, finding := range named {
			g.Expect(f.after).To(ContainElement(finding), "validate %s invents a finding", path)
		}
	}
}

// expectComparisonAgrees checks that --base reports what the full runs differ by, and returns its findings.
func (f fullRuns) expectComparisonAgrees(t *testing.T) []jsonFinding {
	t.Helper()
	g := NewWithT(t)
	// A finding that only reads differently, such as for another limit, may count as the same one.
	isNew := func(finding jsonFinding) bool {
		isSame := func(earlier jsonFinding) bool { return earlier.File == finding.File && earlier.Code == finding.Code }

		return !isHazard(finding) && !slices.ContainsFunc(f.before, isSame)
	}

	compared := validateAsJSON(t, f.newDir, f.cache, "--base", "../old", ".")

	faults := slices.DeleteFunc(inANewCluster(compared), isHazard)
	g.Expect(filterFindings(faults, isNew)).To(ConsistOf(filterFindings(f.after, isNew)), "with --base")
	for _, finding := range faults {
		g.Expect(f.before).NotTo(ContainElement(finding), "--base repeats an old finding")
		g.Expect(f.after).To(ContainElement(finding), "--base invents a finding")
	}

	// Full runs find no hazards. A comment in each cluster makes a comparison check all of them.
	allEdited := maps.Clone(f.files)
	allEdited["clusters/prod/sync.yaml"] += Added("# edited\n")
	allEdited["clusters/test/sync.yaml"] += Added("# edited\n")
	comparedInFull := validateAsJSON(t, writeCheckout(t, allEdited), nil, "--base", "../old", ".")
	g.Expect(compared).To(ConsistOf(comparedInFull), "with --base and a warm cache")

	return compared
}

// isHazard reports whether only a comparison of two revisions can make the finding.
func isHazard(finding jsonFinding) bool {
	return slices.Contains([]string{"DataLoss", "UpdateRefused", "CRDNotUpgraded", "NotCompared"}, finding.Code)
}

// filterFindings returns the findings to keep.
func filterFindings(found []jsonFinding, keep func(jsonFinding) bool) []jsonFinding {
	return slices.DeleteFunc(slices.Clone(found), func(finding jsonFinding) bool { return !keep(finding) })
}

// inANewCluster turns the warnings about what only a running cluster accepts back into errors.
func inANewCluster(found []jsonFinding) []jsonFinding {
	const note = "; the running cluster accepts it while the field stays as it is, but a new cluster fails"

	out := slices.Clone(found)
	for i, finding := range out {
		if before, after, tolerated := strings.Cut(finding.Message, note); tolerated {
			out[i].Severity, out[i].Message = "error", before+after
		}
	}

	return out
}

// fleetGenerator draws two clusters, each of three releases and a plain resource.
type fleetGenerator struct {
	random        *rand.Rand
	argoCD        bool
	listsClusters bool // The configuration names the clusters.
	editing       bool // The values of the current cluster may change.
}

// files returns a fleet in which a few values change, in one cluster or both.
func (g *fleetGenerator) files() Files {
	files := WebChart(entangledTemplate).With(Files{
		"charts/web/values.yaml": "class: ''\nmaximum: 0\nextra: {}\nstorage: ''\ntag: ''\n",
		".git/HEAD":              gitHead,
	})
	if g.listsClusters {
		files[".portcullis.yaml"] = `version: 1
clusters: [{name: prod, paths: [clusters/prod]}, {name: test, paths: [clusters/test]}]
`
	}

	g.editing = true
	for _, cluster := range []string{"prod", "test"} {
		apps := "apps/" + cluster
		files[apps+"/a.yaml"] = g.release("a", g.commonValues()+", maximum: "+g.pick("2", "4", "6"))
		files[apps+"/b.yaml"] = g.release("b", g.commonValues()+", extra: "+g.disk("b"))
		files[apps+"/c.yaml"] = g.release("c", g.commonValues()+", extra: "+g.disk("c"))
		files[apps+"/disk.yaml"] = Object{
			APIVersion: "example.com/v1",
			Kind:       "Disk",
			Name:       "plain",
			Namespace:  "web",
			Body:       "spec: {size: " + g.pick("1", "3", "5") + "}",
		}.YAML()
		if g.argoCD {
			files["clusters/"+cluster+"/sync.yaml"] = pruningApplication("root", apps)
			files[apps+"/project.yaml"] = g.project()
		} else {
			files["clusters/"+cluster+"/sync.yaml"] = FluxBootstrap(cluster) + pruningKustomization("apps", "./"+apps)
		}
		g.editing = g.random.IntN(3) == 0
	}

	return files
}

// release returns a HelmRelease or an Application of the chart.
func (g *fleetGenerator) release(name, values string) string {
	if !g.argoCD {
		return HelmRelease{Name: name, Spec: "targetNamespace: " + name + "\n  values: {" + values + "}"}.YAML()
	}
	application := Application{
		Name:   name,
		Path:   "charts/web",
		Source: "helm: {valuesObject: {" + values + "}}",
		Spec:   AutomatedPrune,
	}.YAML()

	return strings.Replace(application, "project: default", "project: apps", 1)
}

// commonValues may share an IngressClass, misread a tag, shrink a claim or misspell a key.
func (g *fleetGenerator) commonValues() string {
	return "class: " + g.pick("''", "one", "two") +
		", tag: " + g.pick("1.1", "1.10") +
		", storage: " + g.pick("''", "1Gi", "2Gi") +
		g.pick("", "", ", stroage: 1Gi")
}

// disk returns a Disk whose size may exceed the maximum of its CRD.
func (g *fleetGenerator) disk(name string) string {
	size := g.pick("1", "3", "5")

	return "{apiVersion: example.com/v1, kind: Disk, metadata: {name: " + name + "}, spec: {size: " + size + "}}"
}

// project returns an AppProject that may forbid an IngressClass.
func (g *fleetGenerator) project() string {
	allowed := "clusterResourceWhitelist: [{group: '" + g.pick("*", "apiextensions.k8s.io") + "', kind: '*'}]"

	return Object{
		APIVersion: "argoproj.io/v1alpha1",
		Kind:       "AppProject",
		Name:       "apps",
		Namespace:  "argocd",
		Body:       "spec: {sourceRepos: ['*'], destinations: [{name: '*', namespace: '*'}], " + allowed + "}",
	}.YAML()
}

// pick draws an option. While editing, it changes to another draw in one of three cases.
func (g *fleetGenerator) pick(options ...string) string {
	before, after := oneOf(g.random, options...), oneOf(g.random, options...)
	if !g.editing || g.random.IntN(3) > 0 {
		return before
	}

	return Changed(before, after)
}

// entangledTemplate is a chart whose releases affect each other: by a cluster-scoped object, by a CRD, and by a
// resource from the values. Its claim can shrink or go.
const entangledTemplate = `{{ if .Values.class }}
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: '{{ .Values.class }}'}
spec: {controller: example.com/ingress}
{{ end }}
---
{{ if .Values.maximum }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: disks.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Disk, plural: disks}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                size: {type: integer, maximum: {{ .Values.maximum }} }
{{ end }}
---
{{ with .Values.extra }}{{ toYaml . }}{{ end }}
---
{{ if .Values.storage }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: '{{ .Release.Name }}', annotations: {tag: 'v{{ .Values.tag }}'}}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: '{{ .Values.storage }}'}}}
{{ end }}`
