package kind

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// heldRecheckInterval is how soon a held change is checked again. Large projects wait longer.
const heldRecheckInterval = time.Minute

// checkRetentionChange runs before a retention policy is written to Harbor. It forecasts which artifacts the new
// rules delete, and then either holds (blocks) the change or warns of the artifacts that were kept until now.
// The id is empty if the policy is about to be created.
func checkRetentionChange(ctx context.Context, scope *retentionScope, id string, want retentionBody) outcome.Outcome {
	status := &scope.Object.Status
	status.Schedule = scope.Live.Trigger.cron()
	trackAdoptedSchedule(scope.Object, scope.Live)
	if want.dryRun {
		return outcome.Continue{}
	}

	if result := finishInterruptedWork(ctx, scope, id, want); result.Stops() {
		return result
	}
	expireForecastAfterRun(status, scope.Now())

	forecast, result := reviewChange(ctx, scope, id, want)
	if result.Stops() {
		return result
	}

	// Save the change before it is sent, because Harbor may apply it even if the response is lost.
	status.Pending = &v1alpha1.RetentionChange{Schedule: want.Trigger.cron(), Forecast: forecast}
	status.NextForecast = nil
	return scope.Record(ctx)
}

// finishInterruptedWork restores the rules that an interrupted dry run replaced. It also stops an excessive run,
// in case an earlier reconcile removed the schedule and then failed to stop that run.
func finishInterruptedWork(ctx context.Context, scope *retentionScope, id string, want retentionBody) outcome.Outcome {
	if err := undoTrial(ctx, scope.Harbor.Client, id, scope.Live); err != nil {
		return connection.Outcome(err)
	}

	if id == "" || scope.Live.hasSchedule() || !hasDeletionLimit(scope.Object) {
		return outcome.Continue{}
	}
	return stopExcessiveRuns(ctx, scope, id, storedPolicy(scope.Live, want), nil)
}

// reviewChange holds a change or announces its deletions. For an announced change, it returns the forecast if
// the project could be read. A change that provably deletes nothing new needs no scan.
func reviewChange(
	ctx context.Context, scope *retentionScope, id string, want retentionBody,
) (*v1alpha1.RetentionForecast, outcome.Outcome) {
	currentRules := rulesInEffect(scope.Object, scope.Live, want)
	if deletesNothingNew(currentRules, want.Rules) && !isScheduleAwaitingScan(scope.Object, scope.Live) {
		return nil, outcome.Continue{}
	}

	// The scan may last until after the next run, so an unwanted schedule is removed first.
	if result := applyTriggerRemoval(ctx, scope, id, want); result.Stops() {
		return nil, result
	}

	decision := decideChange(ctx, scope, want)
	if decision.Held != nil {
		return nil, holdChange(ctx, scope, id, want, decision)
	}
	if !isExpectedToRun(scope.Live, want) {
		return nil, outcome.Continue{}
	}

	rememberEarlierRules(&scope.Object.Status, currentRules)
	announceDeletions(scope, decision)
	return decision.Forecast, outcome.Continue{}
}

// applyTriggerRemoval removes the schedule in Harbor if the spec no longer has a trigger.
func applyTriggerRemoval(ctx context.Context, scope *retentionScope, id string, want retentionBody) outcome.Outcome {
	if !disarms(scope.Live, want) {
		return outcome.Continue{}
	}

	scope.Object.Status.Pending = &v1alpha1.RetentionChange{} // Harbor's response may be lost.
	if result := scope.Record(ctx); result.Stops() {
		return result
	}

	return removeSchedule(ctx, scope, id, "the spec has no trigger")
}

// decideChange decides whether the change may be written. It reuses the fresh forecast of a pending change,
// so that a large project is not scanned again for each attempt to write the same rules.
func decideChange(ctx context.Context, scope *retentionScope, want retentionBody) retentionDecision {
	if pending := scope.Object.Status.Pending; pending != nil {
		inEffect := rulesInEffect(scope.Object, scope.Live, want)
		replacesSameRules := slices.ContainsFunc(decodeEarlierRules(&scope.Object.Status),
			func(earlier []retentionRuleBody) bool { return sameRules(earlier, inEffect) })

		isSameChange := replacesSameRules && isForecastOf(pending.Forecast, scope.Object, want)
		if isSameChange && scope.Now().Before(freshUntil(pending.Forecast)) {
			return decideByForecast(pending.Forecast, scope.Object, scope.Live, want)
		}
	}

	decision := decideRetention(ctx, scope.Harbor.Client, scope.Object, scope.Live, want, scope.Now())
	setScanDuration(decision.Forecast, scope.Now())
	return decision
}

