package kind

import (
	"context"
	"fmt"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// publishRetention reports what is armed in Harbor, and the result of a dry run.
func publishRetention(
	ctx context.Context,
	s *retentionScope,
	id string,
	want retentionBody,
) (lifecycle.Again, outcome.Outcome) {
	status := &s.Object.Status
	armed := want
	if want.dryRun {
		armed = storedPolicy(s.Live, want)
	}

	// The status and the limit are about the policy that will run, also if Harbor did not store a change.
	if s.StoredInstead != nil {
		armed.Rules = s.StoredInstead.Rules
		armed.Trigger = s.StoredInstead.Trigger
	}

	if pending := status.Pending; pending != nil {
		// The forecast of the change has compared it with the last rules only.
		status.Forecast = nil
		status.NextForecast = nil
		if describes(pending.Forecast, s.Object, armed) && len(status.EarlierRules) == 1 {
			keepForecast(s, pending.Forecast)
		}
		status.Pending = nil
	}

	exceeded, o := watchSchedule(ctx, s, id, &armed)
	if o.Stops() {
		return 0, o
	}
	if exceeded != nil && !want.dryRun {
		status.Held = holdOf(exceeded)
		s.RetryAfter(scanPause(exceeded.Total, heldRecheck))
		return 0, outcome.Refuse{Reason: v1alpha1.ReasonRetentionHeld, Message: limitMessage(exceeded, s.Object)}
	}

	return untilRenewal(s), publishDryRun(ctx, s, id, armed, want)
}

// storedPolicy is what Harbor has after a pass that writes no rules: the policy as it was read,
// without a trigger that the spec removed.
func storedPolicy(live, want retentionBody) retentionBody {
	if disarms(live, want) {
		live.Trigger.Settings.Cron = new("")
	}
	live.project = want.project
	live.projectName = want.projectName
	return live
}

// watchSchedule keeps the status true to the policy in Harbor. If its next run exceeds the limit,
// it removes the schedule there and in armed, stops a run that has begun, and returns the forecast
// of that run.
func watchSchedule(
	ctx context.Context,
	s *retentionScope,
	id string,
	armed *retentionBody,
) (*v1alpha1.RetentionForecast, outcome.Outcome) {
	status := &s.Object.Status
	status.Schedule = armed.Trigger.cron()
	renewForecast(ctx, s, *armed)
	f := status.Forecast
	flagForecast(s)
	if f == nil || !exceeds(f, s.Object) {
		return nil, outcome.Continue{}
	}
	if o := disarm(ctx, s, id, limitMessage(f, s.Object)); o.Stops() {
		return nil, o
	}

	armed.Trigger.Settings.Cron = new("")
	status.Forecast = nil
	status.NextForecast = nil
	status.EarlierRules = nil
	flagForecast(s)
	s.Flag(v1alpha1.ConditionLimitUnchecked, "", "")
	return f, stopExcessiveRuns(ctx, s, id, *armed, f)
}

func disarm(ctx context.Context, s *retentionScope, id, why string) outcome.Outcome {
	if o := s.References.Verify(ctx); o.Stops() {
		return o
	}
	if err := restoreRetention(ctx, s.Harbor.Client, id, true); err != nil {
		return connection.Outcome(err)
	}
	s.Tell(
		v1alpha1.EventUpdated,
		"removed the schedule %q from the object with id %s: %s",
		s.Object.Status.Schedule,
		id,
		why,
	)
	s.Object.Status.Schedule = ""
	return outcome.Continue{}
}

// renewForecast reads the project if the forecast in the status is due, or is not that of the policy in Harbor.
func renewForecast(ctx context.Context, s *retentionScope, armed retentionBody) {
	status := &s.Object.Status
	now := s.Now()
	if armed.Trigger.cron() == "" && len(status.EarlierRules) == 0 {
		status.Forecast = nil
		status.NextForecast = nil
		s.Flag(v1alpha1.ConditionArtifactsUnchecked, "", "")
		return
	}

	failed := apimeta.FindStatusCondition(status.Conditions, v1alpha1.ConditionArtifactsUnchecked)
	known := describes(status.Forecast, s.Object, armed) ||
		(failed != nil && failed.ObservedGeneration == s.Object.Generation)
	if known && status.NextForecast != nil && now.Before(status.NextForecast.Time) {
		return
	}

	forgetRulesThatRan(status, now)
	f, err := forecastRun(ctx, s.Harbor.Client, armed, now, earlierRules(status)...)
	if err == nil {
		f.ObservedGeneration = s.Object.Generation
		noteReadTime(f, s.Now())
		keepForecast(s, f)
		return
	}
	if !describes(status.Forecast, s.Object, armed) {
		status.Forecast = nil
	}

	status.NextForecast = &metav1.Time{Time: now.Add(flagUnchecked(s, err))}
}

func keepForecast(s *retentionScope, f *v1alpha1.RetentionForecast) {
	status := &s.Object.Status
	renewal := renewalOf(f)
	if limited(s.Object) {
		renewal = beforeRun(f, renewal, readingLead(f))
		renewal = beforeRun(f, renewal, finalLead)
	}

	status.Forecast = f
	status.NextForecast = &metav1.Time{Time: renewal}
	if f.Schedule == "" && f.NewlyDeleted == 0 {
		status.Forecast = nil
		status.NextForecast = nil
		status.EarlierRules = nil
	}

	s.Flag(v1alpha1.ConditionArtifactsUnchecked, "", "")
}

// untilRenewal is the time until the next forecast, zero for none.
func untilRenewal(s *retentionScope) time.Duration {
	if next := s.Object.Status.NextForecast; next != nil {
		return max(next.Sub(s.Now()), time.Second)
	}
	return 0
}

// flagForecast sets the conditions that follow from the schedule and the forecast in the status.
func flagForecast(s *retentionScope) {
	status := &s.Object.Status
	var reason, deletesMore, unmatched, preview string
	if f := status.Forecast; f != nil {
		reason, deletesMore, unmatched = runReason(f), deletesMoreMessage(f), unmatchedMessage(f, s.Object)
	}
	if s.Object.Spec.DryRun && status.Schedule != "" {
		preview = fmt.Sprintf(
			"Harbor still runs the earlier rules on the schedule %q; status.forecast shows what they delete",
			status.Schedule,
		)
	}
	flagWarning(s, v1alpha1.ConditionDeletesMore, reason, deletesMore)
	flagWarning(s, v1alpha1.ConditionRuleUnmatched, v1alpha1.ReasonNoMatch, unmatched)
	s.Flag(v1alpha1.ConditionScheduleArmed, v1alpha1.ReasonDryRun, preview)
}

func runReason(f *v1alpha1.RetentionForecast) string {
	if f.Schedule == "" {
		return v1alpha1.ReasonManualRun
	}
	return v1alpha1.ReasonScheduledRun
}

// flagWarning sets a condition, or removes it for an empty message. A new one gets a warning event.
func flagWarning[P lifecycle.Managed, R any](s *lifecycle.Scope[P, R], conditionType, reason, message string) {
	if message != "" && apimeta.FindStatusCondition(s.Object.GetHarborStatus().Conditions, conditionType) == nil {
		s.Warn(conditionType, message)
	}
	s.Flag(conditionType, reason, message)
}

// flagUnchecked reports that the artifacts could not be read, and returns the pause before the next attempt.
func flagUnchecked[P lifecycle.Managed, R any](s *lifecycle.Scope[P, R], err error) time.Duration {
	since := s.Now()
	failed := apimeta.FindStatusCondition(s.Object.GetHarborStatus().Conditions, v1alpha1.ConditionArtifactsUnchecked)
	if failed != nil {
		since = failed.LastTransitionTime.Time
	}
	flagWarning(s, v1alpha1.ConditionArtifactsUnchecked, v1alpha1.ReasonReadFailed, uncheckedMessage(err))
	return backOff(since, s.Now())
}
