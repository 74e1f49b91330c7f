package changechecks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

const (
	kindClaim        = "PersistentVolumeClaim"
	kindStorageClass = "StorageClass.storage.k8s.io"
)

// checkVolumeMounts reports workloads that can no longer use their data, although no claim is deleted.
// For example, a mount gets a subPath, or PostgreSQL gets a major version that cannot read the old files.
func checkVolumeMounts(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, change := range continuedWorkloads(comparison) {
		before := change.Before
		after := change.After
		seesSameClaims := after.ID.Namespace == before.ID.Namespace && after.SharesAPIServer(before)

		for _, hidden := range hazard.FindHiddenData(before.Unstructured, after.Unstructured, seesSameClaims) {
			if !isReportedByOtherCheck(change, hidden.Claim) {
				findings = append(findings, reportHiddenData(ctx, comparison, change, hidden)...)
			}
		}

		if seesSameClaims {
			for _, files := range hazard.FindUnreadableFiles(before.Unstructured, after.Unstructured) {
				findings = append(findings, reportUnreadableFiles(ctx, comparison, change, files))
			}
		}
	}

	return findings
}

// isReportedByOtherCheck reports whether a workload loses a claim in a way that has a finding of its own:
// the claim is deleted, its StatefulSet is renamed, or the API server refuses an edit of the claim templates.
func isReportedByOtherCheck(change *compare.Change, claimName string) bool {
	before := change.Before
	after := change.After
	if claim := findClaim(before, claimName); claim != nil {
		return claim.Deletion() != nil
	}

	if after.InOtherRevision == nil {
		isDeletedWithClaims := before.HoldsData() && before.Deletion() != nil
		return isDeletedWithClaims || hazard.DescribeAbandonedVolumes(before.Unstructured, after.Unstructured) != ""
	}

	return diff.Touches(change.Fields, "spec.volumeClaimTemplates") && !after.ApplyRule().RecreatesRefused
}

func reportUnreadableFiles(
	ctx context.Context,
	comparison *compare.Comparison,
	change *compare.Change,
	files hazard.UnreadableFiles,
) Finding {
	fault := finding.Fault{
		Code:    finding.DataFormatChanged,
		Object:  finding.Object{Field: files.Path.String()},
		Message: change.After.String() + " " + files.Message,
		Remedy:  files.Remedy,
	}
	edit := editCausingPaths(ctx, comparison, change, files.Path)
	return objectFinding(change.After, edit, fault, compare.CertainUnless("the files are converted first"))
}

// reportHiddenData reports a directory of a workload that no longer shows its old data.
// The user may have moved that data, except to a claim that is new and empty.
func reportHiddenData(
	ctx context.Context,
	comparison *compare.Comparison,
	change *compare.Change,
	hidden hazard.HiddenData,
) []Finding {
	fault := finding.Fault{
		Code:    finding.DataLoss,
		Object:  finding.Object{Field: hidden.Paths[0].String()},
		Message: change.After.String() + " " + hidden.Message,
		Remedy:  hidden.Remedy,
	}
	certainty := compare.CertainUnless(dataNotNeededCondition)
	staysWarning := false

	if hidden.Unmounted {
		claims := newClaimSwitch(change, hidden)
		switch {
		case claims.isHarmless(change):
			return nil
		case claims.oldClaim == nil && isClaimInOtherNamespace(change.Before, hidden.Claim):
			certainty = compare.UnlikelyIf(
				"it never started, as the files suggest: they have that claim only in another namespace",
			)
			staysWarning = true
		case claims.isNewClaimEmpty:
			fault.Message += ", and " + claims.newClaim.String() + " is new and empty"
			if !claims.isOldClaimInUse {
				certainty = certaintyOfReplacement(change).Merge(certaintyOfInputs(comparison, claims.newClaim, nil))
			}
		}
	}

	edit := editCausingPaths(ctx, comparison, change, hidden.Paths...)
	result := objectFinding(change.After, edit, fault, certainty)
	result.StaysWarning = staysWarning
	return []Finding{result}
}

// claimSwitch describes a workload that stops mounting a claim, and may mount another claim in its place.
type claimSwitch struct {
	// oldClaim is nil if the base has no manifest for the claim.
	oldClaim *compare.Node
	// newClaim is nil if there is no replacement, or if the new revision has no manifest for it.
	newClaim *compare.Node
	// isOldClaimInUse says that a workload of the new revision still writes to the old claim.
	isOldClaimInUse bool
	// isNewClaimEmpty says that the replacement gets a new volume.
	isNewClaimEmpty bool
}

func newClaimSwitch(change *compare.Change, hidden hazard.HiddenData) claimSwitch {
	newClaim := findClaim(change.After, hidden.Replacement)
	return claimSwitch{
		oldClaim:        findClaim(change.Before, hidden.Claim),
		newClaim:        newClaim,
		isOldClaimInUse: isClaimStillWritten(change, hidden.Claim),
		isNewClaimEmpty: newClaim != nil && getsNewVolume(newClaim),
	}
}

