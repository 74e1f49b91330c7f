package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestAPathThatIsPatchedIn(t *testing.T) {
	const patch = `patches: [{target: {name: apps}, patch: '[{"op": "add", "path": "/spec/path", "value": "./apps"}]'}]`
	withPath := func(field string) string {
		return strings.Replace(Kustomization("apps", "./apps", "prune: true"), "path: ./apps, ", field, 1)
	}
	overlay := func(manifest, settings string) Files {
		return Files{
			"base/apps.yaml": manifest, "base/kustomization.yaml": "resources: [apps.yaml]",
			"clusters/prod/kustomization.yaml": "resources: [sync.yaml, ../../base]\n" + settings,
		}
	}

	for name, layout := range map[string]Files{
		"left out":    overlay(withPath(""), patch),
		"placeholder": overlay(withPath("path: ./, "), patch),
		"plain file": {
			"base/apps.yaml": withPath(""), "clusters/prod/kustomization.yaml": "resources: [sync.yaml, ../../base/apps.yaml]\n" + patch,
		},
		"by a Flux Kustomization": {
			"base/apps.yaml": withPath(""), "clusters/prod/base.yaml": Kustomization("base", "./base", "prune: true, "+patch),
		},
	} {
		files := layout.With(Files{
			"clusters/prod/sync.yaml": Cluster("prod") + Object("v1", "Namespace", "web", ""),
			"apps/all.yaml":           filler("apps") + removed(dataClaim("")),
			"tools/lint.yaml":         "level: <<a|b>>\n",
		})
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, _ := Run(t, files.Write(t), "validate")
			expectation{want: lost, text: "PersistentVolumeClaim web/data"}.check(t, out)
		})
	}
}

func TestAnOverrideFromALaterSource(t *testing.T) {
	source := func(path string) string { return "{repoURL: https://git.example.com/fleet.git, path: " + path + "}, " }
	application := Object("argoproj.io/v1alpha1", "Application", "web, namespace: argocd",
		"spec: {project: default, destination: {name: in-cluster, namespace: web}, "+prune+", sources: ["+source("charts/web")+source("extra")+"]}")
	claim := func(class string) string { return Claim("data, namespace: web", "1Gi", "storageClassName: "+class) }

	cases := map[string]outcome{}
	for name, later := range map[string]func(string) Files{
		"folder": func(manifests string) Files { return Files{"extra/all.yaml": manifests} },
		"chart": func(manifests string) Files {
			return Files{"extra/Chart.yaml": "apiVersion: v2\nname: extra\nversion: 1.0.0\n", "extra/templates/all.yaml": manifests}
		},
	} {
		files := func(override string) Files {
			return Chart(claim("a")).With(Files{"root.yaml": application}).With(later(filler("extra") + override))
		}
		cases[name+", removed"] = outcome{files(removed(claim("b"))), "error UpdateRefused", "storageClassName"}
		cases[name+", added"] = outcome{files(added(claim("b"))), "error UpdateRefused", "storageClassName"}
		cases[name+", equal and removed"] = outcome{files(removed(claim("a"))), "", ""}
		cases[name+", unchanged"] = outcome{files(claim("b") + added(filler("more"))), "", ""}
	}
	runStepCases(t, cases)
}
