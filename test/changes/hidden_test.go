package changes

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/test/flux"
	"github.com/portcullis-operator/portcullis/test/judge"
	"github.com/portcullis-operator/portcullis/test/judge/seeded"
)

var hiddenSeeds = flag.Int("hidden-seeds", 8, "number of blind edits for each repository in the tests that hide an input")

const (
	ownURL    = "https://git.example.com/fleet.git"
	vendorURL = "https://git.example.com/vendor.git"
)

// hiddenInput is something that a run may lack.
type hiddenInput string

const (
	nothing          hiddenInput = "nothing"
	theCharts        hiddenInput = "the charts"
	theRemote        hiddenInput = "the remote"
	theVendor        hiddenInput = "the other repository"
	noChangesSummary             = "No changes"
)

func writeAll(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// diffWithout returns the output and the exit code of diff for a scenario that lacks one input.
func diffWithout(t *testing.T, s judge.Scenario, hidden hiddenInput) (string, int) {
	t.Helper()
	dir, origin, config := t.TempDir(), ownURL, "version: 1\n"
	if hidden == theRemote {
		origin = "git@work:fleet.git"
	}
	if hidden != theVendor {
		config += "repositories: [{url: '" + vendorURL + "', path: '" + filepath.Join(dir, "vendor") + "'}]\n"
	}
	if hidden != theCharts {
		writeAll(t, filepath.Join(dir, "published"), s.Published)
	}
	writeAll(t, filepath.Join(dir, "old"), s.Old)
	writeAll(t, filepath.Join(dir, "new"), s.New)
	writeAll(t, dir, map[string]string{
		"new/.git/HEAD": "ref: refs/heads/main\n", "new/.git/config": "[remote \"origin\"]\n\turl = " + origin + "\n",
		"config.yaml": config, "published/README.md": "",
		"vendor/deploy/kustomization.yaml": "resources: [all.yaml]\n",
		"vendor/deploy/all.yaml":           Workload("Deployment", "till, labels: {zone: '${zone}'}", "till", "till:1", "") + Claim("receipts", "1Gi", ""),
	})
	return Run(t, dir, "diff", "--config", filepath.Join(dir, "config.yaml"), "--charts", filepath.Join(dir, "published"))
}

// checkHidden holds the law for one change, and reports whether the run with all inputs shows a difference.
func checkHidden(t *testing.T, s judge.Scenario, inputs ...hiddenInput) bool {
	t.Helper()
	whole, code := diffWithout(t, s, nothing)
	if code == cli.ExitFailure || strings.Contains(whole, noChangesSummary) {
		return false
	}
	for _, hidden := range inputs {
		if out, code := diffWithout(t, s, hidden); code == cli.ExitOK && strings.Contains(out, noChangesSummary) {
			t.Errorf("%s (%s): without %s the run passes with\n%s\nand with all inputs it shows\n%s", s.Name, s.Why, hidden, out, whole)
		}
	}
	return true
}

func TestNoChangesIsProvenForTheSeedsOfTheDifferentialSuite(t *testing.T) {
	for name, scenario := range map[string]func(int) judge.Scenario{"Flux": seeded.Flux, "Argo CD": seeded.ArgoCD} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			shown := 0
			for seed := range *hiddenSeeds {
				if checkHidden(t, scenario(seed), theCharts, theRemote) {
					shown++
				}
			}
			if shown == 0 {
				t.Error("no seed shows a difference")
			}
		})
	}
}

// borrowing is a repository whose objects all come from inputs that a run may lack.
type borrowing struct {
	files Files
	lacks []hiddenInput
	// edits change what the cluster gets, and harmless ones nothing that is borrowed. Each has a file, a text and its replacement.
	edits, harmless [][3]string
}