// announceDeletions warns of the artifacts that a change newly deletes, or that those artifacts are unknown.
func announceDeletions(scope *retentionScope, decision retentionDecision) {
	if decision.Forecast == nil {
		// Without a forecast, the decision's only warning is the scan failure.
		warnIfChanged(scope, v1alpha1.ConditionArtifactsUnchecked, v1alpha1.ReasonReadFailed, decision.Warnings[0])
		return
	}

	if message := deletesMoreMessage(decision.Forecast); message != "" {
		warnIfChanged(scope, v1alpha1.ConditionDeletesMore, runReason(decision.Forecast), message)
	}
}

// warnIfChanged sends a warning event and sets a condition, unless the condition already has this message.
func warnIfChanged(scope *retentionScope, conditionType, reason, message string) {
	previous := findCondition(scope.Object, conditionType)
	if previous == nil || previous.Message != message {
		scope.Warn(conditionType, message)
		scope.Flag(conditionType, reason, message)
	}
}

// holdChange reports a held change, and returns an outcome that always ends the reconcile.
// The old rules stay in Harbor, so their next run is still checked against spec.maxDeletions.
func holdChange(
	ctx context.Context, scope *retentionScope, id string, want retentionBody, decision retentionDecision,
) outcome.Outcome {
	status := &scope.Object.Status
	status.Pending = nil

	stored := storedPolicy(scope.Live, want)
	if _, result := checkNextRun(ctx, scope, id, &stored); result.Stops() {
		return result
	}
	status.Held = decision.Held

	overLimit := decision.Forecast != nil && exceedsLimit(decision.Forecast, scope.Object)
	if overLimit && sameRules(scope.Live.Rules, want.Rules) {
		// The stored rules have now been checked. From here on, the limit itself keeps their schedule away.
		clearCondition(scope, v1alpha1.ConditionLimitUnchecked)
	} else if !stored.hasSchedule() {
		confirmScheduleRemoved(scope)
	}

	scope.RetryAfter(heldRetryDelay(scope, decision))
	if decision.Forecast == nil {
		return outcome.Wait{Reason: v1alpha1.ReasonRetentionHeld, Message: decision.Message, After: reconciler.Interval}
	}
	return outcome.Refuse{Reason: v1alpha1.ReasonRetentionHeld, Message: decision.Message}
}

// heldRetryDelay returns when to check a held change again. It backs off after failed scans and while only an
// edit is likely to end the wait, but never waits beyond the renewal of the stored rules' forecast.
func heldRetryDelay(scope *retentionScope, decision retentionDecision) time.Duration {
	delay := scanPause(decision.Held.Total, heldRecheckInterval)

	ready := findCondition(scope.Object, condition.Ready)
	awaitsEdit := scope.Object.Spec.MaxDeletions == nil
	if ready != nil && (decision.Forecast == nil || awaitsEdit) {
		delay = max(delay, scanBackoff(ready.LastTransitionTime.Time, scope.Now()))
	}

	if renewal := timeUntilRenewal(scope); renewal > 0 {
		return min(delay, renewal)
	}
	return delay
}

// rememberEarlierRules adds the rules that are being replaced to status.earlierRules, with which forecasts compare
// until the next run. The status keeps only the first and the latest rule set.
func rememberEarlierRules(status *v1alpha1.RetentionPolicyStatus, replaced []retentionRuleBody) {
	if replaced == nil {
		replaced = []retentionRuleBody{} // Store "[]" instead of "null".
	}

	// The rules were decoded from JSON, so encoding them is not expected to fail.
	encoded, err := json.Marshal(replaced)
	if err != nil || slices.Contains(status.EarlierRules, string(encoded)) {
		return
	}

	if len(status.EarlierRules) > 1 {
		status.EarlierRules = status.EarlierRules[:1]
	}
	status.EarlierRules = append(status.EarlierRules, string(encoded))
}

// decodeEarlierRules returns the rule sets in status.earlierRules. It skips a damaged entry.
func decodeEarlierRules(status *v1alpha1.RetentionPolicyStatus) [][]retentionRuleBody {
	var ruleSets [][]retentionRuleBody
	for _, encoded := range status.EarlierRules {
		var ruleSet []retentionRuleBody
		if err := json.Unmarshal([]byte(encoded), &ruleSet); err == nil {
			ruleSets = append(ruleSets, ruleSet)
		}
	}
	return ruleSets
}

// expireForecastAfterRun drops the forecast and the earlier rules once the time of the forecast run has passed.
// From then on, the deletions of the current rules are routine and need no warning.
func expireForecastAfterRun(status *v1alpha1.RetentionPolicyStatus, now time.Time) {
	forecast := status.Forecast
	if forecast != nil && forecast.NextRun != nil && now.After(forecast.NextRun.Time) {
		status.EarlierRules = nil
		status.Forecast = nil
	}
}
