package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The files, the spec and the variables of a Kustomization arrive separately. Each state in between must keep the data.
// The parent flux-system applies the spec and the variables, while the Kustomization apps reads its files by itself.
func TestAKustomizationMayBuildTheNewFilesWithItsOldSettings(t *testing.T) {
	const releaseNamePatch = "{target: {kind: HelmRelease}, patch: '- {op: add, path: /spec/releaseName, value: shop}'}"
	// The claim is named prod before and after the change, but dev until the variable ENV arrives.
	claimNamedByVariable := Claim{Name: "'" + Changed("prod", "${ENV:=dev}") + "'", Namespace: "web"}.YAML()
	moveNameToVariable := func(spec string) Files {
		return FluxApps{
			Spec:      "prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}, " + spec,
			Manifests: claimNamedByVariable,
		}.Files().With(Files{
			"clusters/prod/vars.yaml": ConfigMap{
				Name:      "vars",
				Namespace: "flux-system",
				Data:      "UNUSED: x" + Added(", ENV: prod"),
			}.YAML(),
		})
	}

	RunCases(t, []Case{
		{
			// Until the patch arrives, the release has its default name. Flux uninstalls a release that is renamed.
			Name: "refuses a release name that moves into a patch",
			Files: FluxRelease{Template: dataClaim, Spec: Removed("releaseName: shop")}.Files().With(Files{
				"clusters/prod/apps.yaml": Kustomization{
					Name: "apps",
					Path: "./apps",
					Spec: "prune: true" + Added(", patches: ["+releaseNamePatch+"]"),
				}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "changes spec.releaseName of HelmRelease web/web, which uninstalls the release",
		},
		{
			Name: "refuses a loss that a suspended Kustomization holds back",
			Files: FluxRelease{
				Template: EmptyConfigMap("web") + renderedIf(".Values.data", dataClaim),
				Spec:     "values: {data: " + Changed("true", "false") + "}",
			}.Files().With(Files{
				"clusters/prod/apps.yaml": Kustomization{
					Name: "apps",
					Path: "./apps",
					Spec: "prune: true, suspend: true",
				}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "unless Kustomization flux-system/apps stays suspended",
		},
		{
			Name: "warns of a StatefulSet that is renamed without pruning",
			Files: FluxApps{
				Spec:      "prune: false",
				Manifests: Database{Name: "db", Namespace: "web", Image: "pg"}.YAML(),
			}.Files().With(Files{"apps/kustomization.yaml": "resources: [all.yaml]\n" + Added("namePrefix: prod-")}),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "kustomization.yaml:2", // The line of namePrefix.
		},
		{
			// The old spec fails without its folder, and so prunes nothing.
			Name: "accepts a new path if the old folder is gone",
			Files: FluxApps{}.Files().With(Files{
				"clusters/prod/apps.yaml": Kustomization{
					Name: "apps",
					Path: Changed("./a", "./b"),
					Spec: "prune: true",
				}.YAML(),
				Changed("a/all.yaml", "b/all.yaml"): dataClaim,
			}),
		},
		{
			Name:         "refuses a claim's name that moves into a new variable",
			Files:        moveNameToVariable(""),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "vars.yaml:5:(?s:.*)ConfigMap flux-system/vars first",
		},
		{
			Name:  "accepts a new variable if the Kustomization waits for its parent",
			Files: moveNameToVariable("dependsOn: [{name: flux-system}]"),
		},
		{
			// Until CLASS arrives, the class is slow. It is immutable, so force recreates the claim.
			Name: "refuses a storage class that moves into a new variable under force",
			Files: FluxApps{
				Spec: "prune: true, force: true, postBuild: {substitute: {UNUSED: x" + Added(", CLASS: fast") + "}}",
				Manifests: Claim{
					Name:      "data",
					Namespace: "web",
					Spec:      "storageClassName: '" + Changed("fast", "${CLASS:=slow}") + "'",
				}.YAML(),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "replaces it by force, because spec cannot be changed",
		},
	})
}
