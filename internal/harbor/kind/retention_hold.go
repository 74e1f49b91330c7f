package kind

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// heldRecheck is how soon a held change of a small project is checked again.
const heldRecheck = time.Minute

// checkRetentionChange holds a change, or tells what it newly deletes before it is written.
func checkRetentionChange(ctx context.Context, s *retentionScope, id string, want retentionBody) outcome.Outcome {
	status := &s.Object.Status
	status.Schedule = s.Live.Trigger.cron()
	if want.dryRun {
		return outcome.Continue{}
	}
	if err := undoTrial(ctx, s.Harbor.Client, id, s.Live); err != nil {
		return connection.Outcome(err)
	}
	if id != "" && status.Schedule == "" && limited(s.Object) {
		// The limit may have removed the schedule, and then failed to stop its run.
		if o := stopExcessiveRuns(ctx, s, id, storedPolicy(s.Live, want), nil); o.Stops() {
			return o
		}
	}

	forgetRulesThatRan(status, s.Now())
	change := &v1alpha1.RetentionChange{Schedule: want.Trigger.cron()}
	inEffect := rulesInEffect(s.Object, s.Live, want)
	if !keepsAll(inEffect, want.Rules) || awaitsReading(s.Object, s.Live) {
		if o := disarmFirst(ctx, s, id, want); o.Stops() {
			return o
		}
		d := decideOnce(ctx, s, want)
		if d.Held != nil {
			return holdChange(ctx, s, id, want, d)
		}
		if runnable(s.Live, want) {
			change.Forecast = d.Forecast
			rememberRules(status, inEffect)
			announce(s, d)
		}
	}

	status.Pending = change
	status.NextForecast = nil
	return s.Record(ctx)
}

// disarmFirst applies a removed trigger before the project is read, which may take until after the next run.
func disarmFirst(ctx context.Context, s *retentionScope, id string, want retentionBody) outcome.Outcome {
	if !disarms(s.Live, want) {
		return outcome.Continue{}
	}
	s.Object.Status.Pending = &v1alpha1.RetentionChange{} // The answer may be lost.
	if o := s.Record(ctx); o.Stops() {
		return o
	}
	return disarm(ctx, s, id, "the spec has no trigger")
}

// decideOnce does not read a large project again for each attempt to write the same change.
func decideOnce(ctx context.Context, s *retentionScope, want retentionBody) retentionDecision {
	pending := s.Object.Status.Pending
	if pending != nil && describes(pending.Forecast, s.Object, want) && s.Now().Before(freshUntil(pending.Forecast)) {
		return decideByForecast(pending.Forecast, s.Object, s.Live, want)
	}
	d := decideRetention(ctx, s.Harbor.Client, s.Object, s.Live, want, s.Now())
	noteReadTime(d.Forecast, s.Now())
	return d
}

// announce tells what a change newly deletes, or that this is not known.
func announce(s *retentionScope, d retentionDecision) {
	var message string
	conditionType := v1alpha1.ConditionArtifactsUnchecked
	reason := v1alpha1.ReasonReadFailed
	if d.Forecast == nil {
		message = d.Warnings[0]
	} else {
		conditionType, reason, message = v1alpha1.ConditionDeletesMore, runReason(
			d.Forecast,
		), deletesMoreMessage(
			d.Forecast,
		)
	}
	was := apimeta.FindStatusCondition(s.Object.Status.Conditions, conditionType)
	if message != "" && (was == nil || was.Message != message) {
		s.Warn(conditionType, message)
		s.Flag(conditionType, reason, message)
	}
}

// holdChange leaves the rules as they are. What stays armed is still watched.
func holdChange(
	ctx context.Context,
	s *retentionScope,
	id string,
	want retentionBody,
	d retentionDecision,
) outcome.Outcome {
	armed := storedPolicy(s.Live, want)
	s.Object.Status.Pending = nil
	if _, o := watchSchedule(ctx, s, id, &armed); o.Stops() {
		return o
	}

	s.Object.Status.Held = d.Held
	if d.Forecast != nil && exceeds(d.Forecast, s.Object) && sameRules(s.Live.Rules, want.Rules) {
		s.Flag(
			v1alpha1.ConditionLimitUnchecked,
			"",
			"",
		) // The run is checked now, and the limit keeps its schedule away.
	} else if armed.Trigger.cron() == "" {
		confirmRemoval(s)
	}

	var o outcome.Outcome = outcome.Refuse{Reason: v1alpha1.ReasonRetentionHeld, Message: d.Message}
	retry := scanPause(d.Held.Total, heldRecheck)
	if d.Forecast == nil {
		o = outcome.Wait{Reason: v1alpha1.ReasonRetentionHeld, Message: d.Message, After: reconciler.Interval}
		if ready := apimeta.FindStatusCondition(s.Object.Status.Conditions, condition.Ready); ready != nil {
			retry = backOff(ready.LastTransitionTime.Time, s.Now())
		}
	}
	if renewal := untilRenewal(s); renewal > 0 {
		retry = min(retry, renewal)
	}

	s.RetryAfter(retry)
	return o
}

// rememberRules adds rules that are being replaced to the earlier ones, of which the first and the last are kept.
func rememberRules(status *v1alpha1.RetentionPolicyStatus, rules []retentionRuleBody) {
	text, err := json.Marshal(append([]retentionRuleBody{}, rules...))
	if err == nil && !slices.Contains(status.EarlierRules, string(text)) {
		status.EarlierRules = append(status.EarlierRules[:min(len(status.EarlierRules), 1)], string(text))
	}
}

func earlierRules(status *v1alpha1.RetentionPolicyStatus) [][]retentionRuleBody {
	var earlier [][]retentionRuleBody
	for _, text := range status.EarlierRules {
		var rules []retentionRuleBody
		if json.Unmarshal([]byte(text), &rules) == nil {
			earlier = append(earlier, rules)
		}
	}
	return earlier
}

// forgetRulesThatRan ends the comparison with earlier rules once the schedule has run: what it
// deletes from then on is routine.
func forgetRulesThatRan(status *v1alpha1.RetentionPolicyStatus, now time.Time) {
	if f := status.Forecast; f != nil && f.NextRun != nil && now.After(f.NextRun.Time) {
		status.EarlierRules = nil
		status.Forecast = nil
	}
}
