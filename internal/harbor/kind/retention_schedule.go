package kind

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// The operator cannot veto a single run of a retention policy. To prevent a run that exceeds spec.maxDeletions,
// or that cannot be checked, it removes the policy's schedule in Harbor. This file removes the schedule,
// reports the removal in the status, and computes the times of runs.

// removeSchedule removes the schedule of the policy in Harbor, and queues an event with the reason.
func removeSchedule(ctx context.Context, scope *retentionScope, id, reason string) outcome.Outcome {
	if result := scope.References.Verify(ctx); result.Stops() {
		return result
	}

	action := dropSchedule
	if keepsHarborSchedule(scope.Object) {
		action = pauseSchedule
	}
	if err := restoreRetention(ctx, scope.Harbor.Client, id, action); err != nil {
		return connection.Outcome(err)
	}

	status := &scope.Object.Status
	if action == pauseSchedule {
		status.AdoptedSchedule = &v1alpha1.AdoptedSchedule{Cron: status.Schedule, Removed: true}
	}
	scope.Tell(v1alpha1.EventUpdated, "removed the schedule %q from the object with id %s: %s",
		status.Schedule, id, reason)
	status.Schedule = ""
	return outcome.Continue{}
}

// clearScheduleStatus notes in the status that Harbor has no schedule, and drops the forecast of the scheduled run.
// It keeps status.earlierRules, because forecasts compare with those rules until a run has happened.
func clearScheduleStatus(scope *retentionScope) {
	status := &scope.Object.Status
	status.Schedule = ""
	if status.Forecast != nil && status.Forecast.Schedule != "" {
		clearForecast(status)
	}

	updateForecastConditions(scope)
}

// limitUncheckedCondition returns the LimitUnchecked condition, or nil.
// While a resource has this condition, a missing schedule is taken to have been removed by the operator.
func limitUncheckedCondition(policy *v1alpha1.RetentionPolicy) *metav1.Condition {
	return findCondition(policy, v1alpha1.ConditionLimitUnchecked)
}

// isScheduleAwaitingScan reports whether the schedule was removed after a failed check.
// Only a successful scan of the project restores such a schedule.
func isScheduleAwaitingScan(policy *v1alpha1.RetentionPolicy, live retentionBody) bool {
	return limitUncheckedCondition(policy) != nil && hasDeletionLimit(policy) && !live.hasSchedule()
}

// confirmScheduleRemoved is called for a policy that turns out to have no schedule.
// It corrects a LimitUnchecked condition which still says that the removal failed.
func confirmScheduleRemoved(scope *retentionScope) {
	unchecked := limitUncheckedCondition(scope.Object)
	if unchecked != nil && unchecked.Reason != v1alpha1.ReasonScheduleRemoved {
		reportScheduleRemoved(scope, "Harbor could not be reached before the run")
	}
}

func reportScheduleRemoved(scope *retentionScope, cause string) {
	setLimitUnchecked(scope, v1alpha1.ReasonScheduleRemoved, scheduleRemovedMessage(cause))
}

func scheduleRemovedMessage(cause string) string {
	return "the schedule is removed until the next run can be checked against spec.maxDeletions: " + cause
}

func reportScheduleNotRemoved(scope *retentionScope, err error) {
	message := fmt.Sprintf("the next run cannot be checked against spec.maxDeletions, "+
		"and its schedule could not be removed: %s; remove the schedule in Harbor", err)
	setLimitUnchecked(scope, v1alpha1.ReasonScheduleNotRemoved, message)
}

// setLimitUnchecked sets the LimitUnchecked condition, and sends a warning event if the reason is new.
func setLimitUnchecked(scope *retentionScope, reason, message string) {
	previous := limitUncheckedCondition(scope.Object)
	if previous == nil || previous.Reason != reason {
		scope.Warn(v1alpha1.ConditionLimitUnchecked, message)
	}
	scope.Flag(v1alpha1.ConditionLimitUnchecked, reason, message)
}

// hasSchedule reports whether Harbor runs the policy on its own.
func (b retentionBody) hasSchedule() bool { return b.Trigger.cron() != "" }

// possibleSchedules returns the cron expressions that Harbor may have according to the status:
// the confirmed schedule, and the schedule of a write that is not confirmed yet.
func possibleSchedules(policy *v1alpha1.RetentionPolicy) []string {
	if policy.Status.Pending == nil {
		return []string{policy.Status.Schedule}
	}
	return []string{policy.Status.Schedule, policy.Status.Pending.Schedule}
}

// firstRunAfter returns the earliest run of any cron expression after start, or the zero time if none ever runs.
func firstRunAfter(start time.Time, crons ...string) time.Time {
	var first time.Time
	for _, cron := range crons {
		run, ok := rules.NextRun(cron, start)
		if !ok {
			continue
		}
		if first.IsZero() || run.Before(first) {
			first = run
		}
	}
	return first
}

// recentOrNextRun returns a run that was due within guardAfterRun and may still be stopped, or else the next run.
func recentOrNextRun(now time.Time, crons ...string) time.Time {
	return firstRunAfter(now.Add(-guardAfterRun), crons...)
}

// nextRetry returns when to try to reach Harbor again, or the zero time if there is no run.
// The pause is a fraction of the time until the run, so attempts become more frequent as the run approaches.
func nextRetry(now, run time.Time) time.Time {
	const attemptsBeforeRun = 8
	if run.IsZero() {
		return time.Time{}
	}

	pause := max(run.Sub(now)/attemptsBeforeRun, time.Second)
	return now.Add(min(pause, reconciler.Interval))
}
