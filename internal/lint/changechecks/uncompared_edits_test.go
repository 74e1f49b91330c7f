package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Exit code 2 says that the check is incomplete. A part that cannot be built causes it only if the change reaches it.
func TestAnEditThatReachesAFailingBuildIsNotCompared(t *testing.T) {
	failingOverlayWith := func(more Files) Files {
		return FluxApps{Spec: "prune: true"}.Files().With(Files{
			"apps/kustomization.yaml": "resources: [../db]" + failingPatch,
			"db/kustomization.yaml":   "resources: [claim.yaml]",
			"db/claim.yaml":           dataClaim,
		}).With(more)
	}

	RunCases(t, []Case{
		{
			Name:         "cannot check an edited base of a failing overlay",
			Files:        failingOverlayWith(Files{"db/claim.yaml": Removed(dataClaim) + EmptyConfigMap("db")}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotCompared", "warning DataLoss"},
			WantOutput:   "the change is not compared, because neither revision builds",
		},
		{
			Name: "accepts an edit of an equally named Kustomization in another cluster",
			Files: failingOverlayWith(Files{
				"clusters/test/sync.yaml": FluxBootstrap("test") +
					Kustomization{Name: "apps", Path: "./test", Spec: "prune: true"}.YAML(),
				"test/all.yaml": Namespace("web") + EmptyConfigMap(Changed("a", "b")),
			}),
			WantOutput:  "fails in the base too: Kustomization flux-system/apps",
			WantNoMatch: anyErrorOrWarning,
		},
		{
			Name: "cannot check an edited variable of a failing overlay",
			Files: failingOverlayWith(Files{
				"clusters/prod/apps.yaml": Kustomization{
					Name: "apps",
					Path: "./apps",
					Spec: "prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}",
				}.YAML() +
					ConfigMap{Name: "vars", Namespace: "flux-system", Data: "a: " + Changed("b", "c")}.YAML(),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotCompared"},
			WantOutput:   "the change is not compared, because neither revision builds",
		},
		{
			Name: "cannot check an edit of an unreadable file",
			Files: FluxApps{Spec: "prune: true"}.Files().With(Files{
				"apps/kustomization.yaml": "resources: [all.yaml, s.yaml]",
				"apps/s.yaml":             "a: [" + Changed("a", "b"),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotCompared"},
			WantOutput:   "the change is not compared, because neither revision builds",
		},
	})
}

// Argo CD plugins are not run, and the OCI artifact is not available.
func TestAnEditThatReachesAPluginOrAnArtifactIsNotChecked(t *testing.T) {
	editBesidePlugin := func(file string) Files {
		return Files{
			"app.yaml": Application{
				Name:   "web",
				Path:   "web",
				Source: "plugin: {name: a}",
				Spec:   AutomatedPrune,
			}.YAML(),
			"web/all.yaml": EmptyConfigMap("web"),
			file:           Changed("a", "b"),
		}
	}

	type artifact struct{ tag, spec string }
	editBesideArtifact := func(a artifact) Files {
		return FluxApps{Spec: "prune: true", Manifests: EmptyConfigMap(Changed("a", "b"))}.Files().With(Files{
			"clusters/prod/vendor.yaml": Object{
				APIVersion: "source.toolkit.fluxcd.io/v1",
				Kind:       "OCIRepository",
				Name:       "vendor",
				Namespace:  "flux-system",
				Body:       "spec: {interval: 1h, url: 'oci://registry.example.com/vendor', ref: {tag: " + a.tag + "}}",
			}.YAML() +
				withOCISource(Kustomization{Name: "vendor", Path: "./x", Spec: a.spec}, "vendor"),
		})
	}

	RunCases(t, []Case{
		{
			Name: "cannot check an edited base of a plugin's folder",
			Files: editBesidePlugin("db/settings.txt").With(Files{
				"web/kustomization.yaml": "resources: [all.yaml, ../db]",
				"db/kustomization.yaml":  "resources: [all.yaml]",
				"db/all.yaml":            EmptyConfigMap("db"),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
		},
		{
			Name:         "cannot check an edit in a plugin's folder",
			Files:        editBesidePlugin("web/settings.txt"),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
		},
		{
			Name:        "accepts an edit outside a plugin's folder",
			Files:       editBesidePlugin("other/settings.txt"),
			WantOutput:  "not checked in the base either",
			WantNoMatch: anyErrorOrWarning,
		},
		{
			Name:         "cannot check a new tag of an artifact",
			Files:        editBesideArtifact(artifact{tag: Changed("v1", "v2"), spec: "prune: true"}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
		},
		{
			Name: "cannot check a new spec for an artifact",
			Files: editBesideArtifact(artifact{
				tag:  "v1",
				spec: "prune: true" + Added(", targetNamespace: web"),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotBuilt"},
		},
		{
			Name:        "accepts an edit beside an unchanged artifact",
			Files:       editBesideArtifact(artifact{tag: "v1", spec: "prune: true"}),
			WantOutput:  "not checked in the base either",
			WantNoMatch: anyErrorOrWarning,
		},
	})
}
