package gitlabcore

import (
	"cmp"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
)

// withPatches adds to a report why the instance gets no security patches. That has no part in Ready, nor in what a reconcile does.
func (p *pass) withPatches(says release.Report, releases chart.Releases) release.Report {
	upgradeable := apimeta.FindStatusCondition(says.Conditions, v2alpha1.ConditionUpgradeable)
	stale := p.staleIndex(releases)
	if stale != "" && p.hop == nil && upgradeable != nil && upgradeable.Status == metav1.ConditionTrue {
		upgradeable.Status = metav1.ConditionFalse
		upgradeable.Reason = v2alpha1.ReasonRepositoryUnreachable
		upgradeable.Message = stale
	}
	stopped := p.patchesStopped(releases)
	if stopped == nil {
		// A report is merged into these conditions.
		p.OldStatus.Conditions = condition.Without(slices.Clone(p.OldStatus.Conditions), v2alpha1.ConditionPatchesStopped)
		return says
	}
	says.Conditions = append(says.Conditions, *stopped)
	return says
}

// staleIndex says why new patches go unnoticed, or nothing. A restart of the manager does not end that.
func (p *pass) staleIndex(releases chart.Releases) string {
	if releases.Stale != nil {
		return releases.Stale.Error()
	}
	was := apimeta.FindStatusCondition(p.OldStatus.Conditions, v2alpha1.ConditionUpgradeable)
	if releases.Unread && was != nil && was.Reason == v2alpha1.ReasonRepositoryUnreachable && was.ObservedGeneration == p.core.Generation {
		return "new patches are not known: the index of the chart repository has not been read since the manager started"
	}
	return ""
}

// patchesStopped returns that condition, or nil. A reason on record stays until there is evidence against it.
func (p *pass) patchesStopped(releases chart.Releases) *metav1.Condition {
	was := apimeta.FindStatusCondition(p.OldStatus.Conditions, v2alpha1.ConditionPatchesStopped)
	cause, checked := p.ConfigWarning(finding.ImagesHeldBack)
	rendered := checked && p.Step > release.Planning
	if cause == nil && !rendered && was != nil && was.Reason == v2alpha1.ReasonImagesHeldBack {
		return was
	}
	if cause == nil {
		cause = plan.UnmaintainedMinor(cmp.Or(p.NewStatus.Version, p.NewStatus.TargetVersion), releases.Versions)
	}
	if cause != nil {
		return &metav1.Condition{
			Type: v2alpha1.ConditionPatchesStopped, Status: metav1.ConditionTrue, Reason: string(cause.Code), Message: cause.Field + ": " + cause.Text(),
		}
	}
	if releases.Unread && was != nil && was.Reason == v2alpha1.ReasonMinorUnmaintained && p.NewStatus.Version == p.OldStatus.Version {
		return was
	}
	return nil
}
