package admit

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// LastCheck gives the reconciler the result of the review that preceded its last apply.
type LastCheck interface {
	// Tolerance returns the errors that the release already had when it was last applied.
	Tolerance(ctx context.Context, next *plan.Plan) (plan.Tolerance, error)
}

// Hold decides whether the reconciler must block a change that the webhook would have refused. Such a change can
// bypass the webhook, for example as an edit of a Secret with chart values.
//
// Only errors introduced since the last apply block, so a rule added by a newer operator does not stop a running
// release. A plan that was not rendered is handled by Outcome.
func (r Review) Hold(ctx context.Context, last LastCheck) outcome.Outcome {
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
// Hold uses the record at the next change to tell new errors from tolerated errors.
func (r Review) Checked() plan.Checked {
	tolerated := slices.Concat(r.errors[unlessTolerated], r.errors[whenNew])
	return r.Plan.Checked(tolerated)
}

// Refusal turns findings into the outcome of a reconcile: Refuse if any is an error, and Continue otherwise.
// Like the webhook's response, the message ends each error with its code, such as "[DataLoss]".
func Refusal(faults []finding.Fault) outcome.Outcome {
	errorFaults := capped(finding.Verdict{Faults: faults}).Errors()
	if len(errorFaults) == 0 {
		return outcome.Continue{}
	}

	for i, fault := range errorFaults {
		errorFaults[i] = fault.WithText(fault.Explanation().Text() + " [" + string(fault.Code) + "]")
	}

	reason, message := Explain(finding.Verdict{Faults: errorFaults})
	if specific, found := specificReason(errorFaults); found {
		reason = specific
	}
	return outcome.Refuse{Reason: reason, Message: message, Codes: finding.JoinCodes(errorFaults)}
}

// specificReason returns the condition reason for the most important finding whose code has a reason of its own.
func specificReason(faults []finding.Fault) (reason outcome.Reason, found bool) {
	byPriority := []struct {
		code   finding.Code
		reason outcome.Reason
	}{
		{code: finding.OwnerConflict, reason: v2alpha1.ReasonHelmReleaseExists},
		{code: finding.VersionDowngrade, reason: v2alpha1.ReasonDowngradeRefused},
		{code: finding.UpgradePathBroken, reason: v2alpha1.ReasonUpgradePathBroken},
		{code: finding.DataDetached, reason: v2alpha1.ReasonDataDetached},
		{code: finding.ServerRemoved, reason: v2alpha1.ReasonDataDetached},
		{code: finding.DataLoss, reason: v2alpha1.ReasonDataLoss},
		{code: finding.UpdateRefused, reason: v2alpha1.ReasonUpdateRefused},
	}

	for _, candidate := range byPriority {
		if hasCode(faults, candidate.code) {
			return candidate.reason, true
		}
	}
	return "", false
}

func hasCode(faults []finding.Fault, code finding.Code) bool {
	return slices.ContainsFunc(faults, func(fault finding.Fault) bool { return fault.Code == code })
}
