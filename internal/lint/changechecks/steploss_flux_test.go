package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The files, the spec and the variables of a Kustomization arrive separately.
// Each state in between must keep the data.
func TestAKustomizationMayBuildTheNewFilesWithItsOldSettings(t *testing.T) {
	claimNamedByVariable := Claim{Name: "'" + Changed("prod", "${ENV:=dev}") + "'", Namespace: "web"}.YAML()
	moveNameToVariable := func(spec string) Files {
		return FluxApps{
			Spec:      "prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}, " + spec,
			Manifests: claimNamedByVariable,
		}.Files().With(Files{
			"clusters/prod/vars.yaml": ConfigMap{
				Name:      "vars",
				Namespace: "flux-system",
				Data:      "A: b" + Added(", ENV: prod"),
			}.YAML(),
		})
	}

	RunCases(t, []Case{
		{
			Name: "refuses a release name that moves into a patch",
			Files: FluxRelease{Template: dataClaim, Spec: Removed("releaseName: shop")}.Files().With(Files{
				"clusters/prod/apps.yaml": Kustomization{
					Name: "apps",
					Path: "./apps",
					Spec: "prune: true" +
						Added(
							", patches: [{target: {kind: HelmRelease}, patch: '- {op: add, "+
								"path: /spec/releaseName, value: shop}'}]",
						),
				}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "uninstalls the release",
		},
		{
			Name: "warns of a loss that a suspended Kustomization holds back",
			Files: FluxRelease{
				Template: EmptyConfigMap("web") + "{{ if .Values.data }}\n" + dataClaim + "{{ end }}",
				Spec:     "values: {data: " + Changed("true", "false") + "}",
			}.Files().With(Files{
				"clusters/prod/apps.yaml": Kustomization{
					Name: "apps",
					Path: "./apps",
					Spec: "prune: true, suspend: true",
				}.YAML(),
			}),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "stays suspended",
		},
		{
			Name: "warns of a StatefulSet that is renamed without pruning",
			Files: FluxApps{
				Spec:      "prune: false",
				Manifests: Database{Name: "db", Namespace: "web", Image: "pg"}.YAML(),
			}.Files().With(Files{"apps/kustomization.yaml": "resources: [all.yaml]\n" + Added("namePrefix: prod-")}),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "kustomization.yaml:2",
		},
		{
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
			Name: "refuses a storage class that moves into a new variable under force",
			Files: FluxApps{
				Spec: "prune: true, force: true, postBuild: {substitute: {A: b" + Added(", CLASS: fast") + "}}",
				Manifests: Claim{
					Name:      "data",
					Namespace: "web",
					Spec:      "storageClassName: '" + Changed("fast", "${CLASS:=slow}") + "'",
				}.YAML(),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "replaces it by force",
		},
	})
}
