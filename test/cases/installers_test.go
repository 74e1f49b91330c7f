//go:build bridge

package cases_test

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/values"
)

var (
	mixes        = flag.Int("mixes", 2, "how many seeded mixes of switches each installer of GitLab gets")
	otherCommand = flag.String(
		"command",
		"",
		"test the installers of GitLab and unknown values with this built command",
	)
)

const (
	byOperator = "GitLabCore"
	byHelm     = "helm"
	byFlux     = "HelmRelease"
	byArgoCD   = "Application"
	// byFluxWithSecret takes the sender of mail from a Secret that is not among the files.
	byFluxWithSecret = "HelmRelease with valuesFrom"
)

// gitLabRevision is a GitLabCore, and the documents beside it.
type gitLabRevision struct {
	core   *v2alpha1.GitLabCore
	beside string
	// annotations are given to the resource of each installer.
	annotations map[string]string
	// upgrade is spec.upgrade of the GitLabCore, as YAML.
	upgrade string
	// storageSecret is the content of the registry's Secret, which is also in beside.
	storageSecret string
	// helmFlags are passed to "portcullis helm".
	helmFlags []string
	// ignore is an entry of "ignores" in the configuration of the command.
	ignore string
}

// gitLabChange is an install if before has no GitLabCore.
type gitLabChange struct {
	charts        string
	before, after gitLabRevision
	skipsMinor    bool
	// caches replace sharedCaches, if they are set.
	caches *chartCaches
	// found is the verdict of the GitLabCore.
	found map[string]string
	// notesRoute says that the last verdict had a note about a missing route.
	notesRoute bool
}

// The GitLabCore of a case gets the same findings when Helm, Flux or Argo CD installs its values.
func TestInstallersAgreeOnCases(t *testing.T) {
	names := selectCases(t, selection{
		appliesTo:    storedCase.hasOneGitLabCore,
		alwaysSample: []string{"gitlab/"},
		atLeast:      80,
	})
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			work := filepath.Join(t.TempDir(), "case")
			args := checkout(t, name, work).Args
			c := gitLabChange{
				charts: filepath.Join(work, "charts"),
				before: readRevision(os.DirFS(work), "old"),
				after:  readRevision(os.DirFS(work), args[len(args)-1]),
			}

			// The small charts need this file to be recognised without a GitLabCore.
			folders, _ := filepath.Glob(filepath.Join(c.charts, "gitlab*", "templates"))
			for _, folder := range folders {
				file, err := os.OpenFile(filepath.Join(folder, "_runcheck.tpl"), os.O_CREATE, 0o644)
				must(t, err)
				must(t, file.Close())
			}
			c.compareInstallers(t)
		})
	}
}

// All installers get the same findings for single mistakes in the values, and for seeded mixes of three.
// PUBLISHED_CHARTS takes the place of the stand-in charts.
func TestInstallersAgreeOnSwitches(t *testing.T) {
	folder := gitLabChartFolder(t)
	_, published := os.LookupEnv("PUBLISHED_CHARTS")

	names := slices.Sorted(maps.Keys(mistakes))
	var trials [][]string
	for _, name := range names {
		if randomFor(name).IntN(*every) == 0 {
			trials = append(trials, []string{name})
		}
	}

	random := randomFor("mixes")
	for range *mixes {
		order := random.Perm(len(names))
		trials = append(trials, []string{names[order[0]], names[order[1]], names[order[2]]})
	}

	for _, trial := range trials {
		t.Run(strings.Join(trial, "+"), func(t *testing.T) {
			t.Parallel()
			first := mistakes[trial[0]]
			c := gitLabChange{
				charts:     folder,
				after:      revisionWithMistakes(t, first.to, trial),
				skipsMinor: trial[0] == "skipped stop",
			}
			if first.from != "" {
				c.before = revisionWithMistakes(t, first.from, nil)
			}
			found := c.compareInstallers(t)
			if published && len(trial) == 1 && first.want != "" && !slices.Contains(found, first.want) {
				t.Errorf("a GitLabCore gets %q, want %s", found, first.want)
			}
		})
	}
}

