package gitlabcore

import (
	"cmp"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
)

// patchFacts describes the patch releases of GitLab's chart, according to the index of the chart
// repository. The facts only inform the user. They affect neither the Ready condition nor any action.
type patchFacts struct {
	// releases holds the published chart versions, and says whether that list is up to date.
	releases chart.Releases
	// newerPatch is the new status.newerPatch: a later patch than the version that the spec pins, or nil.
	newerPatch *v2alpha1.NewerPatch
}

func readPatches(facts plan.Facts, core *v2alpha1.GitLabCore, status v2alpha1.ReleaseStatus) patchFacts {
	return patchFacts{
		newerPatch: plan.NewerPatch(facts, core, status),
		releases:   plan.GitLabReleases(facts),
	}
}

// patchesStoppedCondition returns the PatchesStopped condition, which warns that the instance no longer
// gets GitLab's patch releases. It returns nil if there is no reason for that warning.
func (in *reportInput) patchesStoppedCondition() *metav1.Condition {
	previous := apimeta.FindStatusCondition(in.next.Conditions, v2alpha1.ConditionPatchesStopped)

	if heldBack := in.checkImagesHeldBack(previous); heldBack != nil {
		return heldBack
	}
	return in.checkMinorUnmaintained(previous)
}

// checkImagesHeldBack returns the condition if a value such as global.gitlabVersion keeps the images on
// an older GitLab version than the chart has.
func (in *reportInput) checkImagesHeldBack(previous *metav1.Condition) *metav1.Condition {
	check := in.done.deployed.result.Check
	if check != nil {
		if warning := check.ConfigWarning(finding.ImagesHeldBack); warning != nil {
			return newPatchesStopped(warning)
		}
	}

	// Only a successful render can show that the warning no longer applies.
	wasRendered := check != nil && in.done.Ending.Stage > decision.Planning
	if !wasRendered && hasReason(previous, v2alpha1.ReasonImagesHeldBack) {
		return previous
	}

	return nil
}

// checkMinorUnmaintained returns the condition if GitLab no longer maintains the instance's minor version.
func (in *reportInput) checkMinorUnmaintained(previous *metav1.Condition) *metav1.Condition {
	releases := in.done.patches.releases
	chartVersion := cmp.Or(in.next.Version, in.next.TargetVersion)
	if warning := gitlabchart.UnmaintainedMinor(chartVersion, "spec.version", releases.Versions); warning != nil {
		return newPatchesStopped(warning)
	}

	// Until a restarted manager has read the index, it may not know of the newer minor versions.
	sameVersion := in.next.Version == in.core.Status.Version
	if releases.Unread && sameVersion && hasReason(previous, v2alpha1.ReasonMinorUnmaintained) {
		return previous
	}

	return nil
}

func newPatchesStopped(warning *finding.Fault) *metav1.Condition {
	return condition.True(v2alpha1.ConditionPatchesStopped, string(warning.Code), warning.Field+": "+warning.Text())
}

// staleIndexMessage explains why new patch releases would go unnoticed, or returns "".
func (in *reportInput) staleIndexMessage() string {
	releases := in.done.patches.releases
	if releases.Stale != nil {
		return releases.Stale.Error()
	}

	// A restart of the manager must not clear the report of an unreachable repository.
	previous := apimeta.FindStatusCondition(in.next.Conditions, v2alpha1.ConditionUpgradeable)
	wasUnreachable := hasReason(previous, v2alpha1.ReasonRepositoryUnreachable) &&
		previous.ObservedGeneration == in.core.Generation
	if releases.Unread && wasUnreachable {
		return "new patches are not known: " +
			"the index of the chart repository has not been read since the manager started"
	}

	return ""
}

// hasReason reports whether a condition exists and has the given reason.
func hasReason(c *metav1.Condition, reason string) bool {
	return c != nil && c.Reason == reason
}
