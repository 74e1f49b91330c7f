package kind

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// publishRetention is the last step in the reconcile of a RetentionPolicy. It keeps status.forecast, the artifacts
// that the next run deletes, up to date. It also enforces spec.maxDeletions and handles spec.dryRun.
// The returned duration is the time until the forecast has to be renewed.
func publishRetention(
	ctx context.Context, scope *retentionScope, id string, want retentionBody,
) (lifecycle.Again, outcome.Outcome) {
	stored := policyAfterUpdate(scope, want)
	trackAdoptedSchedule(scope.Object, stored)
	inheritWrittenPolicy(scope, want)
	reportStoppedSchedule(scope, stored)
	confirmPendingChange(scope, stored)

	excessive, result := checkNextRun(ctx, scope, id, &stored)
	if result.Stops() {
		return 0, result
	}

	if excessive != nil && !want.dryRun {
		scope.Object.Status.Held = newHold(excessive)
		scope.RetryAfter(scanPause(excessive.Total, heldRecheckInterval))
		return 0, outcome.Refuse{Reason: v1alpha1.ReasonRetentionHeld, Message: limitMessage(excessive, scope.Object)}
	}

	requeueAfter := timeUntilRenewal(scope)
	return requeueAfter, publishDryRun(ctx, scope, id, stored, want)
}

// policyAfterUpdate returns the policy that Harbor will really run. It differs from the desired policy during
// a dry run, and if Harbor did not store a change.
func policyAfterUpdate(scope *retentionScope, want retentionBody) retentionBody {
	stored := want
	if want.dryRun {
		stored = storedPolicy(scope.Live, want)
	}

	if scope.StoredInstead != nil {
		stored.Rules = scope.StoredInstead.Rules
		stored.Trigger = scope.StoredInstead.Trigger
	}

	return stored
}

// storedPolicy returns the policy in Harbor after a reconcile that writes no rules.
// That is the live policy, without its schedule if the trigger was removed from the spec.
func storedPolicy(live, want retentionBody) retentionBody {
	stored := live
	stored.project = want.project
	stored.projectName = want.projectName
	if disarms(live, want) {
		stored.Trigger.Settings.Cron = new("")
	}
	return stored
}

// confirmPendingChange clears status.pending after a write, and reuses the forecast of that change if possible.
func confirmPendingChange(scope *retentionScope, stored retentionBody) {
	status := &scope.Object.Status
	if status.Pending == nil {
		return
	}

	forecast := status.Pending.Forecast
	status.Pending = nil
	clearForecast(status)

	// The forecast compared the change only with the rules that it replaced. More earlier rules need a new scan.
	if isForecastOf(forecast, scope.Object, stored) && len(status.EarlierRules) == 1 {
		setForecast(scope, forecast)
	}
}

// checkNextRun updates the schedule and the forecast in the status from the policy that Harbor has stored.
//
// If the next run exceeds spec.maxDeletions, it removes the schedule from Harbor and from stored, and stops
// an excessive run in progress. Only in that case does it return the forecast.
func checkNextRun(
	ctx context.Context, scope *retentionScope, id string, stored *retentionBody,
) (excessive *v1alpha1.RetentionForecast, result outcome.Outcome) {
	status := &scope.Object.Status
	status.Schedule = stored.Trigger.cron()
	renewForecast(ctx, scope, *stored)
	updateForecastConditions(scope)

	forecast := status.Forecast
	if forecast == nil || !exceedsLimit(forecast, scope.Object) {
		return nil, outcome.Continue{}
	}

	if result := removeSchedule(ctx, scope, id, limitMessage(forecast, scope.Object)); result.Stops() {
		return nil, result
	}
	stored.Trigger.Settings.Cron = new("")

	// The run will not happen, so the warnings about it no longer apply.
	clearForecast(status)
	status.EarlierRules = nil
	updateForecastConditions(scope)
	clearCondition(scope, v1alpha1.ConditionLimitUnchecked)

	return forecast, stopExcessiveRuns(ctx, scope, id, *stored, forecast)
}

