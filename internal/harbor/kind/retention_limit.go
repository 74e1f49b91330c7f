package kind

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

const (
	// guardLead is how long before a run a failed check removes the schedule. Before that, a later
	// check can still vouch for the run.
	guardLead = 15 * time.Minute
	// guardLag is how long after its time a run is still looked for, in order to stop it.
	guardLag = time.Minute
	// removalTime is kept free before a run to remove the schedule.
	removalTime = 10 * time.Second
)

// deletionLimit enforces spec.maxDeletions whatever becomes of a reconcile: a schedule stays in
// Harbor only for a run that was checked.
type deletionLimit struct{}

// armedSchedules returns the schedules that Harbor may have according to the status.
func armedSchedules(o *v1alpha1.RetentionPolicy) []string {
	if o.Status.Pending == nil {
		return []string{o.Status.Schedule}
	}
	return []string{o.Status.Schedule, o.Status.Pending.Schedule}
}

// firstRun returns the first run of any of the schedules after a time, or the zero time.
func firstRun(after time.Time, schedules ...string) time.Time {
	var first time.Time
	for _, schedule := range schedules {
		if run, ok := rules.NextRun(schedule, after); ok && (first.IsZero() || run.Before(first)) {
			first = run
		}
	}
	return first
}

// TimeLeft bounds a reconcile until a reading shortly before the next run has vouched for that run.
func (deletionLimit) TimeLeft(o *v1alpha1.RetentionPolicy, now time.Time) time.Duration {
	run := firstRun(now, armedSchedules(o)...)
	if !limited(o) || run.IsZero() {
		return 0
	}
	if f := o.Status.Forecast; f != nil && !exceeds(f, o) && !f.Time.Add(readTime(f)).Before(run.Add(-readingLead(f))) {
		return 0
	}
	left := run.Sub(now)
	return max(left-removalTime, left/2)
}

// Enforce checks the next run if the reconcile did not get that far, and removes the schedule
// before a run that cannot be checked.
func (l deletionLimit) Enforce(
	ctx context.Context, s *retentionScope, o outcome.Outcome, connect func(context.Context) outcome.Outcome,
) (outcome.Outcome, time.Time) {
	policy := s.Object
	if !limited(policy) {
		if !o.Stops() || cronOf(policy) == "" {
			s.Flag(v1alpha1.ConditionLimitUnchecked, "", "")
		}
		return o, removeUnwanted(ctx, s, o, connect)
	}

	reason := condition.Rule{}.From(o).Reason
	if !isRecorded(policy) || reason == v1alpha1.ReasonOwnedByAnother {
		return o, time.Time{}
	}

	var failed error
	if o.Stops() && reason != v1alpha1.ReasonRetentionHeld { // A blocked change has had this check.
		failed = l.checkRecorded(ctx, s, connect)
	}

	switch cause := uncheckedCause(s, failed); {
	case errors.Is(failed, errPolicyGone):
		return o, time.Time{}
	case cause != "":
		return failClosed(ctx, s, o, connect, cause)
	case policy.Status.Schedule == "" && failed != nil:
		return o, retryTime(
			s.Now(),
			firstRun(s.Now().Add(-guardLag), cronOf(policy)),
		) // A run may still have to be stopped.
	case policy.Status.Schedule == "":
		return o, time.Time{}
	}

	s.Flag(v1alpha1.ConditionLimitUnchecked, "", "")
	return o, cmp.Or(policy.Status.NextForecast, &metav1.Time{}).Time
}

// isRecorded reports whether the status names a policy that Harbor may have.
func isRecorded(o *v1alpha1.RetentionPolicy) bool {
	return o.Status.Ownership != nil && o.Status.Ownership.Project != "" &&
		(o.GetRemoteID() != "" || o.Status.CreationStarted)
}

