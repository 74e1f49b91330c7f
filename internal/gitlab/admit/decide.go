package admit

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// LastCheck gives the reconciler the result of the review that preceded its last apply.
type LastCheck interface {
	// Tolerance returns the errors that the release already had when it was last applied.
	Tolerance(ctx context.Context, next *plan.Plan) (plan.Tolerance, error)
}

// Terms say how strict a reconciler is with the errors of a review.
type Terms struct {
	// Last tells new errors from the errors that the release already had.
	Last LastCheck
	// HasRun is true if the release has been fully applied before.
	HasRun bool
	// AlwaysBlocking lists the codes whose errors stop a running release even if they are not new.
	AlwaysBlocking []finding.Code
}

// Decision says whether a reviewed plan may be applied.
type Decision struct {
	// Outcome is Continue if the plan may be applied.
	Outcome outcome.Outcome
	// KeepsRunningRelease is true if the outcome stops a change, and says nothing against the release that runs.
	// The findings of the review then do not belong in the status.
	KeepsRunningRelease bool
}

// Decide says whether the reconciler may apply the reviewed plan.
//
// A new release is stopped by any error. A running release is stopped by a failed render, and by the errors that were
// introduced since its last apply, so a rule added by a newer operator does not stop it.
func (r Review) Decide(ctx context.Context, terms Terms) Decision {
	if blocked := r.blockNewErrors(ctx, terms.Last); blocked.Stops() {
		return Decision{Outcome: blocked, KeepsRunningRelease: true}
	}
	return Decision{Outcome: r.refuseUnusablePlan(terms)}
}

// blockNewErrors blocks a change that the webhook would have refused. Such a change can bypass the webhook, for example
// as an edit of a Secret with chart values.
func (r Review) blockNewErrors(ctx context.Context, last LastCheck) outcome.Outcome {
	if r.Plan.Rendered == nil {
		return outcome.Continue{}
	}
	if r.unread != nil {
		// A check was skipped because a read failed, so the reconcile must be retried.
		return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: r.unread}
	}

	blocking := slices.Clone(r.errors[always])
	hasTolerableErrors := len(r.errors[whenNew]) > 0 || len(r.errors[unlessTolerated]) > 0
	if !hasTolerableErrors {
		return r.refusal(blocking)
	}

	tolerance, err := last.Tolerance(ctx, &r.Plan)
	if err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
	}

	newErrors := tolerance.NewErrors(r.errors[unlessTolerated])
	if tolerance.Known {
		newErrors = append(newErrors, r.withoutAccepted(tolerance.NewErrors(r.errors[whenNew]))...)
	}

	// Without its cause, a tolerated error can look like a new error.
	mayBeTolerated := r.untraced && len(tolerance.Errors) > 0
	if len(blocking) == 0 && len(newErrors) > 0 && mayBeTolerated {
		return plan.RenderOutcome(fmt.Errorf("compare the errors with the last apply: %w", context.DeadlineExceeded))
	}
	return r.refusal(append(blocking, newErrors...))
}

// refuseUnusablePlan stops a plan that was not rendered, or that has an error which the terms do not tolerate.
func (r Review) refuseUnusablePlan(terms Terms) outcome.Outcome {
	errorFaults := slices.DeleteFunc(r.Verdict.Errors(), func(fault finding.Fault) bool {
		return slices.ContainsFunc(r.errors[byAPIServer], fault.Equal)
	})
	isAlwaysBlocked := slices.ContainsFunc(errorFaults, func(fault finding.Fault) bool {
		return fault.Code == finding.RouteRemoved || slices.Contains(terms.AlwaysBlocking, fault.Code)
	})
	errorsTolerated := !isAlwaysBlocked && (terms.HasRun || len(errorFaults) == 0)
	if r.Plan.Rendered != nil && errorsTolerated {
		return outcome.Continue{}
	}

	renderErr := r.Plan.RenderErr
	lacksOnlyRender := errorsTolerated && chartcheck.IsSkipped(renderErr)
	if lacksOnlyRender || (renderErr != nil && len(errorFaults) == 0) {
		return plan.RenderOutcome(fmt.Errorf("render chart %s: %w", r.Plan.Target, renderErr))
	}
	return refuse(errorFaults)
}

// refusal is Refusal with the warnings about the annotation that accepts findings. A blocked change does not update
// ConfigWarning, and the webhook does not see an edit of annotations, so a wrong entry would be reported nowhere else.
func (r Review) refusal(blocking []finding.Fault) outcome.Outcome {
	result := Refusal(r.emptyKeys.explain(blocking))
	refusal, refused := result.(outcome.Refuse)
	if !refused || len(r.acceptWarnings) == 0 {
		return result
	}

	parts := []string{refusal.Message}
	for _, warning := range r.acceptWarnings {
		parts = append(parts, warning.Line())
	}
	refusal.Message = strings.Join(parts, "; ")
	return refusal
}

// Checked returns the record that the reconciler stores when it applies the plan.
// Decide uses the record at the next change to tell new errors from tolerated errors.
func (r Review) Checked() plan.Checked {
	tolerated := slices.Concat(r.errors[unlessTolerated], r.errors[whenNew])
	return r.Plan.Checked(tolerated, r.Verdict.Warnings())
}
