package release

import (
	"cmp"
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/notices"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// failedRenderInterval is the delay before GitLab's chart is rendered again with values that it has refused.
const failedRenderInterval = 20 * reconciler.Interval

// WriteStatus ends a reconcile. It stores the status of the updated resource, sends the events that all
// kinds share, and returns when to reconcile again. The written result is false if the write failed,
// for example because the reconcile began with an outdated resource from the cache.
func (e *Engine) WriteStatus(
	ctx context.Context, inst Instance, evidence Evidence, updated plan.Object,
) (written bool, result ctrl.Result, err error) {
	finalOutcome := withoutSecrets(evidence.Result.Outcome, evidence.Secrets())
	base := evidence.Result.Checkpoint.Base(inst)
	retryAfter := inst.refusalRetryDelay(finalOutcome)
	if mayBecomeOutage(updated.GetReleaseStatus()) {
		retryAfter = reconciler.Interval // No watch reports that the grace period has ended.
	}

	report := reconciler.Report
	if evidence.Result.Checkpoint.unwritten || evidence.Provisional {
		report = reconciler.ReportIntent
	}

	recordErr := e.recordServedComponents(ctx, inst, evidence.rollout().Report)
	if recordErr != nil {
		// The next reconcile would skip the health check of a healthy release, and so not try again.
		e.Memory.update(inst.UID(), func(state *remembered) { state.ready = nil })
	}

	written, result, err = report(ctx, e.Client, base, updated, finalOutcome, retryAfter)
	if written {
		e.Memory.rememberStatusWrite(inst, updated.GetResourceVersion())
		e.sendEvents(inst, updated, evidence)
	} else {
		// The status does not record this apply, and a reconcile that skips the apply would not add it.
		e.Memory.ForceFullPass(inst.UID())
	}

	if err != nil {
		return written, result, fmt.Errorf("reconcile %s: %w", inst.Owner.Release, err)
	}
	if recordErr != nil {
		return written, ctrl.Result{}, fmt.Errorf("reconcile %s: %w", inst.Owner.Release, recordErr)
	}

	return written, result, nil
}

// refusalRetryDelay returns the delay before the next reconcile, in case the outcome is a refusal.
func (inst Instance) refusalRetryDelay(result outcome.Outcome) time.Duration {
	// Finding the value that breaks GitLab's chart takes many renders, and watches report its correction.
	refusal, refused := result.(outcome.Refuse)
	isGitLab := inst.Owner.Release.Kind == plan.ReleaseKindGitLabCore
	if refused && refusal.Reason == v2alpha1.ReasonRenderFailed && isGitLab {
		return failedRenderInterval
	}

	// No watch reports many other corrections, such as a deleted policy or a suspended Flux HelmRelease.
	return reconciler.Interval
}

// sendEvents sends events for the differences between the old and the new status.
func (e *Engine) sendEvents(inst Instance, updated plan.Object, evidence Evidence) {
	status := updated.GetReleaseStatus()
	check := evidence.Result.Check

	for _, rule := range warningRules() {
		e.sendWarning(inst, updated, rule)
	}
	for _, conditionType := range notices.Types() {
		e.sendWarning(inst, updated, warningRule{condition: conditionType, event: conditionType})
	}

	if warnings := evidence.configWarnings(); warnings != nil {
		e.sendNewWarnings(inst, updated, *warnings, v2alpha1.EventConfigWarning)
	}
	if check != nil {
		changeWarnings := check.changeCondition()
		e.sendNewWarnings(inst, updated, changeWarnings, changeWarnings.Reason)
	}

	skipsObjects := check != nil && check.skippedMessage != ""
	if skipsObjects && inst.OldStatus.SkippedObjectsDigest != status.SkippedObjectsDigest {
		message := eventText(check.skippedMessage)
		e.Events.Eventf(updated, nil, corev1.EventTypeNormal, v2alpha1.EventObjectsSkipped, "Reconcile", "%s", message)
	}

	e.sendAppliedEvent(inst, updated, evidence)
	e.sendOutageEvent(inst, updated)
	e.sendRestartEvent(inst, updated)

	reconciler.WarnOnce(e.Events, updated, inst.OldStatus.Conditions, status.Conditions,
		v2alpha1.ConditionReferencesResolved, v2alpha1.ReasonReferenceNotFound, v2alpha1.ReasonReferenceNotFound)
}

// warningRule selects a condition that is also reported as a Warning event.
type warningRule struct {
	// condition is the type of the condition.
	condition string
	// reason is the reason that the condition must have. If it is empty, every reason matches.
	reason string
	// event is the reason of the event. It defaults to the reason of the condition.
	event string
}

func warningRules() []warningRule {
	return []warningRule{
		{
			condition: v2alpha1.ConditionInitialized,
			reason:    v2alpha1.ReasonApplyFailed,
			event:     v2alpha1.EventApplyFailed,
		},
		{condition: v2alpha1.ConditionAvailable, reason: v2alpha1.ReasonApplyFailed, event: v2alpha1.EventApplyFailed},
		{condition: v2alpha1.ConditionReady, reason: v2alpha1.ReasonJobFailed, event: v2alpha1.EventJobFailed},
		{condition: v2alpha1.ConditionReady, reason: v2alpha1.ReasonPruneIncomplete},
		{condition: v2alpha1.ConditionReady, reason: v2alpha1.ReasonClaimTerminating},
		{condition: v2alpha1.ConditionReady, reason: v2alpha1.ReasonClaimLost},
		{condition: v2alpha1.ConditionInitialized, reason: v2alpha1.ReasonHooksBlocked},
		{condition: v2alpha1.ConditionInitialized, reason: v2alpha1.ReasonHelmReleaseExists},
		{condition: v2alpha1.ConditionInitialized, reason: v2alpha1.ReasonDatabaseInUse},
		{condition: v2alpha1.ConditionAdopted, reason: v2alpha1.ReasonHelmRecordRemains},
	}
}

// sendWarning sends the event of a rule if its condition is new, or has a new reason or message.
func (e *Engine) sendWarning(inst Instance, updated plan.Object, rule warningRule) {
	current := apimeta.FindStatusCondition(updated.GetReleaseStatus().Conditions, rule.condition)
	if current == nil {
		return
	}
	if rule.reason != "" && current.Reason != rule.reason {
		return
	}

	previous := apimeta.FindStatusCondition(inst.OldStatus.Conditions, rule.condition)
	if previous != nil && previous.Reason == current.Reason && previous.Message == current.Message {
		return
	}

	reason := cmp.Or(rule.event, current.Reason)
	e.Events.Eventf(updated, nil, corev1.EventTypeWarning, reason, "Reconcile", "%s", eventText(current.Message))
}

// sendNewWarnings sends one event that names the warnings which a condition has gained.
func (e *Engine) sendNewWarnings(inst Instance, updated plan.Object, warnings condition.Warnings, reason string) {
	previous := apimeta.FindStatusCondition(inst.OldStatus.Conditions, warnings.Type)
	current := apimeta.FindStatusCondition(updated.GetReleaseStatus().Conditions, warnings.Type)

	if text := warnings.DescribeNew(previous, current); text != "" {
		e.Events.Eventf(updated, nil, corev1.EventTypeWarning, reason, "Reconcile", "%s", eventText(text))
	}
}

// sendRestartEvent sends an event if the RestartRequired condition is new or has a new reason. The event
// is a warning unless the pods are already being replaced.
func (e *Engine) sendRestartEvent(inst Instance, updated plan.Object) {
	current := apimeta.FindStatusCondition(updated.GetReleaseStatus().Conditions, v2alpha1.ConditionRestartRequired)
	if current == nil {
		return
	}

	previous := apimeta.FindStatusCondition(inst.OldStatus.Conditions, v2alpha1.ConditionRestartRequired)
	if previous != nil && previous.Reason == current.Reason {
		return
	}

	eventType := corev1.EventTypeWarning
	if current.Reason == v2alpha1.ReasonRestarting {
		eventType = corev1.EventTypeNormal
	}
	e.Events.Eventf(updated, nil, eventType, current.Reason, "Reconcile", "%s", current.Message)
}
