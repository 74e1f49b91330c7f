package release

import (
	"cmp"
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// refusedInterval is when a refused resource is reconciled again although nothing it depends on was
// seen to change: an API may have been installed.
const refusedInterval = 20 * reconciler.Interval

// WriteStatus writes the status of after, sends the events that every kind has, and says when to
// reconcile again. Written is false if the write failed, as when the reconcile began from an old
// read.
func (e *Engine) WriteStatus(
	ctx context.Context,
	inst Instance,
	evidence Evidence,
	after plan.Object,
) (written bool, result ctrl.Result, err error) {
	o := withoutSecrets(evidence.Result.Outcome, evidence.Secrets())
	written, result, err = reconciler.Report(
		ctx,
		e.Client,
		evidence.Result.Checkpoint.Base(inst),
		after,
		o,
		inst.pauseAfter(o),
	)
	if written {
		conditions := after.GetReleaseStatus().Conditions
		e.sendEvents(inst, after, evidence.Result.Check)
		e.sendRotationEvent(inst, after, conditions)
		reconciler.WarnOnce(e.Events, after, inst.OldStatus.Conditions, conditions,
			v2alpha1.ConditionReferencesResolved, v2alpha1.ReasonReferenceNotFound, v2alpha1.ReasonReferenceNotFound)
	} else {
		// The apply is on no record, and a reconcile with nothing to do would leave it so.
		e.Memory.ForceFullPass(inst.UID())
	}
	if err != nil {
		return written, result, fmt.Errorf("reconcile %s: %w", inst.Owner.Release, err)
	}

	return written, result, nil
}

// pauseAfter is when a refused resource is reconciled again. No watch tells that the HelmRelease in
// the way was suspended.
func (inst Instance) pauseAfter(o outcome.Outcome) time.Duration {
	refused, ok := o.(outcome.Refuse)
	if ok && refused.Reason == v2alpha1.ReasonHelmReleaseExists && inst.Owner.AdoptHelm {
		return reconciler.Interval
	}
	return refusedInterval
}

// sendEvents sends the events that every kind has, each when its condition begins or says something new.
func (e *Engine) sendEvents(inst Instance, after plan.Object, check *Check) {
	for _, c := range []struct{ condition, reason, event string }{
		{v2alpha1.ConditionInitialized, v2alpha1.ReasonApplyFailed, v2alpha1.EventApplyFailed},
		{v2alpha1.ConditionAvailable, v2alpha1.ReasonApplyFailed, v2alpha1.EventApplyFailed},
		{v2alpha1.ConditionReady, v2alpha1.ReasonJobFailed, v2alpha1.EventJobFailed},
		{v2alpha1.ConditionReady, v2alpha1.ReasonPruneIncomplete, ""},
		{v2alpha1.ConditionReady, v2alpha1.ReasonClaimTerminating, ""},
		{v2alpha1.ConditionReady, v2alpha1.ReasonClaimLost, ""},
		{v2alpha1.ConditionInitialized, v2alpha1.ReasonHooksBlocked, ""},
		{v2alpha1.ConditionInitialized, v2alpha1.ReasonHelmReleaseExists, v2alpha1.ReasonHelmReleaseExists},
		{v2alpha1.ConditionAdopted, v2alpha1.ReasonHelmRecordRemains, v2alpha1.ReasonHelmRecordRemains},
		{v2alpha1.ConditionConfigWarning, "", v2alpha1.EventConfigWarning},
		{v2alpha1.ConditionChangeWarning, "", ""},
	} {
		was := apimeta.FindStatusCondition(inst.OldStatus.Conditions, c.condition)
		is := apimeta.FindStatusCondition(after.GetReleaseStatus().Conditions, c.condition)
		if is == nil || (c.reason != "" && is.Reason != c.reason) ||
			(was != nil && was.Reason == is.Reason && was.Message == is.Message) {
			continue
		}
		e.Events.Eventf(
			after,
			nil,
			corev1.EventTypeWarning,
			cmp.Or(c.event, is.Reason),
			"Reconcile",
			"%s",
			eventText(is.Message),
		)
	}

	if check != nil && check.skipped != "" &&
		inst.OldStatus.SkippedObjectsDigest != after.GetReleaseStatus().SkippedObjectsDigest {
		e.Events.Eventf(
			after,
			nil,
			corev1.EventTypeNormal,
			v2alpha1.EventObjectsSkipped,
			"Reconcile",
			"%s",
			eventText(check.skipped),
		)
	}
}

// sendRotationEvent tells once of each reason of the condition.
func (e *Engine) sendRotationEvent(inst Instance, after client.Object, conditions []metav1.Condition) {
	was := apimeta.FindStatusCondition(inst.OldStatus.Conditions, v2alpha1.ConditionRestartRequired)
	is := apimeta.FindStatusCondition(conditions, v2alpha1.ConditionRestartRequired)
	if is == nil || (was != nil && was.Reason == is.Reason) {
		return
	}
	eventType := corev1.EventTypeWarning
	if is.Reason == v2alpha1.ReasonRestarting {
		eventType = corev1.EventTypeNormal
	}
	e.Events.Eventf(after, nil, eventType, is.Reason, "Reconcile", "%s", is.Message)
}

// withoutSecrets removes secrets from the message of an outcome.
func withoutSecrets(o outcome.Outcome, secrets values.Redactor) outcome.Outcome {
	switch o := o.(type) {
	case outcome.Wait:
		o.Message = secrets.Clean(o.Message)
		return o
	case outcome.Refuse:
		o.Message = secrets.Clean(o.Message)
		return o
	case outcome.Fail:
		o.Err = &redactedError{text: secrets.Clean(o.Err.Error()), cause: o.Err}
		return o
	}
	return o
}

// redactedError is an error whose text holds no secret.
type redactedError struct {
	text  string
	cause error
}

// Error returns the text.
func (e *redactedError) Error() string { return e.text }

// Unwrap returns the cause.
func (e *redactedError) Unwrap() error { return e.cause }
