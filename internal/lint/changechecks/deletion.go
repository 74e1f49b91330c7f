package changechecks

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkDeletions reports the objects with data that the change deletes from the cluster, such as a
// PersistentVolumeClaim whose HelmRelease is removed. That includes objects which are only deleted on the way to the
// new revision, while the controllers have applied a part of the commit.
func checkDeletions(ctx context.Context, comparison *compare.Comparison) []Finding {
	advisor := newKeepAdvisor(comparison)

	var findings []Finding
	for _, node := range comparison.Base.Nodes {
		if !node.HoldsData() || !node.IsKnownInBothRevisions() {
			continue
		}
		if hasInvalidName(node) || node.RefusedWithoutNamespace() {
			continue // No cluster has the object.
		}

		findings = append(findings, checkDeletion(ctx, comparison, advisor, node)...)
	}

	return append(groupUnappliedLosses(findings), reportRemovedGitLabs(ctx, comparison)...)
}

// hasInvalidName reports whether every API server refuses the namespace of an object, or the name of a claim.
func hasInvalidName(node *compare.Node) bool {
	name := node.ID.Name
	namespace := node.ID.Namespace
	if name == "" || values.Unknown(name+namespace) || strings.ContainsAny(name+namespace, "<${") {
		return false // A controller or a plugin may fill in a valid name.
	}

	if node.Kind == kindClaim && len(validation.IsDNS1123Subdomain(name)) > 0 {
		return true
	}

	if node.Kind == "Namespace" {
		namespace = name
	}
	return namespace != "" && len(validation.IsDNS1123Label(namespace)) > 0
}

// checkDeletion returns at most one finding, for the most certain way in which an object of the base is deleted.
func checkDeletion(
	ctx context.Context,
	comparison *compare.Comparison,
	advisor keepAdvisor,
	node *compare.Node,
) []Finding {
	deletion := node.Deletion()
	if deletion == nil || !deletion.Certainty.IsCertain() {
		// The object may already be lost in a state between the two revisions.
		loss := findStepLoss(ctx, node, deletion)
		if loss != nil && loss.isMoreCertainThan(deletion) {
			return []Finding{loss.report(ctx, comparison, advisor, node)}
		}
	}

	if deletion == nil {
		return checkUnappliedKeepAnnotation(ctx, comparison, advisor, node)
	}

	return []Finding{reportDeletion(ctx, comparison, advisor, node, deletion)}
}

// reportDeletion returns the DataLoss finding for a deleted object, with advice on how to keep the object.
func reportDeletion(
	ctx context.Context,
	comparison *compare.Comparison,
	advisor keepAdvisor,
	node *compare.Node,
	deletion *compare.Deletion,
) Finding {
	edit, reason := explainDeletion(ctx, comparison, node, deletion)
	fault := dataLossFault(node, reason).WithFix(advisor.fixesFor(node, deletion)...)
	if handover, changesOwner := compare.HandoverOf(deletion.Trigger); changesOwner {
		fault = fault.WithNote(handover.BlockingReason())
	}

	desired := node.AppliedInHead()
	becomesHook := desired != nil && desired.IsAppliedByHelm() && desired.Hook().DeletedOnUpdate()
	if becomesHook && deletion.Trigger == node {
		// No annotation keeps a hook, so the usual advice would not help.
		change := &compare.Change{Before: node, After: desired, Fields: diff.Fields(node.Object, desired.Object)}
		edit = editCausingPaths(ctx, comparison, change)
		fault = dataLossFault(node, "it becomes a hook, which Helm deletes in every upgrade").Advise(adviceRevert)
	}

	isEmpty := compare.UnlikelyIf(correctedNamespaceCondition(node))
	return deletionFinding(comparison, node, edit, fault, deletion, certaintyOfDeletedData(node).Merge(isEmpty))
}

