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

// patchFacts come from the index of the chart repository. They have no part in Ready, nor in any action.
type patchFacts struct {
	releases chart.Releases
	newer    *v2alpha1.NewerPatch
}

func readPatches(facts plan.Facts, core *v2alpha1.GitLabCore, next v2alpha1.ReleaseStatus) patchFacts {
	return patchFacts{newer: plan.NewerPatch(facts, core, next), releases: plan.GitLabReleases(facts)}
}

// staleIndex says why new patches go unnoticed, or nothing. A restart of the manager does not end that.
func (in *reportInput) staleIndex() string {
	if in.done.patches.releases.Stale != nil {
		return in.done.patches.releases.Stale.Error()
	}
	was := apimeta.FindStatusCondition(in.next.Conditions, v2alpha1.ConditionUpgradeable)
	if in.done.patches.releases.Unread && was != nil && was.Reason == v2alpha1.ReasonRepositoryUnreachable &&
		was.ObservedGeneration == in.core.Generation {
		return "new patches are not known: the index of the chart repository has not been read since the manager started"
	}
	return ""
}

// patchesStopped returns that condition, or nil. A reason on record stays until there is evidence against it.
func (in *reportInput) patchesStopped() *metav1.Condition {
	was := apimeta.FindStatusCondition(in.next.Conditions, v2alpha1.ConditionPatchesStopped)
	check := in.done.deployed.result.Check
	var cause *finding.Fault
	if check != nil {
		cause = check.ConfigWarning(finding.ImagesHeldBack)
	}

	rendered := check != nil && in.done.Ending.Stage > decision.Planning
	if cause == nil && !rendered && was != nil && was.Reason == v2alpha1.ReasonImagesHeldBack {
		return was
	}
	if cause == nil {
		cause = gitlabchart.UnmaintainedMinor(
			cmp.Or(in.next.Version, in.next.TargetVersion),
			"spec.version",
			in.done.patches.releases.Versions,
		)
	}
	if cause != nil {
		return condition.True(v2alpha1.ConditionPatchesStopped, string(cause.Code), cause.Field+": "+cause.Text())
	}
	if in.done.patches.releases.Unread && was != nil && was.Reason == v2alpha1.ReasonMinorUnmaintained &&
		in.next.Version == in.core.Status.Version {
		return was
	}

	return nil
}