// renewForecast scans the project if a new forecast is due. A failed scan is reported in a condition.
func renewForecast(ctx context.Context, scope *retentionScope, stored retentionBody) {
	status := &scope.Object.Status
	now := scope.Now()

	// A policy without a schedule needs a forecast only after a change of its rules.
	if !stored.hasSchedule() && len(status.EarlierRules) == 0 {
		clearForecast(status)
		clearCondition(scope, v1alpha1.ConditionArtifactsUnchecked)
		return
	}
	if !isForecastDue(scope.Object, stored, now) {
		return
	}

	expireForecastAfterRun(status, now)
	forecast, err := forecastRun(ctx, scope.Harbor.Client, stored, now, decodeEarlierRules(status)...)
	if err != nil {
		// An old forecast is still useful, but only if it is about the same policy.
		if !isForecastOf(status.Forecast, scope.Object, stored) {
			status.Forecast = nil
		}

		retryAfter := reportScanFailure(scope, err)
		status.NextForecast = &metav1.Time{Time: now.Add(retryAfter)}
		return
	}

	forecast.ObservedGeneration = scope.Object.Generation
	setScanDuration(forecast, scope.Now())
	setForecast(scope, forecast)
}

// isForecastDue reports whether status.nextForecast has passed, or the forecast is about another policy.
// After a failed scan, only a change of the spec ends the backoff early.
func isForecastDue(policy *v1alpha1.RetentionPolicy, stored retentionBody, now time.Time) bool {
	status := &policy.Status
	if status.NextForecast == nil || !now.Before(status.NextForecast.Time) {
		return true
	}

	scanFailure := findCondition(policy, v1alpha1.ConditionArtifactsUnchecked)
	isBackingOff := scanFailure != nil && scanFailure.ObservedGeneration == policy.Generation
	return !isBackingOff && !isForecastOf(status.Forecast, policy, stored)
}

// setForecast puts the result of a successful scan into the status, and schedules its renewal.
func setForecast(scope *retentionScope, forecast *v1alpha1.RetentionForecast) {
	status := &scope.Object.Status
	clearCondition(scope, v1alpha1.ConditionArtifactsUnchecked)

	// Without a schedule and without new deletions, there is nothing to watch.
	if forecast.Schedule == "" && forecast.NewlyDeleted == 0 {
		clearForecast(status)
		status.EarlierRules = nil
		return
	}

	// A run with a limit is checked just before it starts, however large the project is.
	renewal := nextRenewal(forecast)
	if hasDeletionLimit(scope.Object) {
		renewal = advanceRenewal(forecast, renewal, scanLeadTime(forecast))
		renewal = advanceRenewal(forecast, renewal, finalScanLeadTime)
	}

	status.Forecast = forecast
	status.NextForecast = &metav1.Time{Time: renewal}
}

func clearForecast(status *v1alpha1.RetentionPolicyStatus) {
	status.Forecast = nil
	status.NextForecast = nil
}

// timeUntilRenewal returns the time until the next forecast, at least a second. It returns zero if none is planned.
func timeUntilRenewal(scope *retentionScope) time.Duration {
	renewal := scope.Object.Status.NextForecast
	if renewal == nil {
		return 0
	}
	return max(renewal.Sub(scope.Now()), time.Second)
}

// updateForecastConditions sets or removes the conditions that follow from the forecast and the schedule.
func updateForecastConditions(scope *retentionScope) {
	policy := scope.Object

	if forecast := policy.Status.Forecast; forecast != nil {
		deletesMore := deletesMoreMessage(forecast)
		unmatchedRule := unmatchedRuleMessage(forecast, policy, acceptsRules(policy, forecast))
		setWarning(scope, v1alpha1.ConditionDeletesMore, runReason(forecast), deletesMore)
		setWarning(scope, v1alpha1.ConditionRuleUnmatched, v1alpha1.ReasonNoMatch, unmatchedRule)
	} else {
		clearCondition(scope, v1alpha1.ConditionDeletesMore)
		clearCondition(scope, v1alpha1.ConditionRuleUnmatched)
	}

	// Users may expect spec.dryRun to pause all deletions, but the stored rules keep running.
	if policy.Spec.DryRun && policy.Status.Schedule != "" {
		message := fmt.Sprintf("Harbor still runs the earlier rules on the schedule %q; "+
			"status.forecast shows what they delete", policy.Status.Schedule)
		scope.Flag(v1alpha1.ConditionScheduleArmed, v1alpha1.ReasonDryRun, message)
	} else {
		clearCondition(scope, v1alpha1.ConditionScheduleArmed)
	}
}

// runReason returns the reason of the DeletesMore condition, which says how the forecast run would be started.
func runReason(forecast *v1alpha1.RetentionForecast) string {
	if forecast.Schedule == "" {
		return v1alpha1.ReasonManualRun
	}
	return v1alpha1.ReasonScheduledRun
}
