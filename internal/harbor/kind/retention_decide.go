package kind

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// retentionDecision says whether a change to a retention policy may be written to Harbor.
// Deleted artifacts cannot be restored, so a change that deletes more is held, which means not written,
// until the spec limits or accepts its deletions.
type retentionDecision struct {
	// Forecast lists the artifacts that the desired rules would delete. It is nil if the project could not be read.
	Forecast *v1alpha1.RetentionForecast
	// Held is the value for status.held. It is nil if the change may be written.
	Held *v1alpha1.RetentionHold
	// Message explains why the change is held.
	Message string
	// RemoveSchedule is true if the schedule in Harbor is removed, whether or not the change is held.
	RemoveSchedule bool
	// Warnings are the messages for a change that is not held.
	Warnings []string
}

// decideRetention compares the deletions of the live policy with the deletions of the desired policy.
// It changes neither Harbor nor the resource. live is the zero value if the project has no policy.
func decideRetention(
	ctx context.Context,
	harbor *harborclient.Client,
	policy *v1alpha1.RetentionPolicy,
	live, want retentionBody,
	now time.Time,
) retentionDecision {
	change := retentionChange{inEffect: rulesInEffect(policy, live, want), live: live, want: want}
	forecast, err := forecastChange(ctx, harbor, change, now)
	if err != nil {
		return decideAfterScanFailure(forecast, err, policy, live, want)
	}

	forecast.ObservedGeneration = policy.Generation
	return decideByForecast(forecast, policy, live, want)
}

// decideByForecast holds a change that deletes more than before, unless spec.maxDeletions bounds it or
// spec.acceptRules accepts it. A rule that matches nothing needs the acceptance, and nothing overrides the limit.
func decideByForecast(
	forecast *v1alpha1.RetentionForecast, policy *v1alpha1.RetentionPolicy, live, want retentionBody,
) retentionDecision {
	decision := retentionDecision{Forecast: forecast, RemoveSchedule: disarms(live, want)}
	if want.dryRun {
		return decision
	}

	// A rule that matches nothing stays accepted while Harbor has it, as when the limit restores the schedule.
	keepsAcceptedRules := sameRules(live.Rules, want.Rules) && acceptsRules(policy, forecast)
	objection := unmatchedRuleMessage(forecast, policy, keepsAcceptedRules || acceptsChange(policy, forecast))

	overLimit := exceedsLimit(forecast, policy)
	if overLimit {
		objection = limitMessage(forecast, policy)
	}

	deletesMoreByMistake := objection != "" && forecast.NewlyDeleted > 0
	restoresExcessiveSchedule := overLimit && isScheduleAwaitingScan(policy, live)
	if deletesMoreByMistake || restoresExcessiveSchedule {
		decision.Held = newHold(forecast)
		decision.Message = objection
		return decision
	}

	if overLimit {
		decision.RemoveSchedule = true
	} else if reason := explainUnallowedChange(forecast, policy, live, want); reason != "" {
		decision.Held = newHold(forecast)
		decision.Message = reason
		return decision
	}
	if isExpectedToRun(live, want) {
		warnings := []string{deletesMoreMessage(forecast), objection}
		decision.Warnings = slices.DeleteFunc(warnings, func(message string) bool { return message == "" })
	}

	return decision
}

// explainUnallowedChange says why a change waits for a limit or an acceptance. It returns "" if it does not.
// Misread rules wait even if they delete nothing yet, because the project may still be empty.
func explainUnallowedChange(
	forecast *v1alpha1.RetentionForecast, policy *v1alpha1.RetentionPolicy, live, want retentionBody,
) string {
	if isAllowed(forecast, policy) || deletesNothingNew(rulesInEffect(policy, live, want), want.Rules) {
		return ""
	}
	if forecast.NewlyDeleted > 0 && isExpectedToRun(live, want) {
		return unacceptedMessage(forecast)
	}

	misread := rules.MisreadRetention(policy, want.proxyCache)
	if len(misread) == 0 {
		return ""
	}
	return fmt.Sprintf("%s: %s; if the rules are right, %s", misread[0].Field, misread[0].Text(), waysToAllow(forecast))
}

// isAllowed reports whether the spec accepts the deletions of a forecast, or has a limit that bounds them.
func isAllowed(forecast *v1alpha1.RetentionForecast, policy *v1alpha1.RetentionPolicy) bool {
	limit := policy.Spec.MaxDeletions
	isBounded := limit != nil && forecast.MostDeleted() <= *limit
	return isBounded || acceptsChange(policy, forecast)
}

// decideAfterScanFailure decides with the partial forecast that was made before the scan failed.
// It holds every change that a complete forecast might have held, unless spec.acceptRules accepts the rules.
func decideAfterScanFailure(
	partial *v1alpha1.RetentionForecast, scanErr error, policy *v1alpha1.RetentionPolicy, live, want retentionBody,
) retentionDecision {
	decision := retentionDecision{RemoveSchedule: disarms(live, want)}
	failure := scanFailureMessage(scanErr)

	// spec.acceptRules does not bring back a schedule that the deletion limit has removed.
	if isScheduleAwaitingScan(policy, live) && !want.dryRun {
		decision.Held = &v1alpha1.RetentionHold{Digest: partial.Digest}
		decision.Message = scheduleRemovedMessage(failure)
		return decision
	}

	if want.dryRun || acceptsChange(policy, partial) || !mightBeHeld(partial, policy, live, want) {
		decision.Warnings = []string{failure}
		return decision
	}

	decision.Held = &v1alpha1.RetentionHold{Digest: partial.Digest}
	decision.Message = fmt.Sprintf("%s; to apply them unchecked, set spec.acceptRules to %q", failure, partial.Digest)
	if hasDeletionLimit(policy) {
		decision.Message += "; with spec.maxDeletions, a run that cannot be checked is skipped"
	}

	return decision
}

// mightBeHeld reports whether the unread part of the project could give decideByForecast a reason to hold a change.
func mightBeHeld(partial *v1alpha1.RetentionForecast, policy *v1alpha1.RetentionPolicy, live, want retentionBody) bool {
	if deletesNothingNew(rulesInEffect(policy, live, want), want.Rules) {
		return false
	}

	hasUnprovenRule := slices.ContainsFunc(partial.UnmatchedRules, func(index int32) bool {
		return want.Rules[index].canMatchNothing()
	})
	return hasUnprovenRule || isExpectedToRun(live, want) || len(rules.MisreadRetention(policy, want.proxyCache)) > 0
}

// rulesInEffect returns the rules with which a change is compared. It returns nil for a policy that gets its first
// schedule, because its rules have deleted nothing so far. Restoring a schedule that the operator removed after
// a failed check does not count as a first schedule.
func rulesInEffect(policy *v1alpha1.RetentionPolicy, live, want retentionBody) []retentionRuleBody {
	addsSchedule := !live.hasSchedule() && want.hasSchedule()
	if addsSchedule && limitUncheckedCondition(policy) == nil {
		return nil
	}
	return live.Rules
}

// isExpectedToRun is false for a first policy without a schedule: nothing starts it, and nobody has run it by hand.
func isExpectedToRun(live, want retentionBody) bool { return want.hasSchedule() || len(live.Rules) > 0 }

// newHold returns the value of status.held for a forecast.
func newHold(forecast *v1alpha1.RetentionForecast) *v1alpha1.RetentionHold {
	return &v1alpha1.RetentionHold{
		RetentionResult: forecast.RetentionResult,
		Digest:          forecast.Digest,
		UnmatchedRules:  forecast.UnmatchedRules,
	}
}
