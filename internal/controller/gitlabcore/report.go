package gitlabcore

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// report writes the status, once, tells people what changed, and says when to reconcile again.
func (r *Reconciler) report(ctx context.Context, p *pass, o outcome.Outcome) (ctrl.Result, error) {
	p.dropRecovered()
	after := p.core.DeepCopy()
	after.Status.Upgrade, after.Status.RejectedVersion = p.recordedHop(), p.state.rejected
	after.Status.UpgradeHops = p.recordedHistory(after.Status.Upgrade)
	after.Status.LastBackup, after.Status.LastAppliedDigest = cmp.Or(p.backup, after.Status.LastBackup), p.lastApplied
	after.Status.NewerPatch = plan.NewerPatch(r.Reviewer.Facts, p.core, p.NewStatus)
	says := p.withPatches(p.says(o), plan.GitLabReleases(r.Reviewer.Facts))
	reported, result, err := r.Engine.Report(ctx, p.Pass, after, o, says)
	if reported {
		r.sendEvents(p, after)
		r.sendPreparationEvents(p, after)
	}
	if reported && p.action.Holds() {
		r.Preflights.noteFailure(p.core.UID, p.action.Failure)
	}
	if p.action.Holds() || p.decided.HeldValues != nil {
		result.RequeueAfter = min(result.RequeueAfter, reconciler.Interval) // A failed preflight is tried again.
	}
	if reported && (p.recordRead || p.Suspended) {
		if unsaved := r.saveRecord(ctx, after); unsaved != nil && err == nil {
			return ctrl.Result{}, unsaved
		}
	}
	return result, err
}

// says is what the conditions of an instance say. A version that is refused stays refused, however well the running one does.
func (p *pass) says(o outcome.Outcome) release.Report {
	says := release.Report{
		Ready:       fmt.Sprintf("GitLab %s (chart %s) runs", p.NewStatus.GitLabVersion, p.NewStatus.Version),
		Initialized: fmt.Sprintf("chart %s is rendered and its hooks are done", p.Version),
		Available:   "every Deployment and StatefulSet of the release is rolled out",
	}
	if p.upgradeable != nil {
		c := condition.Rule{
			Type: v2alpha1.ConditionUpgradeable, Done: v2alpha1.ReasonUpgradePathValid, Waiting: metav1.ConditionFalse,
			DoneMessage: fmt.Sprintf("chart %s is available", p.NewStatus.TargetVersion),
		}.From(p.upgradeable)
		c.Message = p.Secrets.Clean(c.Message)
		says.Conditions = append(says.Conditions, c)
		// The version that runs needs no chart until something changes.
		runsAsked := p.state.Asked == p.NewStatus.Version && p.state.inputs.ChartErr != nil
		if p.upgradeable.Stops() && !runsAsked && !staysReady(p.core, p.upgradeable, p.action) && !p.newerReleaseUnavailable() {
			says.Blocked = p.upgradeable
		}
	}
	if p.NewStatus.Version != "" || p.hopBegan() {
		progress := p.progress()
		if p.Suspended && progress.Status == metav1.ConditionTrue {
			progress.Status, progress.Reason = metav1.ConditionFalse, v2alpha1.ReasonSuspended
		}
		if refused, ok := o.(outcome.Refuse); ok && (p.Step == release.Upgrading || len(p.ClaimsAtRisk) > 0 && progress.Status == metav1.ConditionTrue) {
			progress.Status, progress.Reason, progress.Message = metav1.ConditionFalse, string(refused.Reason), p.Secrets.Clean(refused.Message)
			progress.Message += decision.WaitingPatch(p.core, p.state.Path)
		}
		if progress.Status == metav1.ConditionTrue && p.keysLost() {
			progress.Status, progress.Reason = metav1.ConditionFalse, v2alpha1.ReasonWaitingForSecrets
		}
		says.Conditions = append(says.Conditions, progress)
	}
	if p.keys != nil {
		says.Conditions = append(says.Conditions, *p.keys)
	}
	return says
}

// isRejection reports whether the preflight refused the requested version.
func isRejection(upgradeable outcome.Outcome) bool {
	refused, ok := upgradeable.(outcome.Refuse)
	return ok && refused.Reason == v2alpha1.ReasonPreflightRejected
}

// staysReady reports whether an instance that follows releases is as it should be although it cannot go on: the newer version is
// rejected or waits, or the repository does not answer.
func staysReady(core *v2alpha1.GitLabCore, upgradeable outcome.Outcome, action decision.Action) bool {
	wait, waits := upgradeable.(outcome.Wait)
	unreachable := waits && wait.Reason == v2alpha1.ReasonRepositoryUnreachable
	follows := core.Spec.Version.Type != v2alpha1.VersionStatic
	runsWithoutIndex := unreachable && core.Status.RanVersion() != ""
	return follows && (isRejection(upgradeable) || action.Holds() || runsWithoutIndex)
}

