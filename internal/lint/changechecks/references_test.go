package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A reference can break although the object that has it is unchanged and has another owner.
func TestRemovingAnObjectThatAnotherOwnerUsesIsReported(t *testing.T) {
	settingsReader := PodOwner{
		Kind:      "Deployment",
		Name:      "server",
		Namespace: "web",
		PodSpec:   "volumes: [{name: s, configMap: {name: settings, items: [{key: mode, path: m}]}}]",
	}.YAML()
	settings := ConfigMap{Name: "settings", Namespace: "web", Data: "mode: a"}.YAML()
	twoApplications := func(manifestsA, pathB string) Files {
		return Files{
			"root.yaml": Application{Name: "a", Path: "a", Spec: AutomatedPrune}.YAML() +
				Application{Name: "b", Path: pathB, Spec: AutomatedPrune}.YAML(),
			"a/kustomization.yaml": "resources: [all.yaml]",
			"a/all.yaml":           EmptyConfigMap("first") + manifestsA,
		}
	}

	RunCases(t, []Case{
		{
			Name:         "warns of a removed ConfigMap that is still mounted",
			Files:        TwoKustomizations{ManifestsA: Removed(settings), ManifestsB: settingsReader}.Files(),
			WantFindings: []string{"warning ReferenceMissing"},
			WantMatch: "a/all.yaml.*deletes ConfigMap web/settings, " +
				"but Deployment web/server .* still uses it.*name of the Deployment ",
		},
		{
			Name:  "accepts a ConfigMap removed with its reader",
			Files: TwoKustomizations{ManifestsA: Removed(settings), ManifestsB: Removed(settingsReader)}.Files(),
		},
		{
			Name: "accepts a ConfigMap that moves to a dependency",
			Files: TwoKustomizations{
				ManifestsA: Added(settings),
				SpecB:      "dependsOn: [{name: a}]",
				ManifestsB: settingsReader + Removed(settings),
			}.Files(),
		},
		{
			Name: "accepts a removed ConfigMap with pruning disabled",
			Files: TwoKustomizations{
				ManifestsA: Removed(Object{
					Kind:        "ConfigMap",
					Name:        "settings",
					Namespace:   "web",
					Annotations: fluxPruneDisabled,
				}.YAML()),
				ManifestsB: settingsReader,
			}.Files(),
		},
		{
			Name: "warns of a renamed key that is still mounted",
			Files: TwoKustomizations{
				ManifestsA: Object{
					Kind:      "ConfigMap",
					Name:      "settings",
					Namespace: "web",
					Body:      "data:\n  a: " + Changed("b", "c") + "\n  " + Changed("mode", "style") + ": a",
				}.YAML(),
				ManifestsB: settingsReader,
			}.Files(),
			WantFindings: []string{"warning ReferenceMissing"},
			WantMatch:    `a/all.yaml:1[02]:.*key "mode"`,
		},
		{
			Name: "accepts a Secret that a SealedSecret now generates",
			Files: TwoKustomizations{
				ManifestsA: Changed(
					Object{Kind: "Secret", Name: "login", Namespace: "web"}.YAML(),
					Object{
						APIVersion: "bitnami.com/v1alpha1",
						Kind:       "SealedSecret",
						Name:       "login",
						Namespace:  "web",
						Body:       "spec: {}",
					}.YAML(),
				),
				ManifestsB: PodOwner{
					Kind:      "Deployment",
					Name:      "server",
					Namespace: "web",
					PodSpec:   "volumes: [{name: s, secret: {secretName: login}}]",
				}.YAML(),
			}.Files(),
		},
		{
			Name: "refuses the removal of a Kustomization's variables",
			Files: TwoKustomizations{
				ManifestsA: Removed(Object{Kind: "ConfigMap", Name: "vars", Namespace: "flux-system"}.YAML()),
				SpecB:      "postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error ReferenceMissing"},
			WantOutput:   "Kustomization flux-system/b",
		},
		{
			Name: "refuses a renamed dependency",
			Files: TwoKustomizations{
				ManifestsA: Kustomization{Name: Changed("c", "d"), Path: "./c", Spec: "prune: false"}.YAML(),
				SpecB:      "dependsOn: [{name: c}]",
			}.Files().With(Files{"c/all.yaml": settings}),
			WantExitCode: 1,
			WantFindings: []string{"error DependencyMissing"},
			WantOutput:   "a/all.yaml:9:", // The line of the new name.
		},
		{
			Name: "warns of a removed ConfigMap that another Application mounts",
			Files: twoApplications(Removed(settings), "b").With(Files{
				"b/kustomization.yaml": "resources: [all.yaml]",
				"b/all.yaml":           settingsReader,
			}),
			WantFindings: []string{"warning ReferenceMissing"},
		},
		{
			Name:         "warns of a removed ConfigMap that another Application's chart mounts",
			Files:        twoApplications(Removed(settings), "charts/web").With(WebChart(settingsReader)),
			WantFindings: []string{"warning ReferenceMissing"},
			WantOutput:   "Deployment web/server (of Application argocd/b) still uses it",
		},
	})
}
