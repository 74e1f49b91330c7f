package kind

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// finalLead is how long before a run with a limit the project is read once more. On a large project
// that reading ends after the run has begun, but Harbor too reads a whole repository before it
// deletes from it, and until then it can be stopped.
const finalLead = 2 * time.Second

// executionActionBody is what to do with a run.
type executionActionBody struct {
	Action string `json:"action"`
}

// stopExcessiveRuns stops the scheduled runs of a policy that has lost its schedule, unless they
// are known to be within the limit. Removing a schedule does not stop them. Exceeded is the
// forecast that is over the limit, nil if none is known.
func stopExcessiveRuns(
	ctx context.Context,
	s *retentionScope,
	id string,
	stored retentionBody,
	exceeded *v1alpha1.RetentionForecast,
) outcome.Outcome {
	err := stopRuns(ctx, s, id, func() string {
		f := exceeded
		limit := *s.Object.Spec.MaxDeletions
		if !holdsNow(f, stored, s.Now()) {
			var err error
			if f, err = forecastRun(ctx, s.Harbor.Client, stored, s.Now()); err != nil {
				return notChecked
			}
		}
		if f.MostDeleted() <= limit {
			return ""
		}
		return fmt.Sprintf("would delete %s while spec.maxDeletions is %d", f.Share(), limit)
	})
	return outcomeOfStop(s, err, exceeded != nil)
}

// stopUncheckedRuns stops every scheduled run of a policy.
func stopUncheckedRuns(ctx context.Context, s *retentionScope, id string) outcome.Outcome {
	return outcomeOfStop(s, stopRuns(ctx, s, id, func() string { return notChecked }), true)
}

const notChecked = "could not be checked against spec.maxDeletions"

// outcomeOfStop lets an account go on that may not list or stop runs. With warn, that is reported.
func outcomeOfStop(s *retentionScope, err error, warn bool) outcome.Outcome {
	if !harborclient.Is(err, harborclient.Forbidden) {
		return connection.Outcome(err)
	}
	if warn {
		s.Warn(
			v1alpha1.EventRunNotStopped,
			"a run that has begun cannot be stopped: "+err.Error()+"; stop it in Harbor",
		)
	}
	return outcome.Continue{}
}

// stopRuns stops the scheduled runs in progress. Objection is called only if there is one, and
// returns why, or nothing to let them finish.
func stopRuns(ctx context.Context, s *retentionScope, id string, objection func() string) error {
	_, own, _ := strings.Cut(id, "/")
	at := "/retentions/" + own + "/executions"
	runs, err := harborclient.List[executionBody](ctx, s.Harbor.Client, at, nil)
	runs = slices.DeleteFunc(runs, func(e executionBody) bool {
		return e.DryRun || e.Status != "Running" || !strings.EqualFold(e.Trigger, onSchedule)
	})
	if err != nil || len(runs) == 0 {
		return err
	}

	why := objection()
	if why == "" {
		return nil
	}

	for _, run := range runs {
		if err := s.Harbor.Client.Patch(
			ctx,
			fmt.Sprintf("%s/%d", at, run.ID),
			executionActionBody{Action: "stop"},
			nil,
		); err != nil {
			return err
		}
		s.Warn(v1alpha1.EventRunStopped, fmt.Sprintf("stopped run %d, which %s; "+
			"Harbor finishes a repository in which it has begun to delete, so read the run's log there", run.ID, why))
	}

	return nil
}

// holdsNow reports whether a forecast, which may be nil, is true of a run in progress. One for a
// later run also counts what expires until then.
func holdsNow(f *v1alpha1.RetentionForecast, policy retentionBody, now time.Time) bool {
	if f == nil {
		return false
	}
	byAge := slices.ContainsFunc(policy.Rules, func(r retentionRuleBody) bool {
		return !r.Disabled && strings.Contains(r.Template, "Days")
	})
	return !byAge || f.NextRun == nil || f.NextRun.Time.Before(now.Add(finalLead))
}
