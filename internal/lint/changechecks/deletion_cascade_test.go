package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Deleting an owner deletes what it applied, level by level. Below the Argo CD roots, the folder web has a claim.
func TestADeletionCascadesThroughOwnersUnlessADeployedSettingStopsIt(t *testing.T) {
	const prunesByOrphaning = "syncPolicy: {automated: {prune: true}, syncOptions: [PrunePropagationPolicy=orphan]}"
	ownerRemoved := Files{
		"clusters/prod/apps.yaml": Removed(Kustomization{Name: "apps", Path: "./apps", Spec: "prune: true"}.YAML()),
	}

	RunCases(t, []Case{
		{
			// Argo CD does not prune hooks.
			Name: "accepts a removed Application that is a hook",
			Files: argoRootWithClaimInWeb{
				RootSpec: AutomatedPrune,
				Manifests: Removed(Application{
					Name:        "web",
					Annotations: "argocd.argoproj.io/hook: PostSync",
					Metadata:    ResourcesFinalizer,
					Path:        "web",
					Spec:        AutomatedPrune,
				}.YAML()),
			}.Files(),
		},
		{
			// The root's option covers only what the root prunes. The finalizer of sets still deletes the set below it.
			Name: "refuses a cascade below the one level that is orphaned",
			Files: argoRootWithClaimInWeb{
				RootSpec: prunesByOrphaning,
				Manifests: Removed(Application{
					Name:     "sets",
					Metadata: ResourcesFinalizer,
					Path:     "sets",
					Spec:     AutomatedPrune,
				}.YAML()),
			}.Files().With(Files{"sets/all.yaml": applicationSet{Name: "a", Elements: "{id: web}"}.YAML()}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "refuses a removed Kustomization whose release has a claim",
			Files:        FluxRelease{Template: dataClaim}.Files().With(ownerRemoved),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "on HelmRelease web/web: [^;]*prune: disabled",
		},
		{
			Name: "refuses a removed owner whose claim is protected in the same commit",
			Files: FluxApps{
				Manifests: Claim{
					Name:      "data",
					Namespace: "web",
					Metadata:  Added(annotations(fluxPruneDisabled)),
				}.YAML(),
			}.Files().With(ownerRemoved),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "applies the new setting that keeps it first",
		},
		{
			// The parent may not prune apps, which goes on applying and pruning its folder.
			Name: "refuses a claim removed from an owner that is left running",
			Files: FluxApps{Manifests: Removed(dataClaim)}.Files().With(Files{
				"clusters/prod/apps.yaml": Removed(withPruneDisabled(Kustomization{
					Name: "apps",
					Path: "./apps",
					Spec: "prune: true",
				})),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "warns of a removal in the commit that turns pruning on",
			Files:        FluxApps{Spec: "prune: " + Changed("false", "true"), Manifests: Removed(dataClaim)}.Files(),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "its old spec, which does not prune",
		},
		{
			Name: "refuses a new path if the claim is protected in the same commit",
			Files: FluxApps{
				Manifests: Claim{
					Name:      "data",
					Namespace: "web",
					Metadata:  Added(annotations(fluxPruneDisabled)),
				}.YAML(),
			}.Files().With(Files{
				"clusters/prod/apps.yaml": Kustomization{
					Name: "apps",
					Path: Changed("./apps", "./next"),
					Spec: "prune: true",
				}.YAML(),
				"next/all.yaml": EmptyConfigMap("apps"),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "applies the new setting that keeps it first",
		},
		{
			Name: "accepts a claim that moves from a loose file to an Application",
			Files: ArgoApps{Manifests: EmptyConfigMap("a") + Added(dataClaim)}.Files().With(Files{
				"claim.yaml": Removed(dataClaim),
			}),
		},
	})
}