// checkRecorded compares the policy that the status records with the limit. It needs neither the
// Project nor valid rules in the spec.
func (l deletionLimit) checkRecorded(
	ctx context.Context,
	s *retentionScope,
	connect func(context.Context) outcome.Outcome,
) error {
	ctx, cancel := lifecycle.WithTimeLeft(ctx, l.TimeLeft(s.Object, s.Now()))
	defer cancel()
	id, stored, err := findRecordedPolicy(ctx, s, connect)
	if err != nil {
		return err
	}
	if stored.Trigger.cron() != "" {
		exceeded, o := watchSchedule(ctx, s, id, &stored)
		if exceeded != nil {
			s.Warn(v1alpha1.ReasonRetentionHeld, "the schedule is removed: "+limitMessage(exceeded, s.Object))
		}
		return errorOf(o)
	}

	confirmRemoval(s)
	noteNoSchedule(s)
	if run := firstRun(s.Now().Add(-guardLag), cronOf(s.Object)); run.IsZero() || run.After(s.Now()) {
		return nil
	}

	return errorOf(stopExcessiveRuns(ctx, s, id, stored, nil))
}

// uncheckedCause says why nothing vouches for the next run of the schedule in Harbor. It is empty
// if a forecast does, or if there is no schedule. Failed is the error of this reconcile's attempt
// to check.
func uncheckedCause(s *retentionScope, failed error) string {
	status := &s.Object.Status
	if firstRun(s.Now().Add(-guardLag), armedSchedules(s.Object)...).IsZero() {
		return ""
	}

	unread := apimeta.FindStatusCondition(status.Conditions, v1alpha1.ConditionArtifactsUnchecked)
	if unread != nil && failed == nil && status.Schedule != "" {
		return unread.Message
	}

	f := status.Forecast
	current := f != nil && !exceeds(f, s.Object) && status.Pending == nil && status.NextForecast != nil &&
		s.Now().Before(status.NextForecast.Time) &&
		!apimeta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionArtifactsUnchecked)
	if failed == nil || current {
		return ""
	}

	return failed.Error()
}

// failClosed removes the schedule if a run is near, or else has the project read again when it is.
func failClosed(
	ctx context.Context,
	s *retentionScope,
	o outcome.Outcome,
	connect func(context.Context) outcome.Outcome,
	cause string,
) (outcome.Outcome, time.Time) {
	status := &s.Object.Status
	run := firstRun(s.Now().Add(-guardLag), armedSchedules(s.Object)...)
	if near := run.Add(-guardLead); s.Now().Before(near) && limitUnchecked(s.Object) == nil {
		if status.NextForecast != nil && status.NextForecast.After(near) {
			status.NextForecast = &metav1.Time{Time: near}
		}
		return o, near
	}

	latest := s.Now().Add(heldRecheck)
	if err := removeUnchecked(ctx, s, connect, cause); err != nil {
		latest = retryTime(s.Now(), run)
		if status.Schedule != "" {
			flagLimitUnchecked(s, v1alpha1.ReasonScheduleNotRemoved, fmt.Sprintf(
				"the next run cannot be checked against spec.maxDeletions, and its schedule could not be removed: %s; remove the schedule in Harbor",
				err,
			))
		}
	}
	if unchecked := limitUnchecked(s.Object); unchecked != nil && !o.Stops() && !s.Object.Spec.DryRun {
		o = outcome.Wait{Reason: v1alpha1.ReasonRetentionHeld, Message: unchecked.Message, After: reconciler.Interval}
	}

	return o, latest
}

// removeUnchecked removes the schedule, and stops a run that has begun.
func removeUnchecked(
	ctx context.Context,
	s *retentionScope,
	connect func(context.Context) outcome.Outcome,
	cause string,
) error {
	ctx, cancel := lifecycle.WithTimeLeft(ctx, deletionLimit{}.TimeLeft(s.Object, s.Now()))
	defer cancel()
	id, stored, err := findRecordedPolicy(ctx, s, connect)
	if err != nil {
		return err
	}

	s.Object.Status.Schedule = stored.Trigger.cron()
	if s.Object.Status.Schedule != "" {
		if o := disarm(ctx, s, id, "the next run cannot be checked against spec.maxDeletions"); o.Stops() {
			return errorOf(o)
		}
		flagScheduleRemoved(s, cause)
	}

	s.Object.Status.Pending = nil
	noteNoSchedule(s)
	return errorOf(stopUncheckedRuns(ctx, s, id))
}