func borrowings() map[string]borrowing {
	source := func(kind, name, spec string) string {
		return Object("source.toolkit.fluxcd.io/v1", kind, name+", namespace: web", "spec: {interval: 1h, "+spec+"}")
	}
	release := func(name, kind string) string {
		return Object("helm.toolkit.fluxcd.io/v2", "HelmRelease", name+", namespace: web", "spec: {interval: 1m, chartRef: {kind: "+kind+", name: "+name+"}}")
	}
	overlay := Files{
		"apps/kustomization.yaml": "namespace: web\nresources: [../base, settings.yaml]\ncomponents: [../part]\nimages: [{name: till, newTag: '2'}]\n" +
			"patches: [{path: settings-patch.yaml}]\n",
		"apps/settings.yaml": ConfigMap("a: one"), "apps/settings-patch.yaml": ConfigMap("b: one"),
		"base/kustomization.yaml": "resources: ['" + vendorURL + "//deploy?ref=main']\n",
		"part/kustomization.yaml": "kind: Component\npatches: [{path: size.yaml, target: {kind: PersistentVolumeClaim}}]\n",
		"part/size.yaml":          "- {op: replace, path: /spec/resources/requests/storage, value: 2Gi}\n",
	}
	overlayEdits := [][3]string{
		{"apps/kustomization.yaml", "'2'", "'3'"}, {"apps/kustomization.yaml", "components: [../part]\n", ""}, {"part/size.yaml", "2Gi", "3Gi"},
		{"base/kustomization.yaml", "resources", "namePrefix: a-\nresources"}, {"apps/kustomization.yaml", "../base, ", ""},
	}
	ofKnownObjects := [][3]string{{"apps/settings.yaml", "one", "two"}, {"apps/settings-patch.yaml", "one", "two"}}
	fromGit := "{repoURL: '" + ownURL + "', "
	app := func(name, sources string) string {
		return Object("argoproj.io/v1alpha1", "Application", name+", namespace: argocd", "spec: {project: default, destination: {name: in-cluster, namespace: web}, sources: ["+sources+"]}")
	}
	return map[string]borrowing{
		"charts of Flux": {
			files: Manifests(Files{
				"apps/a.yaml": release("a", "OCIRepository") + source("OCIRepository", "a", "url: 'oci://registry.example.com/web', ref: {tag: 1.0.0}"),
				"apps/b.yaml": release("b", "HelmChart") + source("HelmChart", "b", "chart: web, version: 1.0.0, sourceRef: {kind: HelmRepository, name: c}"),
				"apps/c.yaml": source("HelmRepository", "c", "url: 'https://charts.example.com'"),
			}),
			lacks:    []hiddenInput{theCharts},
			edits:    [][3]string{{"apps/a.yaml", "1.0.0", "2.0.0"}, {"apps/b.yaml", "1.0.0", "2.0.0"}},
			harmless: [][3]string{{"apps/a.yaml", "1h", "2h"}, {"apps/a.yaml", "1m", "2m"}, {"apps/c.yaml", "1h", "2h"}},
		},
		"a remote base under Flux": {
			files: overlay.With(Files{
				"clusters/prod/sync.yaml": Cluster("prod") + Kustomization("apps", "./apps", "prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}"),
				"clusters/prod/vars.yaml": Object("v1", "ConfigMap", "vars, namespace: flux-system", "data: {zone: north}"),
			}),
			lacks: []hiddenInput{theVendor}, edits: append([][3]string{{"clusters/prod/vars.yaml", "north", "south"}}, overlayEdits...), harmless: ofKnownObjects,
		},
		"a remote base under Argo CD": {
			files: overlay.With(Files{"app.yaml": Application("web", "apps", prune)}),
			lacks: []hiddenInput{theVendor}, edits: overlayEdits, harmless: ofKnownObjects,
		},
		"charts and values of Argo CD": {
			files: Chart(ConfigMap("a: '{{ .Values.a }}', b: one")).With(Files{
				"argocd/a.yaml": app("a", fromGit+"path: charts/web, helm: {valueFiles: [../../values/a.yaml]}}"),
				"argocd/b.yaml": app("b", "{repoURL: 'https://charts.example.com', chart: web, targetRevision: 1.0.0, helm: {valueFiles: [$own/values/b*.yaml]}}, "+fromGit+"ref: own}"),
				"values/a.yaml": "a: one\n", "values/b.yaml": "a: one\n", "values/other.yaml": "a: one\n",
			}),
			lacks:    []hiddenInput{theRemote, theCharts},
			edits:    [][3]string{{"values/a.yaml", "one", "two"}, {"values/b.yaml", "one", "two"}, {"charts/web/templates/all.yaml", "one", "two"}},
			harmless: [][3]string{{"values/other.yaml", "one", "two"}},
		},
	}
}

func (b borrowing) scenario(why string, edited flux.Files) judge.Scenario {
	published := flux.Files{}
	for _, version := range []string{"1.0.0", "2.0.0"} {
		published["web-"+version+"/Chart.yaml"] = "apiVersion: v2\nname: web\nversion: " + version + "\n"
		published["web-"+version+"/templates/all.yaml"] = Object("v1", "ConfigMap", "'{{ .Release.Name }}'", "data: {a: '{{ .Values.a }}', v: v"+version+"}")
	}
	return judge.Scenario{Why: why, Old: flux.Files(b.files), New: edited, Published: published}
}