// sets reports whether the JSON of the chart values contains a text.
func (r gitLabRevision) sets(text string) bool {
	chart := r.core.Spec.Chart
	return chart != nil && chart.Values != nil && strings.Contains(string(chart.Values.Raw), text)
}

// hasOneGitLabCore reports whether a case validates one GitLabCore that can be rewritten for the other installers.
func (c storedCase) hasOneGitLabCore() bool {
	if filepath.Dir(c.name) != "gitlab" || !c.isValidation() || !slices.Contains(c.Args, "charts") {
		return false
	}

	before := readRevision(c.files, "old").core
	after := readRevision(c.files, c.Args[len(c.Args)-1]).core
	return after != nil && (before == nil || before.Name == after.Name)
}

// readRevision reads a file, or the files of a folder. The result has a GitLabCore only if there is exactly one, with a
// fixed version and all its values.
func readRevision(repository fs.FS, name string) gitLabRevision {
	var out gitLabRevision
	files, _ := fs.Glob(repository, path.Join(name, "*.yaml"))
	for _, file := range append(files, path.Clean(name)) {
		text, _ := fs.ReadFile(repository, file) // A folder has none.
		for document := range strings.SplitSeq(string(text), "\n---\n") {
			core := &v2alpha1.GitLabCore{}
			switch {
			case document == "":
			case !strings.Contains(document, "kind: GitLabCore"):
				out.beside += "\n---\n" + document
			case yaml.UnmarshalStrict([]byte(document), core) != nil, out.core != nil,
				core.Spec.Version.Version == "", strings.Contains(document, "valuesFrom"):
				return gitLabRevision{}
			default:
				out.core = core
			}
		}
	}

	return out
}

// revisionWithMistakes returns the working values with the edits of some mistakes.
func revisionWithMistakes(t *testing.T, version string, names []string) gitLabRevision {
	t.Helper()

	var edits []string
	for _, name := range names {
		edits = append(edits, mistakes[name].edit)
	}
	return revisionWithEdits(t, version, edits...)
}

// revisionWithEdits returns the working values with some merge patches.
func revisionWithEdits(t *testing.T, version string, patches ...string) gitLabRevision {
	t.Helper()

	edits := []string{workingValues, withIngress}
	if strings.HasPrefix(version, "9.") {
		edits = append(edits, noServers)
	}

	text := mergedValues(t, append(edits, patches...))
	core := &v2alpha1.GitLabCore{}
	must(t, yaml.Unmarshal(fmt.Appendf(nil, resources[byOperator], "gitlab", "code", version, text), core))
	return gitLabRevision{core: core}
}

// resources are formats for the name, the namespace, the chart version and the values.
var resources = map[string]string{
	byHelm: "%[4]s",
	byOperator: `apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: %s, namespace: %s}
spec:
  version: {type: Static, version: %s}
  chart: {values: %s}`,
	byFlux: `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: %s, namespace: %s}
spec:
  interval: 1h
  chart: {spec: {chart: gitlab, version: %s, sourceRef: {kind: HelmRepository, name: gitlab}}}
  values: %s
---
apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: gitlab, namespace: %[2]s}
spec: {url: "https://charts.example.com"}`,
	byArgoCD: `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: %s, namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: %s}
  syncPolicy: {automated: {prune: true}}
  source:
    repoURL: https://charts.example.com
    chart: gitlab
    targetRevision: %s
    helm: {valuesObject: %s}`,
}

// write gives an installer the effective values of the GitLabCore, with the operator's defaults and overrides.
func (r gitLabRevision) write(t *testing.T, folder, installer string) {
	t.Helper()

	version := r.core.Spec.Version.Version
	layers, err := derive.GitLabCore(r.core, derive.GitLabCoreFacts{
		ChartVersion: version, ManagerServiceAccount: "gitlab-manager",
	})
	must(t, err)
	effective, err := json.Marshal(values.Merge(layers...).Values())
	must(t, err)
	format := resources[installer]
	if installer == byFluxWithSecret {
		format = fluxWithSecret("global.email.from")
	}

	text := fmt.Sprintf(format, r.core.Name, r.core.Namespace, version, effective)
	if installer == byOperator && r.upgrade != "" {
		text += "\n  upgrade: " + r.upgrade
	}
	if installer != byHelm {
		text = r.annotated(t, text) + r.beside
	}

	must(t, os.Mkdir(folder, 0o755))
	must(t, os.WriteFile(filepath.Join(folder, "gitlab.yaml"), []byte(text+"\n"), 0o644))
}

