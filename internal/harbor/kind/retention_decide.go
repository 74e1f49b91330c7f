package kind

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// retentionDecision says what becomes of a change to a retention policy.
type retentionDecision struct {
	// Forecast is that of the wanted rules, nil if the artifacts could not be read.
	Forecast *v1alpha1.RetentionForecast
	// Held is set if the change is not written, and Message says why.
	Held    *v1alpha1.RetentionHold
	Message string
	// Disarm says that the schedule in Harbor is removed, held or not.
	Disarm bool
	// Warnings are what the user is told of a change that is not held.
	Warnings []string
}

// rulesInEffect are those to compare a change with. Rules that get their first schedule have
// deleted nothing so far. A schedule that was removed only because a check failed is not a first
// one.
func rulesInEffect(o *v1alpha1.RetentionPolicy, live, want retentionBody) []retentionRuleBody {
	if live.Trigger.cron() == "" && want.Trigger.cron() != "" && limitUnchecked(o) == nil {
		return nil
	}
	return live.Rules
}

// decideRetention compares what the policy in Harbor deletes with what the wanted one would. It
// changes neither Harbor nor the resource. Live is the zero value if the project has no policy.
func decideRetention(
	ctx context.Context,
	harbor *harborclient.Client,
	o *v1alpha1.RetentionPolicy,
	live, want retentionBody,
	now time.Time,
) retentionDecision {
	f, err := forecastRun(ctx, harbor, want, now, rulesInEffect(o, live, want))
	f.ObservedGeneration = o.Generation
	if err != nil {
		return decideUnchecked(f, err, o, live, want)
	}
	return decideByForecast(f, o, live, want)
}

// decideByForecast holds a change only if it deletes more, and then only for a rule that matches
// nothing or for the limit.
func decideByForecast(
	f *v1alpha1.RetentionForecast,
	o *v1alpha1.RetentionPolicy,
	live, want retentionBody,
) retentionDecision {
	d := retentionDecision{Forecast: f, Disarm: disarms(live, want)}
	if want.dryRun {
		return d
	}

	objection := unmatchedMessage(f, o)
	if exceeds(f, o) {
		objection = limitMessage(f, o)
	}
	if (objection != "" && f.NewlyDeleted > 0) || (exceeds(f, o) && awaitsReading(o, live)) {
		d.Held = holdOf(f)
		d.Message = objection
		return d
	}

	d.Disarm = d.Disarm || exceeds(f, o)
	if runnable(live, want) {
		d.Warnings = slices.DeleteFunc([]string{deletesMoreMessage(f), objection}, func(message string) bool {
			return message == ""
		})
	}

	return d
}

// runnable is false for a first policy without a schedule: nothing runs it, and it has no earlier manual runs.
func runnable(live, want retentionBody) bool { return want.Trigger.cron() != "" || len(live.Rules) > 0 }

// decideUnchecked decides with the part of a forecast that was made before an error. It holds what
// the whole one might have held.
func decideUnchecked(
	part *v1alpha1.RetentionForecast,
	err error,
	o *v1alpha1.RetentionPolicy,
	live, want retentionBody,
) retentionDecision {
	d := retentionDecision{Disarm: disarms(live, want)}
	if awaitsReading(o, live) && !want.dryRun {
		d.Held, d.Message = &v1alpha1.RetentionHold{Digest: part.Digest}, scheduleRemovedMessage(uncheckedMessage(err))
		return d
	}

	mayMiss := slices.ContainsFunc(part.UnmatchedRules, func(i int32) bool { return want.Rules[i].narrows() })
	if want.dryRun || o.Spec.AcceptRules == part.Digest || keepsAll(rulesInEffect(o, live, want), want.Rules) ||
		(!mayMiss && !limited(o)) {
		d.Warnings = []string{uncheckedMessage(err)}
		return d
	}

	d.Held = &v1alpha1.RetentionHold{Digest: part.Digest}
	d.Message = fmt.Sprintf(
		"%s; to apply them unchecked, set spec.acceptRules to %q",
		uncheckedMessage(err),
		part.Digest,
	)
	if limited(o) {
		d.Message += "; with spec.maxDeletions, a run that cannot be checked is skipped"
	}

	return d
}

func holdOf(f *v1alpha1.RetentionForecast) *v1alpha1.RetentionHold {
	return &v1alpha1.RetentionHold{
		RetentionResult: f.RetentionResult,
		Digest:          f.Digest,
		UnmatchedRules:  f.UnmatchedRules,
	}
}