// deletionFinding returns the finding for a loss that follows from the deletion of an object of the base.
// lossCertainty has the conditions under which the deletion would do no harm.
func deletionFinding(
	comparison *compare.Comparison,
	node *compare.Node,
	edit compare.Edit,
	fault finding.Fault,
	deletion *compare.Deletion,
	lossCertainty compare.Certainty,
) Finding {
	wasApplied := compare.UnlikelyIf(neverAppliedCondition(comparison, node, deletion))
	if !wasApplied.IsCertain() {
		warning := objectFinding(node, edit, fault, wasApplied)
		warning.StaysWarning = true
		return warning
	}

	certainty := deletion.Certainty.Merge(lossCertainty).Merge(certaintyOfInputs(comparison, deletion.Trigger, nil))

	// The condition about the unknown tool of an undeclared root chart would hide the advice to declare the chart.
	trigger := deletion.Trigger
	isDroppedByRootChart := argocd.IsOwner(trigger.Kind) && trigger.DependsOnGuessedValues()
	if isDroppedByRootChart && certainty.Unless != compare.GuessedValuesCondition {
		certainty.Unless += ", or " + compare.GuessedValuesCondition
	}

	return objectFinding(node, edit, fault, certainty)
}

// neverAppliedCondition returns an "unless" clause if the files suggest that no cluster ever got an object of the
// base. Otherwise it returns "".
func neverAppliedCondition(comparison *compare.Comparison, node *compare.Node, deletion *compare.Deletion) string {
	upgrade := comparison.UpgradeOf(node)
	switch {
	case deletion.IsOfUnappliedObject():
		return cmp.Or(deletion.Certainty.Unless, notAppliedCondition)
	case upgrade != nil && upgrade.RepairsValues():
		return "the base was never installed, because " + upgrade.Before.Missing[0] + " was missing"
	case comparison.InRepairedBuild(node):
		return "it was added after its build began to fail"
	default:
		return ""
	}
}

// explainDeletion returns the edit that causes a deletion, and the reason for the message. Both are about the
// trigger of the deletion: the object itself, or the outermost owner that is deleted with it.
func explainDeletion(
	ctx context.Context,
	comparison *compare.Comparison,
	node *compare.Node,
	deletion *compare.Deletion,
) (edit compare.Edit, reason string) {
	trigger := deletion.Trigger
	if field := deletion.ReinstallField; field != "" {
		release := trigger.InOtherRevision.Releases[0]
		return release.FieldEdit(field), "Flux uninstalls the release when " + field + " changes"
	}

	subject := "it"
	if trigger != node {
		subject = trigger.String()
	}

	handover, changesOwner := compare.HandoverOf(trigger)
	switch {
	case trigger.AppliesItself():
		reason = subject + " applies itself and is no longer in its own source, so it prunes itself"
		return trigger.WholeObjectEdit(), reason
	case changesOwner && trigger.Release == nil && trigger.AppliedInHead().Release == nil:
		reason = fmt.Sprintf("%s moves from %s, which prunes it, to %s", subject, trigger.Owner, handover.NewOwner)
		return trigger.AppliedInHead().WholeObjectEdit(), reason
	case trigger.Stage == compare.InstallOnly:
		reason = "the chart renders " + subject + " only at install, and this change upgrades the release"
		return removalEdit(ctx, comparison, trigger), reason
	case trigger.Release != nil:
		return removalEdit(ctx, comparison, trigger), "the release no longer renders " + subject
	case trigger.InOtherRevision != nil:
		reason = subject + " moves out of " + trigger.Owner.String() + ", which prunes it"
		return trigger.InOtherRevision.WholeObjectEdit(), reason
	}

	replacement := trigger.ReplacementResource()
	if replacement != nil && !replacement.Entry.UsesGuessedValues() {
		return replacement.WholeObjectEdit(), subject + " is replaced by " + replacement.String()
	}

	return trigger.WholeObjectEdit(), subject + " is removed"
}

// dataDeletedWith returns the objects whose data is lost when an object of the base is deleted.
// That is the object itself if it holds data, and otherwise the objects with data to which the deletion cascades.
func dataDeletedWith(deleted *compare.Node) []*compare.Node {
	if hazard.DescribeData(deleted.Unstructured) != "" {
		return []*compare.Node{deleted}
	}

	var lost []*compare.Node
	for _, child := range deleted.Children() {
		if child.Role == deploy.Regular && child.DeleteRule().Cascades {
			lost = append(lost, dataDeletedWith(child)...)
		}
	}

	return lost
}
