package changechecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// recreation explains why Helm or Argo CD deletes an object and creates it again, even if its manifest is unchanged.
// A typical case is a PersistentVolumeClaim with a hook annotation.
type recreation struct {
	// reason is the explanation for the message.
	reason string
	// certainty names a fact outside the files that would prevent the recreation, if there is one.
	certainty compare.Certainty
	// fixSteps tell the user how to stop the recreation.
	fixSteps []finding.Step
	// annotation is the key of the annotation that causes the recreation, or "".
	annotation string
}

// checkHelmRecreations reports the data that Helm deletes in every upgrade, or when an install finds that the object
// of a hook already exists.
func checkHelmRecreations(_ context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, release := range comparison.Head.Releases {
		if !release.Applier.RunsHelm() || !release.Resource.ReconcilesAutomatically() {
			continue
		}

		findRecreation := recreationByUpgrade
		if isInstalledByChange(release) {
			findRecreation = recreationByInstall
		} else if release.Upgrade == nil && !isUpgradedByEveryCommit(release) {
			continue // The change does not make Helm run.
		}

		for _, desired := range release.Objects {
			live := liveObjectInBase(desired)
			if live == nil {
				continue
			}

			if cause, isRecreated := findRecreation(live, desired); isRecreated {
				findings = append(findings, reportHelmRecreation(comparison, release, live, desired, cause)...)
			}
		}
	}

	return findings
}

// isInstalledByChange reports whether a release is new, or is uninstalled and installed again.
func isInstalledByChange(release *compare.ReleaseNode) bool {
	return release.InOtherRevision == nil || release.InOtherRevision.ReinstallField() != ""
}

// recreationByInstall reports whether an install deletes an existing object, because a hook has the same name.
func recreationByInstall(_, desired *compare.Node) (recreation, bool) {
	hook := desired.Hook()
	isDeleted := hook.DeletedBefore || hook.DeletedAfter
	if !hook.OnInstall || !isDeleted || desired.HasVolatileName() {
		return recreation{}, false
	}

	return recreation{
		reason:   "it is a hook that Helm deletes in an install, and this change starts one",
		fixSteps: []finding.Step{{Do: "remove its annotation " + helm.AnnotationHook}},
	}, true
}

// recreationByUpgrade reports whether every upgrade deletes an object, because it gets a new name or is a hook.
func recreationByUpgrade(live, desired *compare.Node) (recreation, bool) {
	if desired.HasVolatileName() {
		cause := recreation{
			reason:   "its name differs in every upgrade",
			fixSteps: []finding.Step{{Do: adviceUseLiveName}},
		}
		return cause, live.DeleteRuleOf(desired.Owner).Prunes
	}

	hook := desired.Hook()
	if !hook.DeletedOnUpdate() {
		return recreation{}, false
	}

	removeHook := finding.Step{Do: "first remove its annotation " + helm.AnnotationHook + " in a commit of its own"}
	cause := recreation{
		reason:     "it is a hook that Helm deletes in every upgrade, and this change starts one",
		fixSteps:   []finding.Step{removeHook},
		annotation: hook.Annotation,
	}

	// A hook that the install did not run only exists after an earlier upgrade.
	if oldHook := live.Hook(); oldHook.Annotation != "" && !oldHook.OnInstall {
		cause.certainty = compare.CertainUnless(firstUpgradeCondition)
	}

	return cause, true
}

// reportHelmRecreation returns a finding for each object whose data is lost when Helm recreates the live object.
func reportHelmRecreation(
	comparison *compare.Comparison,
	release *compare.ReleaseNode,
	live, desired *compare.Node,
	cause recreation,
) []Finding {
	if !desired.IsKnownInBothRevisions() || live.Deletion() != nil {
		return nil
	}

	lostObjects := dataDeletedWith(live)
	findings := make([]Finding, len(lostObjects))
	for i, lost := range lostObjects {
		subject := desired
		reason := cause.reason
		if lost != live {
			subject = lost
			reason = cause.cascadeReason(desired)
		}

		fault := dataLossFault(lost, reason).WithFix(fixWithSteps("", cause.fixSteps...))
		edit := editStartingHelm(release)
		certainty := cause.certainty.Merge(certaintyOfLoss(comparison, lost, desired))
		findings[i] = objectFinding(subject, edit, fault, certainty).covering(desired)
	}

	return findings
}

// cascadeReason explains the loss of an object that is deleted together with its recreated owner.
func (r recreation) cascadeReason(owner *compare.Node) string {
	return "it goes with " + owner.String() + ", which is deleted because " + r.reason
}

// editStartingHelm returns the edit that starts the install or the upgrade of a release.
func editStartingHelm(release *compare.ReleaseNode) compare.Edit {
	if release.InOtherRevision == nil {
		return release.Resource.WholeObjectEdit()
	}
	if field := release.InOtherRevision.ReinstallField(); field != "" {
		return release.FieldEdit(field)
	}

	return editStartingUpgrade(release)
}

// liveObjectInBase returns the object of the base that already exists in the cluster under the name of an object of
// the new revision, or nil. Unlike Node.InOtherRevision, it also matches a hook with a regular object.
func liveObjectInBase(desired *compare.Node) *compare.Node {
	if desired.InOtherRevision != nil && persistsInCluster(desired.InOtherRevision) {
		return desired.InOtherRevision
	}

	for _, candidate := range desired.Side.Other.NodesByID[desired.ID] {
		if persistsInCluster(candidate) && candidate.SharesAPIServer(desired) {
			return candidate
		}
	}

	return nil
}

// persistsInCluster reports whether an object exists under a known name between two upgrades or syncs.
func persistsInCluster(node *compare.Node) bool {
	hook := node.Hook()
	isTemporaryHook := hook.Annotation != "" && !hook.PersistsBetweenRuns()
	return !isTemporaryHook && !node.Implied && node.GetName() != ""
}