// annotated adds the revision's annotations to the first resource of a manifest.
func (r gitLabRevision) annotated(t *testing.T, manifest string) string {
	t.Helper()

	if len(r.annotations) == 0 {
		return manifest
	}

	annotations, err := json.Marshal(r.annotations)
	must(t, err)
	return strings.Replace(manifest, "metadata: {", "metadata: {annotations: "+string(annotations)+", ", 1)
}

// chartOf returns the path of a revision's chart.
func (c gitLabChange) chartOf(r gitLabRevision) string {
	found, _ := filepath.Glob(filepath.Join(c.charts, "gitlab-"+r.core.Spec.Version.Version+"*"))
	return append(found, filepath.Join(c.charts, "gitlab"))[0]
}

// verdict returns the severities and codes that an installer gets, and their messages.
func (c *gitLabChange) verdict(t *testing.T, installer string) map[string]string {
	t.Helper()

	out := map[string]string{}
	for _, r := range c.results(t, installer) {
		out[r.Severity+" "+r.Code] = r.Field + ": " + r.Message
	}

	return out
}

// installerFinding is a finding in the JSON report of the command.
type installerFinding struct{ Severity, Code, Field, Message string }

// results returns the findings that an installer gets from the command.
func (c *gitLabChange) results(t *testing.T, installer string) []installerFinding {
	t.Helper()

	work := t.TempDir()
	c.after.write(t, filepath.Join(work, "new"), installer)
	args := []string{"validate", "--all-warnings", "--charts", c.charts, "new"}
	if installer == byHelm {
		core := c.after.core
		args = []string{
			"helm",
			"validate",
			core.Name,
			c.chartOf(c.after),
			"-n",
			core.Namespace,
			"-f",
			"new/gitlab.yaml",
		}
		args = append(args, c.after.helmFlags...)
	}
	if c.before.core != nil {
		c.before.write(t, filepath.Join(work, "old"), installer)
		if installer == byHelm {
			args = append(args, "--base-values", "old/gitlab.yaml", "--base-chart", c.chartOf(c.before))
		} else {
			args = append(args, "--base", "old")
		}
	}

	if c.after.ignore != "" {
		config := "version: 1\nignores: [" + c.after.ignore + "]\n"
		must(t, os.WriteFile(filepath.Join(work, "config.yaml"), []byte(config), 0o644))
		args = append(args, "--config", "config.yaml")
	}

	text, _ := output(t, commandUnderTest(cmp.Or(c.caches, sharedCaches)), work, append(args, "-o", "json")...)
	var report struct{ Results []installerFinding }

	must(t, json.Unmarshal(text, &report))
	c.notesRoute = strings.Contains(string(text), "the release has no route for")
	return report.Results
}

// compareInstallers requires the verdict of a GitLabCore from the other installers, and returns it.
func (c gitLabChange) compareInstallers(t *testing.T) []string {
	t.Helper()

	want := c.verdict(t, byOperator)
	c.found = want
	for _, installer := range []string{byHelm, byFlux, byFluxWithSecret, byArgoCD} {
		got := c.verdict(t, installer)
		for found, message := range want {
			if got[found] == "" && !c.mayDiffer(found, installer) {
				t.Errorf("seed %d: %s misses %s: %s", *seed, installer, found, message)
			}
		}

		for found, message := range got {
			if want[found] == "" && !c.mayDiffer(found, installer) {
				t.Errorf("seed %d: %s adds %s: %s", *seed, installer, found, message)
			}
		}
	}

	return slices.Sorted(maps.Keys(want))
}
