package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A finding names a successor only if a new object of the same kind takes the place of the deleted one.
func TestALossSaysWhetherTheObjectIsReplacedOrRemoved(t *testing.T) {
	claim := func(name string) string {
		return Claim{Name: name, Namespace: "web"}.YAML()
	}
	kustomization := func(name, path string) string {
		return Kustomization{Name: name, Path: path, Spec: "prune: true"}.YAML()
	}

	RunCases(t, []Case{
		{
			Name:         "names a new claim in the same place",
			Files:        FluxApps{Spec: "prune: true", Manifests: claim(Changed("data", "files"))}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "it is replaced by PersistentVolumeClaim web/files",
		},
		{
			Name: "does not name an object of another kind",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: Removed(claim("data")) + Added(EmptyConfigMap("a")),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "web/data is deleted with the data on its volume: it is removed",
		},
		{
			Name:         "does not name a claim that already existed",
			Files:        FluxApps{Spec: "prune: true", Manifests: Removed(claim("data")) + claim("files")}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "web/data is deleted with the data on its volume: it is removed",
		},
		{
			Name: "does not name a new claim in another file",
			Files: FluxApps{Spec: "prune: true", Manifests: Removed(claim("data"))}.Files().With(Files{
				"apps/more.yaml": Added(claim("files")),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "web/data is deleted with the data on its volume: it is removed",
		},
		{
			Name: "names a Kustomization of the same path in another file",
			Files: FluxApps{Spec: "prune: true", Manifests: claim("data")}.Files().With(Files{
				Changed("clusters/prod/apps.yaml", "clusters/prod/all.yaml"): kustomization(
					Changed("apps", "all"),
					"./apps",
				),
				"clusters/prod/apps.yaml": "",
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "replaced by Kustomization flux-system/all",
		},
		{
			Name: "does not name a renamed Kustomization of another path",
			Files: FluxApps{Spec: "prune: true", Manifests: claim("data")}.Files().With(Files{
				"clusters/prod/apps.yaml": Removed(kustomization("apps", "./apps")),
				"clusters/prod/b.yaml":    kustomization(Changed("b", "c"), "./b"),
				"b/all.yaml":              EmptyConfigMap("b"),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "flux-system/apps is removed",
		},
		{
			// Both clusters apply the folder with the new claim, but a patch drops it in prod.
			Name: "does not name a claim that only another cluster gets",
			Files: FluxApps{Spec: "prune: true", Manifests: Removed(claim("data"))}.Files().With(Files{
				"clusters/test/sync.yaml": FluxBootstrap("test") +
					Added(Kustomization{Name: "apps", Path: "./apps", Spec: "prune: true"}.YAML()),
				"apps/all.yaml": EmptyConfigMap("apps") + claim(Changed("data", "files")),
				"clusters/prod/apps.yaml": Kustomization{
					Name: "apps",
					Path: "./apps",
					Spec: "prune: true, " +
						Added(
							"patches: [{patch: '{apiVersion: v1, kind: PersistentVolumeClaim, "+
								"metadata: {name: files, namespace: web}, $patch: delete}'}]",
						),
				}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "web/data is deleted with the data on its volume: it is removed",
		},
	})
}
