package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The reclaim policy comes from the claim's PersistentVolume, its StorageClass or the default class.
func TestARemovedClaimIsOnlyAWarningIfItsVolumeIsRetained(t *testing.T) {
	const csi = "csi: {driver: a, volumeHandle: b}"

	type cluster struct{ claimSpec, storage string }
	removeClaim := func(c cluster) Files {
		return FluxApps{
			Spec:      "prune: true",
			Manifests: c.storage + Removed(Claim{Name: "data", Namespace: "web", Spec: c.claimSpec}.YAML()),
		}.Files()
	}

	volumeA := func(policy, source string) string {
		return Object{
			Kind: "PersistentVolume",
			Name: "a",
			Body: "spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], persistentVolumeReclaimPolicy: " +
				policy + ", " + source + "}",
		}.YAML()
	}
	retainingDefault := storageClass{Name: "a", Annotations: isDefaultClass, ReclaimPolicy: "Retain"}.YAML()

	RunCases(t, []Case{
		{
			Name:         "refuses the change if the volume is deleted",
			Files:        removeClaim(cluster{claimSpec: "volumeName: a", storage: volumeA("Delete", csi)}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "warns if the volume is retained",
			Files:        removeClaim(cluster{claimSpec: "volumeName: a", storage: volumeA("Retain", csi)}),
			WantFindings: []string{"warning DataLoss"},
		},
		{
			Name: "warns if no driver can delete the volume",
			Files: removeClaim(cluster{
				claimSpec: "volumeName: a",
				storage:   volumeA("Delete", "nfs: {server: a, path: /b}"),
			}),
			WantFindings: []string{"warning DataLoss"},
		},
		{
			Name:         "warns if the default class retains",
			Files:        removeClaim(cluster{storage: retainingDefault}),
			WantFindings: []string{"warning DataLoss"},
		},
		{
			Name: "refuses the change if the default class deletes",
			Files: removeClaim(cluster{
				storage: storageClass{Name: "a", Annotations: isDefaultClass, ReclaimPolicy: "Delete"}.YAML() +
					storageClass{Name: "b", ReclaimPolicy: "Retain"}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses the change if one of two default classes deletes",
			Files: removeClaim(cluster{
				storage: retainingDefault +
					storageClass{Name: "b", Annotations: isDefaultClass, ReclaimPolicy: "Delete"}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses the change if an annotation names another class",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: retainingDefault + Removed(annotatedClaim("volume.beta.kubernetes.io/storage-class: b")),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses the change if the claim's own class deletes",
			Files: removeClaim(cluster{
				claimSpec: "storageClassName: b",
				storage:   retainingDefault + storageClass{Name: "b", ReclaimPolicy: "Delete"}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "refuses a removed Namespace even if the default class retains",
			Files:        FluxApps{Spec: "prune: true", Manifests: retainingDefault + Removed(Namespace("a"))}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
	})
}