// sendEvents sends the events of a pass: each once, when what it tells of begins.
func (r *Reconciler) sendEvents(p *pass, after *v2alpha1.GitLabCore) {
	if from, to := p.OldStatus.TargetVersion, after.Status.TargetVersion; to != "" && from != to && from != "" {
		r.Engine.Events.Eventf(after, nil, corev1.EventTypeNormal, v2alpha1.EventTargetVersionChanged, "Resolve",
			"the target version changed from %s to %s", from, to)
	}
	if before, now := p.core.Status.BegunHop(), after.Status.BegunHop(); now != nil && (before == nil || before.Version != now.Version) {
		r.Engine.Events.Eventf(after, nil, corev1.EventTypeNormal, v2alpha1.EventUpgradeStarted, "Upgrade",
			"upgrading %s (%d of %d)", decision.FromTo(p.OldStatus.Version, now.Version), now.Hop, now.Hops)
	}
	if from, to := p.OldStatus.Version, after.Status.Version; p.hop != nil && from != to {
		r.Engine.Events.Eventf(after, nil, corev1.EventTypeNormal, v2alpha1.EventUpgradeComplete, "Upgrade", "upgraded %s", decision.FromTo(from, to))
	}
	for _, told := range []struct {
		condition, event string
		reasons          []string
	}{
		{v2alpha1.ConditionInitialized, v2alpha1.EventConfigError, []string{
			v2alpha1.ReasonRenderFailed, v2alpha1.ReasonAdmissionRefused, v2alpha1.ReasonDuplicateObject, v2alpha1.ReasonValuesReferenceInvalid,
		}},
		{v2alpha1.ConditionKeysPresent, v2alpha1.ReasonSecretLost, []string{v2alpha1.ReasonSecretLost}},
		{v2alpha1.ConditionKeysPresent, v2alpha1.ReasonSecretMissing, []string{v2alpha1.ReasonSecretMissing}},
		{v2alpha1.ConditionKeysPresent, v2alpha1.ReasonLossAccepted, []string{v2alpha1.ReasonLossAccepted}},
		{v2alpha1.ConditionUpgradeable, v2alpha1.EventDowngradeRefused, []string{v2alpha1.ReasonDowngradeRefused}},
		{v2alpha1.ConditionUpgradeable, v2alpha1.EventPreflightRejected, []string{v2alpha1.ReasonPreflightRejected}},
		{v2alpha1.ConditionUpgradeable, v2alpha1.EventUpgradeBlocked, []string{
			v2alpha1.ReasonUpgradePathBroken, v2alpha1.ReasonChartUnavailable, v2alpha1.ReasonChartPullFailed, v2alpha1.ReasonRepositoryUnreachable,
		}},
		{v2alpha1.ConditionProgressing, v2alpha1.EventMigrationsFailed, []string{v2alpha1.ReasonMigrationsFailed}},
		{v2alpha1.ConditionProgressing, v2alpha1.EventBatchedMigrationsCheckFailed, []string{v2alpha1.ReasonBatchedMigrationsCheckFailed}},
	} {
		reconciler.WarnOnce(r.Engine.Events, after, p.OldStatus.Conditions, after.Status.Conditions, told.condition, told.event, told.reasons...)
	}
}

// notice is an event.
type notice struct{ eventType, reason, message string }

// sendPreparationEvents tells of a hop that has not begun. A failure that a retry finds again is told once.
func (r *Reconciler) sendPreparationEvents(p *pass, after *v2alpha1.GitLabCore) {
	if before := p.core.Status.Upgrade; before != nil && before.Step.Prepares() && after.Status.Upgrade == nil &&
		after.Status.Version == p.OldStatus.Version && p.upgradeable != nil && !p.upgradeable.Stops() {
		p.notices = append(p.notices, notice{corev1.EventTypeNormal, v2alpha1.EventUpgradeCanceled, "the upgrade to chart " + before.Version + " is canceled"})
	}
	was := apimeta.FindStatusCondition(p.OldStatus.Conditions, v2alpha1.ConditionUpgradeable)
	is := apimeta.FindStatusCondition(after.Status.Conditions, v2alpha1.ConditionUpgradeable)
	failed := is != nil && (is.Reason == v2alpha1.ReasonPreflightFailed || is.Reason == v2alpha1.ReasonBackupFailed)
	last, now := r.Preflights.lastFailure(p.core.UID), p.action.Failure
	otherFinding := last != nil && now != nil && last.Finding != now.Finding
	if failed && (was == nil || was.Reason != is.Reason || otherFinding) {
		p.notices = append(p.notices, notice{corev1.EventTypeWarning, is.Reason, is.Message})
	}
	for _, n := range p.notices {
		r.Engine.Events.Eventf(after, nil, n.eventType, n.reason, "Upgrade", "%s", n.message)
	}
}
