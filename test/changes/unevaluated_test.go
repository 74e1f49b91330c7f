package changes_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Jsonnet, plugins and unavailable charts are not evaluated. An edit of their inputs exits with 2, and others pass.
func TestAnEditOfAnInputThatIsNotEvaluatedDoesNotPass(t *testing.T) {
	cuePlugin := appOfAppsWith(Application{Name: "web", Path: ".", Source: "plugin: {name: cue}"})
	encrypted := "'ENC[AES256_GCM,data:" + Changed("a", "b") + ",iv:a,tag:a,type:str]'"
	reencryptedValues := Object{
		Kind:      "Secret",
		Name:      "values",
		Namespace: "web",
		Body:      "stringData: {values.yaml: " + encrypted + "}\nsops: {mac: " + encrypted + "}",
	}.YAML()

	RunCases(t, []Case{
		{
			Name:         "cannot check a library that Jsonnet imports indirectly",
			Files:        editJsonnetLibrary("shared/c.libsonnet"),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
		},
		{
			Name:  "accepts a library that nothing imports",
			Files: editJsonnetLibrary("shared/d.libsonnet"),
		},
		{
			Name:         "cannot check a file below a plugin",
			Files:        cuePlugin.With(Files{"apps/a.cue": Changed("a", "b")}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
		},
		{
			Name:         "cannot check a hidden file below a plugin",
			Files:        cuePlugin.With(Files{".config/a.cue": Changed("a", "b")}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
		},
		{
			Name:  "accepts the README below a plugin",
			Files: cuePlugin.With(Files{"README.md": Changed("a", "b")}),
		},
		{
			Name: "cannot check a new namespace for an unavailable chart",
			Files: Files{
				"app.yaml": strings.Replace(
					Application{Name: "web", Path: "apps"}.YAML(),
					"namespace: web",
					"namespace: "+Changed("web", "shop"),
					1,
				),
				"apps/kustomization.yaml": "helmCharts: [{name: other, " +
					"repo: 'https://charts.example.com', version: 1.0.0}]\n",
			},
			WantExitCode: 2,
			WantFindings: []string{"warning ChartPending"},
		},
		{
			Name: "accepts new retries for an Application with a remote base",
			Files: Files{
				"app.yaml": Application{
					Name: "web",
					Path: "apps",
					Spec: "syncPolicy: {automated: {}" + Added(", retry: {limit: 5}") + "}",
				}.YAML(),
				"apps/kustomization.yaml": "resources: ['" + vendorURL + "//deploy?ref=main']\n",
			},
		},
		{
			Name: "cannot check new encrypted values of an unavailable chart",
			Files: Files{
				"clusters/prod/sync.yaml": FluxBootstrap("prod") +
					Kustomization{
						Name: "apps",
						Path: "./apps",
						Spec: "prune: true, decryption: {provider: sops}",
					}.YAML(),
				"apps/all.yaml": reencryptedValues + releaseOfUnavailableChart,
			},
			WantExitCode: 2,
			WantFindings: []string{"warning ChartPending"},
		},
	})
}

const releaseOfUnavailableChart = `---
apiVersion: source.toolkit.fluxcd.io/v1
kind: OCIRepository
metadata: {name: a, namespace: web}
spec: {interval: 1h, url: 'oci://registry.example.com/a', ref: {tag: 1.0.0}}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: a, namespace: web}
spec: {interval: 1m, chartRef: {kind: OCIRepository, name: a}, valuesFrom: [{kind: Secret, name: values}]}
`

// appOfAppsWith returns a root Application with one child.
func appOfAppsWith(child Application) Files {
	return Files{
		"root.yaml":       Application{Name: "root", Path: "argocd"}.YAML(),
		"argocd/web.yaml": child.YAML(),
	}
}

// editJsonnetLibrary returns an edit of a file, beside Jsonnet that imports shared/c.libsonnet through a library.
func editJsonnetLibrary(library string) Files {
	application := Application{Name: "web", Path: "apps", Source: "directory: {jsonnet: {libs: [lib]}}"}

	return appOfAppsWith(application).With(Files{
		"apps/a.jsonnet":     "import 'b.libsonnet'",
		"lib/b.libsonnet":    "import '../shared/c.libsonnet'",
		"shared/c.libsonnet": "{}",
		library:              "{a: " + Changed("1", "2") + "}",
	})
}
