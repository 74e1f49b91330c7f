package kind

import (
	"cmp"
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// previewStorageLimit adds what publishStorageLimit would do.
func previewStorageLimit(
	ctx context.Context,
	s *projectScope,
	id string,
	want projectBody,
	planned *lifecycle.Planned,
) outcome.Outcome {
	if id == "" {
		return outcome.Continue{}
	}
	quota, message, err := quotaToChange(
		ctx,
		s.Harbor.Client,
		id,
		s.Object.Status.StorageLimit,
		*cmp.Or(want.StorageLimit, new(int64)),
	)
	switch {
	case quota != "":
		planned.ChangeValue(
			"storage_limit",
			describeLimit(s.Object.Status.StorageLimit),
			describeLimit(want.StorageLimit),
		)
	case message != "" && planned.Assumed:
		planned.NotCompared = append(
			planned.NotCompared,
			"storage_limit",
		) // Only the status tells an edit from a quota set in Harbor.
	case message != "":
		planned.Warnings = append(planned.Warnings, message)
	}
	return connection.Outcome(err)
}

// previewToken adds what publishToken would do with the lifetime of an account.
func previewToken(
	_ context.Context,
	s *robotScope,
	id string,
	want robotBody,
	planned *lifecycle.Planned,
) outcome.Outcome {
	if id == "" {
		return outcome.Continue{}
	}
	if s.Object.Status.Ownership.Origin == v1alpha1.OriginAdopted && want.made.IsZero() {
		if spec := s.Object.Spec; s.Object.Status.Username == "" && spec.TokenNonce == "" && spec.TokenFrom == nil {
			name, _ := tokenSecret(s.Object)
			planned.Warnings = append(
				planned.Warnings,
				fmt.Sprintf(
					"the adopted account keeps its token, which Harbor does not show, so the Robot writes no Secret; "+
						"put the token into Secret %s, or set spec.tokenNonce to revoke it and get a new one",
					name,
				),
			)
		}
		return outcome.Continue{}
	}

	account := &robots{live: s.Live}
	if want.made.IsZero() {
		want.made = want.issued(s.Live, s.Now())
	}

	account.live.Duration = want.days(s.Live)
	if account.live.Duration != s.Live.Duration {
		planned.ChangeValue("duration", describeDuration(s.Live.Duration), describeDuration(account.live.Duration))
	}
	if left, expires := account.left(want, s.Now()); expires && left <= 0 && s.Object.Spec.TokenFrom == nil {
		planned.ChangeValue("token", lifecycle.Masked, lifecycle.Masked)
		planned.Warnings = append(planned.Warnings, "the token is about to expire, so it is replaced")
	}

	return outcome.Continue{}
}

// previewRetention adds the forecast, and what checkRetentionChange and publishRetention would make of it.
func previewRetention(
	ctx context.Context,
	s *retentionScope,
	_ string,
	want retentionBody,
	planned *lifecycle.Planned,
) outcome.Outcome {
	d := decideRetention(ctx, s.Harbor.Client, s.Object, s.Live, want, s.Now())
	planned.Forecast, planned.ForecastFailed = d.Forecast, d.Forecast == nil
	planned.Warnings = append(planned.Warnings, d.Warnings...)
	if want.dryRun {
		planned.Warnings = append(planned.Warnings, "dryRun is set, so the rules in Harbor stay as they are")
	}
	if d.Disarm && s.Live.Trigger.cron() != "" {
		planned.ChangeValue("trigger", describeTrigger(s.Live), none)
	} else if want.dryRun || d.Held != nil {
		previewStoredLimit(ctx, s, storedPolicy(s.Live, want), planned)
	}

	switch {
	case d.Held != nil:
		return outcome.Refuse{Reason: v1alpha1.ReasonRetentionHeld, Message: d.Message}
	case d.Forecast != nil && !want.dryRun && exceeds(d.Forecast, s.Object):
		planned.Warnings = nil
		return outcome.Refuse{Reason: v1alpha1.ReasonRetentionHeld, Message: limitMessage(d.Forecast, s.Object)}
	}

	return outcome.Continue{}
}

// previewStoredLimit adds what watchSchedule would do with the schedule of rules that stay in Harbor.
func previewStoredLimit(ctx context.Context, s *retentionScope, stored retentionBody, planned *lifecycle.Planned) {
	if stored.Trigger.cron() == "" || !limited(s.Object) {
		return
	}
	switch f, err := forecastRun(ctx, s.Harbor.Client, stored, s.Now()); {
	case err != nil:
		planned.ForecastFailed = true
	case exceeds(f, s.Object):
		planned.ChangeValue("trigger", describeTrigger(stored), none)
		planned.Warnings = append(
			planned.Warnings,
			"the schedule of the rules in Harbor is removed: "+limitMessage(f, s.Object),
		)
	}
}