func (b borrowing) with(edit [3]string) judge.Scenario {
	edited := flux.Files(maps.Clone(b.files))
	edited[edit[0]] = strings.Replace(edited[edit[0]], edit[1], edit[2], 1)
	return b.scenario(fmt.Sprintf("%q", edit), edited)
}

func TestAnEditOfWhatIsNotAvailableDoesNotPass(t *testing.T) {
	for name, b := range borrowings() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, edit := range b.edits {
				if !checkHidden(t, b.with(edit)) {
					t.Errorf("%q shows no difference with all inputs", edit)
				}
				if out, code := diffWithout(t, b.with(edit), b.lacks[0]); code != cli.ExitFailure {
					t.Errorf("%q without %s gives exit code %d:\n%s", edit, b.lacks[0], code, out)
				}
			}
			for _, edit := range b.harmless {
				if out, code := diffWithout(t, b.with(edit), b.lacks[0]); code != cli.ExitOK {
					t.Errorf("the harmless %q without %s gives exit code %d:\n%s", edit, b.lacks[0], code, out)
				}
			}
			for seed := range *hiddenSeeds {
				edited, why := seeded.EditBlindly(seed, flux.Files(b.files))
				checkHidden(t, b.scenario(fmt.Sprint("seed ", seed, ": ", why), edited), b.lacks...)
			}
		})
	}
}

func TestAnEditOfWhatIsNotEvaluatedDoesNotPass(t *testing.T) {
	below := func(source string, files Files) Files {
		return files.With(Files{"root.yaml": Application("root", "argocd", ""), "argocd/web.yaml": Application("web", source, "")})
	}
	jsonnet := func(library string) Files {
		return below("apps, directory: {jsonnet: {libs: [lib]}}", Files{
			"apps/a.jsonnet": "import 'b.libsonnet'", "lib/b.libsonnet": "import '../shared/c.libsonnet'",
			"shared/c.libsonnet": "{}", library: "{a: <<1|2>>}",
		})
	}
	encrypted := "'ENC[AES256_GCM,data:<<a|b>>,iv:a,tag:a,type:str]'"
	for name, v := range map[string]verdict{
		"a library of Jsonnet":       {jsonnet("shared/c.libsonnet"), 2, "NotBuilt", ""},
		"another library":            {jsonnet("shared/d.libsonnet"), 0, "", anyFinding},
		"a plugin at the root":       {below("., plugin: {name: cue}", Files{"apps/a.cue": "<<a|b>>"}), 2, "NotBuilt", ""},
		"a hidden file of a plugin":  {below("., plugin: {name: cue}", Files{".config/a.cue": "<<a|b>>"}), 2, "NotBuilt", ""},
		"the README beside a plugin": {below("., plugin: {name: cue}", Files{"README.md": "<<a|b>>"}), 0, "", anyFinding},
		"the destination of a chart": {Files{
			"app.yaml":                strings.Replace(Application("web", "apps", ""), "namespace: web", "namespace: <<web|shop>>", 1),
			"apps/kustomization.yaml": "helmCharts: [{name: other, repo: 'https://charts.example.com', version: 1.0.0}]\n",
		}, 2, "ChartPending", ""},
		"the retries of a remote base": {Files{
			"app.yaml":                Application("web", "apps", "syncPolicy: {automated: {}<<|, retry: {limit: 5}>>}"),
			"apps/kustomization.yaml": "resources: ['" + vendorURL + "//deploy?ref=main']\n",
		}, 0, "", anyFinding},
		"encrypted values of a chart": {Files{
			"clusters/prod/sync.yaml": Cluster("prod") + Kustomization("apps", "./apps", "prune: true, decryption: {provider: sops}"),
			"apps/all.yaml": InWeb("Secret", "values", "stringData: {values.yaml: "+encrypted+"}\nsops: {mac: "+encrypted+"}") +
				Object("source.toolkit.fluxcd.io/v1", "OCIRepository", "a, namespace: web", "spec: {interval: 1h, url: 'oci://registry.example.com/a', ref: {tag: 1.0.0}}") +
				Object("helm.toolkit.fluxcd.io/v2", "HelmRelease", "a, namespace: web",
					"spec: {interval: 1m, chartRef: {kind: OCIRepository, name: a}, valuesFrom: [{kind: Secret, name: values}]}"),
		}, 2, "ChartPending", ""},
	} {
		t.Run(name, v.check)
	}
}
