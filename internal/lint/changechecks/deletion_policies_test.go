package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// spec.deletionPolicy overrides spec.prune when the Kustomization itself is deleted.
func TestTheDeletionPolicyDecidesWhetherARemovedKustomizationDeletesData(t *testing.T) {
	removedKustomization := func(spec string) Files {
		return FluxApps{Manifests: dataClaim}.Files().With(Files{
			"clusters/prod/apps.yaml": Removed(Kustomization{Name: "apps", Path: "./apps", Spec: spec}.YAML()),
		})
	}

	RunCases(t, []Case{
		{
			Name:         "refuses Delete without pruning",
			Files:        removedKustomization("prune: false, deletionPolicy: Delete"),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "Kustomization flux-system/apps is removed",
		},
		{
			Name:         "refuses WaitForTermination without pruning",
			Files:        removedKustomization("prune: false, deletionPolicy: WaitForTermination"),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:  "accepts MirrorPrune without pruning",
			Files: removedKustomization("prune: false, deletionPolicy: MirrorPrune"),
		},
		{
			Name:  "accepts Delete while suspended",
			Files: removedKustomization("prune: true, deletionPolicy: Delete, suspend: true"),
		},
	})
}

// A retained volume outlives its claim, so the data can be recovered.
func TestARemovedClaimIsOnlyAWarningIfItsClassRetainsTheVolume(t *testing.T) {
	class := func(name, policy string) string {
		return Object{
			APIVersion: "storage.k8s.io/v1",
			Kind:       "StorageClass",
			Name:       name,
			Body:       "provisioner: example.com/disk\n" + policy,
		}.YAML()
	}
	removeFastClaim := func(classes string) Files {
		return FluxApps{
			Spec:      "prune: true",
			Manifests: classes + Removed(Claim{Name: "data", Namespace: "web", Spec: "storageClassName: fast"}.YAML()),
		}.Files()
	}

	RunCases(t, []Case{
		{
			Name:         "warns if the class retains volumes",
			Files:        removeFastClaim(class("fast", "reclaimPolicy: Retain")),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "as its class says",
		},
		{
			Name:         "refuses the change if the class deletes volumes",
			Files:        removeFastClaim(class("fast", "reclaimPolicy: Delete")),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "refuses the change if the class has no policy",
			Files:        removeFastClaim(class("fast", "")),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "refuses the change if only another class retains volumes",
			Files:        removeFastClaim(class("slow", "reclaimPolicy: Retain")),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses the change if the class retains only in another cluster",
			Files: removeFastClaim("").With(Files{
				"clusters/test/sync.yaml": FluxBootstrap("test") + class("fast", "reclaimPolicy: Retain"),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
	})
}