// isHarmless reports whether the data stays in use, or whether the old claim never existed.
func (s claimSwitch) isHarmless(change *compare.Change) bool {
	// The workload may leave its claim to another workload, as long as it does not itself restart on an empty claim.
	restartsEmpty := s.isNewClaimEmpty && change.After.InOtherRevision != nil
	if s.isOldClaimInUse && !restartsEmpty {
		return true
	}

	switch {
	case s.newClaim == nil:
		return false
	case hasDataSource(s.newClaim):
		return true
	case s.oldClaim != nil:
		return haveSameVolume(s.oldClaim, s.newClaim)
	default:
		// The old name matched no claim and no claim template, and is corrected to the name of an existing claim.
		return !hazard.HasClaimTemplates(change.Before.Unstructured) && liveObjectInBase(s.newClaim) != nil
	}
}

// findClaim returns the claim with a name in the namespace of a workload, or nil if its revision has none.
func findClaim(workload *compare.Node, name string) *compare.Node {
	for _, claim := range workload.Side.Find(kindClaim, workload.ID.Namespace, name) {
		if workload.SharesAPIServer(claim) {
			return claim
		}
	}

	return nil
}

// isClaimInOtherNamespace reports whether a claim that a workload misses seems to be in the wrong namespace,
// where the pods of that workload could never mount it.
func isClaimInOtherNamespace(workload *compare.Node, name string) bool {
	if workload.ID.Namespace == "" {
		return false
	}

	return slices.ContainsFunc(workload.Side.Nodes, func(claim *compare.Node) bool {
		hasSameName := claim.Kind == kindClaim && claim.ID.Name == name && claim.ID.Namespace != ""
		return hasSameName && inSameClusterAndServer(claim, workload) && !isPrivateClaim(claim)
	})
}

// isPrivateClaim reports whether a claim belongs to a workload in its own namespace and is not meant for sharing.
// An equal name in another namespace is then a coincidence.
func isPrivateClaim(claim *compare.Node) bool {
	accessModes, _ := claim.ValueAt("spec", "accessModes").([]any)
	if slices.Contains(accessModes, any("ReadWriteMany")) {
		return false
	}

	return slices.ContainsFunc(claim.Side.Nodes, func(workload *compare.Node) bool {
		return workload.ID.Namespace == claim.ID.Namespace && hazard.WritesTo(workload.Unstructured, claim.ID.Name)
	})
}

// isClaimStillWritten reports whether any workload of the new revision writes to a claim that a changed workload had.
func isClaimStillWritten(change *compare.Change, claimName string) bool {
	return slices.ContainsFunc(change.After.Side.Nodes, func(workload *compare.Node) bool {
		if workload.ID.Namespace != change.Before.ID.Namespace || workload.Role != deploy.Regular {
			return false
		}

		return hazard.WritesTo(workload.Unstructured, claimName) &&
			workload.SharesAPIServer(change.Before) &&
			inSameClusterAndServer(workload, change.After)
	})
}

// getsNewVolume reports whether a claim is new, and nothing in the files lets it bind to an existing volume.
func getsNewVolume(claim *compare.Node) bool {
	if liveObjectInBase(claim) != nil || !claim.IsKnownInBothRevisions() {
		return false
	}

	// Unlike a missing class, an explicitly empty class turns off dynamic provisioning.
	hasEmptyClass := claim.ValueAt("spec", "storageClassName") == ""
	selectsVolume := claim.StringAt("spec", "volumeName") != "" || claim.ValueAt("spec", "selector") != nil
	if hasEmptyClass || selectsVolume {
		return false
	}

	for _, volume := range claim.Side.Nodes {
		if volume.Kind != "PersistentVolume" {
			continue
		}

		isReserved := volume.StringAt("spec", "claimRef", "name") == claim.ID.Name
		hasSameClass := volume.StringAt("spec", "storageClassName") == claim.StringAt("spec", "storageClassName")
		if isReserved || hasSameClass {
			return false
		}
	}

	return true
}

// haveSameVolume reports whether two claims name the same PersistentVolume.
func haveSameVolume(a, b *compare.Node) bool {
	volumeName := a.StringAt("spec", "volumeName")
	return volumeName != "" && volumeName == b.StringAt("spec", "volumeName")
}

// hasDataSource reports whether a claim starts as a copy of a snapshot or of another claim.
func hasDataSource(claim *compare.Node) bool {
	return claim.ValueAt("spec", "dataSource") != nil || claim.ValueAt("spec", "dataSourceRef") != nil
}

// inSameClusterAndServer is stricter than SharesAPIServer, which holds for the objects of all root Applications.
// Another root may be meant for another cluster, and is not rendered unless it changes.
func inSameClusterAndServer(a, b *compare.Node) bool {
	return a.Cluster() == b.Cluster() && a.SharesAPIServer(b)
}