// removeUnwanted applies the removal of spec.trigger if the reconcile did not get that far: the
// schedule would go on running, and no longer be checked against the limit. It returns when to try
// again, zero for no need.
func removeUnwanted(
	ctx context.Context,
	s *retentionScope,
	o outcome.Outcome,
	connect func(context.Context) outcome.Outcome,
) time.Time {
	policy := s.Object
	run := firstRun(s.Now(), armedSchedules(policy)...)
	if !o.Stops() || policy.Spec.MaxDeletions == nil || run.IsZero() || !isRecorded(policy) ||
		policy.Status.PreviewOnly ||
		(condition.Rule{}).From(o).Reason == v1alpha1.ReasonOwnedByAnother {
		return time.Time{}
	}

	own := policy.Status.Ownership
	if own.Origin == v1alpha1.OriginAdopted && !lifecycle.Fields(own.Fields).Has("trigger") {
		return time.Time{} // The schedule was never the resource's.
	}

	id, stored, err := findRecordedPolicy(ctx, s, connect)
	if err == nil && stored.Trigger.cron() != "" {
		err = errorOf(disarm(ctx, s, id, "the spec has no trigger"))
	}

	switch {
	case errors.Is(err, errPolicyGone):
	case err != nil:
		return retryTime(s.Now(), run)
	default:
		policy.Status.Pending = nil
		noteNoSchedule(s)
	}

	return time.Time{}
}

// noteNoSchedule records that Harbor has no schedule. The earlier rules stay: the run that would
// end the comparison with them has not happened.
func noteNoSchedule(s *retentionScope) {
	status := &s.Object.Status
	status.Schedule = ""
	if status.Forecast != nil && status.Forecast.Schedule != "" {
		status.Forecast = nil
		status.NextForecast = nil
	}
	flagForecast(s)
}

// retryTime is when to try again to reach Harbor: the nearer a run is, the sooner.
func retryTime(now, run time.Time) time.Time {
	if run.IsZero() {
		return run
	}
	return now.Add(min(max(run.Sub(now)/8, time.Second), reconciler.Interval))
}

// limitUnchecked returns the condition LimitUnchecked, or nil. While a resource has it, a missing
// schedule is one that the operator removed.
func limitUnchecked(o *v1alpha1.RetentionPolicy) *metav1.Condition {
	return apimeta.FindStatusCondition(o.Status.Conditions, v1alpha1.ConditionLimitUnchecked)
}

// awaitsReading reports whether only a successful reading restores the schedule of a policy.
func awaitsReading(o *v1alpha1.RetentionPolicy, live retentionBody) bool {
	return limitUnchecked(o) != nil && limited(o) && live.Trigger.cron() == ""
}

func scheduleRemovedMessage(cause string) string {
	return "the schedule is removed until the next run can be checked against spec.maxDeletions: " + cause
}

func flagScheduleRemoved(s *retentionScope, cause string) {
	flagLimitUnchecked(s, v1alpha1.ReasonScheduleRemoved, scheduleRemovedMessage(cause))
}

// confirmRemoval corrects the condition LimitUnchecked of a policy that turns out to have no schedule.
func confirmRemoval(s *retentionScope) {
	if unchecked := limitUnchecked(s.Object); unchecked != nil && unchecked.Reason != v1alpha1.ReasonScheduleRemoved {
		flagScheduleRemoved(s, "Harbor could not be reached before the run")
	}
}

func flagLimitUnchecked(s *retentionScope, reason, message string) {
	if was := limitUnchecked(s.Object); was == nil || was.Reason != reason {
		s.Warn(v1alpha1.ConditionLimitUnchecked, message)
	}
	s.Flag(v1alpha1.ConditionLimitUnchecked, reason, message)
}

func errorOf(o outcome.Outcome) error {
	if !o.Stops() {
		return nil
	}
	return errors.New(condition.Rule{}.From(o).Message)
}
