package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Deleting an object gets a refused update through, but the advice must not propose that if it would lose data. Each
// case changes an immutable field, and its name says what the advice proposes.
func TestAdviceOnARefusedUpdateDeletesNoData(t *testing.T) {
	const deletesClaims = "persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}"
	withRenamedClaimTemplate := strings.Replace(
		Database{Name: "a", Namespace: "web", Image: "pg"}.YAML(),
		"{metadata: {name: data}",
		"{metadata: {name: "+Changed("data", "files")+"}",
		1,
	)

	RunCases(t, []Case{
		{
			Name: "moves the data of a claim with a new class",
			Files: fluxManifest{
				Manifest: Claim{
					Name:      "data",
					Namespace: "web",
					Spec:      "storageClassName: " + Changed("a", "b"),
				}.YAML(),
				KustomizationSpec: "prune: true",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "replacing it deletes the data on its volume; revert the change, or move the data",
		},
		{
			Name: "orphans the claims of a StatefulSet that grows",
			Files: fluxManifest{
				Manifest: Database{
					Name:      "a",
					Namespace: "web",
					Image:     "pg",
					Size:      Changed("1Gi", "2Gi"),
					Spec:      deletesClaims,
				}.YAML(),
				KustomizationSpec: "prune: true",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "statefulset a -n web --cascade=orphan;",
		},
		{
			Name: "expands the claims of a StatefulSet that grows",
			Files: fluxManifest{
				Manifest: Database{
					Name:      "a",
					Namespace: "web",
					Image:     "pg",
					Size:      Changed("1Gi", "2Gi"),
				}.YAML(),
				KustomizationSpec: "prune: true",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "expand each of its PersistentVolumeClaims",
		},
		{
			Name: "moves the data of a StatefulSet that shrinks",
			Files: fluxManifest{
				Manifest: Database{
					Name:      "a",
					Namespace: "web",
					Image:     "pg",
					Size:      Changed("2Gi", "1Gi"),
				}.YAML(),
				KustomizationSpec: "prune: true",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "or move the data to new volumes, because the existing volumes cannot shrink",
		},
		{
			Name: "orphans the claims of a StatefulSet that shrinks",
			Files: fluxManifest{
				Manifest: Database{
					Name:      "a",
					Namespace: "web",
					Image:     "pg",
					Size:      Changed("2Gi", "1Gi"),
				}.YAML(),
				KustomizationSpec: "prune: true",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput: "wait until the update has failed; (3) delete the StatefulSet with --cascade=orphan; " +
				"(4) retry the update",
		},
		{
			Name: "only reverts a forced StatefulSet",
			Files: fluxManifest{
				Manifest: Database{
					Name:      "a",
					Namespace: "web",
					Image:     "pg",
					Size:      Changed("1Gi", "2Gi"),
					Spec:      deletesClaims,
				}.YAML(),
				KustomizationSpec: "prune: true, force: true",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "; revert the change; to accept",
		},
		{
			Name: "explains that a renamed claim template leaves its claims",
			Files: fluxManifest{
				Manifest:          withRenamedClaimTemplate,
				KustomizationSpec: "prune: true",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "would not mount the existing claims",
		},
		{
			Name: "only reverts a custom resource",
			Files: FluxRelease{Template: DiskCRD{Group: "example.com"}.YAML()}.Files().With(Files{
				"apps/disk.yaml": Object{
					APIVersion: "example.com/v1",
					Kind:       "Disk",
					Name:       "d",
					Namespace:  "web",
					Body:       "spec: {zone: " + Changed("a", "b") + "}",
				}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "; revert the change [UpdateRefused]",
		},
	})
}
