package release

import (
	"context"
	"fmt"
	"strings"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// refusedInterval is when a refused resource is reconciled again although nothing it depends on was seen to change: an API
// may have been installed.
const refusedInterval = 20 * reconciler.Interval

// Report is what a kind says of its release in the conditions.
type Report struct {
	// Ready, Initialized and Available are the messages of these conditions when they are True.
	Ready, Initialized, Available string
	// Blocked is what Ready reports in place of a pass that got through; nil for nothing.
	Blocked outcome.Outcome
	// UnknownUntilChecked makes Available Unknown, instead of leaving it as it was or False, in a pass that ends before the
	// workloads are checked, by a wait or by a failure.
	UnknownUntilChecked bool
	// Conditions are those of the kind's own.
	Conditions []metav1.Condition
}

// Report writes the status of a resource, once, and says when to reconcile it again. After is the resource with what the kind
// itself reports. Reported is false when the pass is made again at once, since it began from an old read.
func (e *Engine) Report(ctx context.Context, p *Pass, after plan.Object, o outcome.Outcome, r Report) (reported bool, result ctrl.Result, err error) {
	if p.awaits != nil {
		if fail, failed := o.(outcome.Fail); failed {
			logf.FromContext(ctx).Error(fail.Err, "cannot correct drift on the release while a dependency is not available")
		}
		o, p.Step = *p.awaits, Planning
	}
	if err := e.recordCompletedJobs(ctx, p); err != nil {
		logf.FromContext(ctx).Error(err, "a Job that has succeeded is not on record until the next reconcile")
	}
	available := o
	_, fails := o.(outcome.Fail)
	endedEarly := p.Step < Applying && (p.Step != Upgrading || !fails)
	if endedEarly || p.Ran() && onlyJobsFailed(o) {
		available = nil
		// The phase goes by it, also where Available says nothing of it.
		if p.Ran() {
			available = e.checkRunning(ctx, p)
		}
		if p.unrepaired != nil {
			available = p.unrepaired
		}
		if r.UnknownUntilChecked && !p.Suspended {
			available = nil
		}
	}
	status := p.status(o, available, r)
	status.Conditions = e.withAdoption(ctx, p, status.Conditions)
	status.Conditions = e.withRotation(ctx, p, o, status.Conditions)
	*after.GetReleaseStatus() = status
	reported, result, err = reconciler.Report(ctx, e.Client, p.Object, after, p.withoutSecrets(o), p.pauseAfter(o))
	if reported {
		e.sendEvents(p, after)
		e.sendRotationEvent(p, after, status.Conditions)
	} else {
		// What this pass applied is on no record: a next pass with nothing to do would leave it so.
		e.Memory.ForceFullPass(p.Object.GetUID())
	}
	if reported {
		reconciler.WarnOnce(e.Events, after, p.OldStatus.Conditions, after.GetReleaseStatus().Conditions,
			v2alpha1.ConditionReferencesResolved, v2alpha1.ReasonReferenceNotFound, v2alpha1.ReasonReferenceNotFound)
	}
	if err != nil {
		return reported, result, fmt.Errorf("reconcile %s: %w", p.Owner.Release, err)
	}
	return reported, result, nil
}

// pauseAfter is when a refused resource is reconciled again. No watch tells that the HelmRelease in the way was suspended.
func (p *Pass) pauseAfter(o outcome.Outcome) time.Duration {
	if refused, ok := o.(outcome.Refuse); ok && refused.Reason == v2alpha1.ReasonHelmReleaseExists && p.Owner.AdoptHelm {
		return reconciler.Interval
	}
	return refusedInterval
}

// status computes the status every chart-backed kind has, from how the pass ended and whether the workloads are available,
// nil where that was not checked.
func (p *Pass) status(o, available outcome.Outcome, r Report) v2alpha1.ReleaseStatus {
	at := condition.Pass{Generation: p.Object.GetGeneration(), Now: p.Now}
	next, initialized, ready := p.NewStatus, p.initialized(o), p.ready(o, r.Blocked)
	var set []metav1.Condition
	if initialized != nil {
		set = append(set, condition.Rule{
			Type: v2alpha1.ConditionInitialized, Done: v2alpha1.ReasonChartRendered, Waiting: metav1.ConditionFalse, DoneMessage: r.Initialized,
		}.From(p.withoutSecrets(initialized)))
	}
	if decision.HooksAgain(initialized) {
		next.HooksGeneration = 0
	}
	if c, checked := r.available(p.withoutSecrets(o), p.withoutSecrets(available)); checked {
		set = append(set, c)
	}
	if p.references != nil {
		set = append(set, *p.references)
	}
	if len(p.excluded) > 0 {
		r.Ready += "; not applied: " + condition.Join(p.excluded)
	}
	if len(p.leftovers.unlisted) > 0 {
		r.Ready += "; not pruned, because they cannot be listed: objects of " + strings.Join(p.leftovers.unlisted, ", ")
	}
	next.Conditions = condition.Merge(p.OldStatus.Conditions, at, append(set, r.Conditions...)...)
	next.Conditions = p.warnings.conditions(next.Conditions, at)
	summary := condition.Summary{
		Outcome: p.withoutSecrets(ready), Done: v2alpha1.ReasonReconcileSucceeded, DoneMessage: r.Ready,
		Of: []string{v2alpha1.ConditionInitialized, v2alpha1.ConditionAvailable},
	}
	if p.Suspended && !failed(o) && p.settled(next.Conditions) {
		summary.Outcome, summary.Done, summary.DoneMessage = outcome.Continue{}, v2alpha1.ReasonSuspended, condition.SuspendedMessage
	}
	next.Conditions = condition.Summarise(next.Conditions, at, summary)
	next.Conditions = condition.WithSuspension(next.Conditions, at, p.Suspended)
	next.ObservedGeneration = condition.ObservedGeneration(p.OldStatus.ObservedGeneration, at, ready)
	next.Phase = p.phase(ready, initialized, available)
	return next
}

// ready is the outcome that the condition Ready reports. It continues only if the reconcile has applied the release and seen its
// workloads rolled out with pods, no Job is stuck, no object is left to another controller, and no object remains to be pruned.
func (p *Pass) ready(o, blocked outcome.Outcome) outcome.Outcome {
	switch {
	case o.Stops():
		return o
	case blocked != nil:
		return blocked
	case p.rollout.Jobs != nil && p.rollout.Jobs.Stops():
		return p.rollout.Jobs
	case len(p.rollout.stopped) > 0:
		return outcome.Refuse{Reason: v2alpha1.ReasonScaledToZero, Message: p.rollout.describeStopped()}
	case len(p.rollout.contested) > 0:
		return outcome.Refuse{Reason: v2alpha1.ReasonDriftContested, Message: DescribeContested(p.rollout.contested[0])}
	case len(p.leftovers.undeleted) > 0:
		return outcome.Wait{Reason: v2alpha1.ReasonPruneIncomplete, Message: condition.Join(p.leftovers.undeleted), After: reconciler.Interval}
	}
	return outcome.Continue{}
}

// settled reports whether the release runs as it was last applied: no upgrade stands half done, and nothing has failed.
func (p *Pass) settled(conditions []metav1.Condition) bool {
	upgrading := p.OldStatus.LastAttemptedVersion != "" && p.OldStatus.LastAttemptedVersion != p.OldStatus.Version
	return p.Ran() && !upgrading && (p.rollout.Jobs == nil || !p.rollout.Jobs.Stops()) &&
		apimeta.IsStatusConditionTrue(conditions, v2alpha1.ConditionInitialized) && apimeta.IsStatusConditionTrue(conditions, v2alpha1.ConditionAvailable)
}

// available is the condition Available; false leaves it as it was.
func (r Report) available(o, available outcome.Outcome) (metav1.Condition, bool) {
	rule := condition.Rule{Type: v2alpha1.ConditionAvailable, Done: v2alpha1.ReasonWorkloadsReady, Waiting: metav1.ConditionFalse, DoneMessage: r.Available}
	if r.UnknownUntilChecked {
		rule.Failing = metav1.ConditionUnknown
	}
	if available != nil {
		return rule.From(available), true
	}
	if !r.UnknownUntilChecked {
		return metav1.Condition{}, false
	}
	c := rule.From(o)
	c.Status = metav1.ConditionUnknown
	return c, true
}

// phase is the one-word summary. A release whose next version is refused keeps running, and so does one that waits, except
// for what it builds on. One that does not serve is not called running. Failed means that a person has to look.
func (p *Pass) phase(ready, initialized, available outcome.Outcome) v2alpha1.Phase {
	if _, refused := ready.(outcome.Refuse); failed(initialized) || failed(available) || refused && p.Step == Upgrading {
		return v2alpha1.PhaseFailed
	}
	if wait, ok := initialized.(outcome.Wait); ok && (wait.Reason == v2alpha1.ReasonHooksFailed || wait.Reason == v2alpha1.ReasonChartPullFailed) {
		return v2alpha1.PhaseFailed
	} else if ok && preparing(wait.Reason) {
		return v2alpha1.PhasePreparing
	}
	if failed(ready) && initialized == nil && p.OldStatus.Phase != "" {
		return p.OldStatus.Phase // The pass ended before it checked the spec.
	}
	if p.NewStatus.Version != "" && !p.rollout.Down {
		return v2alpha1.PhaseRunning
	}
	return v2alpha1.PhasePreparing
}

// failed reports whether an outcome needs a person to look.
func failed(o outcome.Outcome) bool {
	switch o.(type) {
	case outcome.Refuse, outcome.Fail:
		return true
	}
	return false
}

// preparing reports whether a wait is for what a release builds on: its Secrets or its dependencies.
func preparing(reason outcome.Reason) bool {
	switch string(reason) {
	case v2alpha1.ReasonWaitingForSecrets,
		v2alpha1.ReasonGitLabNotFound, v2alpha1.ReasonGitLabNotReady, v2alpha1.ReasonGitLabVersionPending, v2alpha1.ReasonGitLabClickHouseNotConfigured,
		v2alpha1.ReasonSiphonNotFound, v2alpha1.ReasonSiphonDeleting, v2alpha1.ReasonSiphonNotReady, v2alpha1.ReasonSiphonStreamPending:
		return true
	}
	return false
}

// withoutSecrets removes secrets from the message of an outcome.
func (p *Pass) withoutSecrets(o outcome.Outcome) outcome.Outcome {
	switch o := o.(type) {
	case outcome.Wait:
		o.Message = p.Secrets.Clean(o.Message)
		return o
	case outcome.Refuse:
		o.Message = p.Secrets.Clean(o.Message)
		return o
	case outcome.Fail:
		o.Err = &redactedError{text: p.Secrets.Clean(o.Err.Error()), cause: o.Err}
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
