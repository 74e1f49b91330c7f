package admit

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// LastCheck is implemented by the baseline of a reconciler.
type LastCheck interface {
	// Tolerance returns which errors of a plan the release was last applied with.
	Tolerance(ctx context.Context, next *plan.Plan) (plan.Tolerance, error)
}

// Hold stops a change that the webhook would have refused. It holds only what has changed since the
// release was last applied, so a rule that is new stops nothing that runs. A plan without a render
// is left to Outcome.
func (r Review) Hold(ctx context.Context, last LastCheck) outcome.Outcome {
	if r.Plan.Rendered == nil {
		return outcome.Continue{}
	}
	if r.unread != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: r.unread}
	}

	held := slices.Clone(r.errors[always])
	if len(r.errors[whenNew])+len(r.errors[unlessTolerated]) > 0 {
		tolerance, err := last.Tolerance(ctx, &r.Plan)
		if err != nil {
			return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
		}
		held = append(held, tolerance.New(r.errors[unlessTolerated])...)
		if tolerance.Known {
			held = append(held, tolerance.New(r.errors[whenNew])...)
		}
	}

	return Refusal(held)
}

// Checked returns what the reconciler stores with the objects when it applies the plan, for the
// Hold of the next change.
func (r Review) Checked() plan.Checked {
	return r.Plan.Checked(slices.Concat(r.errors[unlessTolerated], r.errors[whenNew]))
}

// Refusal is the outcome of the errors among the faults. Its message has the code of each, as the
// answer of the webhook does.
func Refusal(faults []finding.Fault) outcome.Outcome {
	errors := capped(finding.Verdict{Faults: faults}).Errors()
	if len(errors) == 0 {
		return outcome.Continue{}
	}

	for i, f := range errors {
		errors[i] = f.WithText(f.Explanation().Text() + " [" + string(f.Code) + "]")
	}

	reason, message := Explain(finding.Verdict{Faults: errors})
	for _, own := range []struct {
		code   finding.Code
		reason outcome.Reason
	}{
		{finding.OwnerConflict, v2alpha1.ReasonHelmReleaseExists},
		{finding.VersionDowngrade, v2alpha1.ReasonDowngradeRefused},
		{finding.UpgradePathBroken, v2alpha1.ReasonUpgradePathBroken},
		{finding.DataDetached, v2alpha1.ReasonDataDetached},
		{finding.ServerRemoved, v2alpha1.ReasonDataDetached},
		{finding.DataLoss, v2alpha1.ReasonDataLoss},
		{finding.UpdateRefused, v2alpha1.ReasonUpdateRefused},
	} {
		if slices.ContainsFunc(errors, func(f finding.Fault) bool { return f.Code == own.code }) {
			return outcome.Refuse{Reason: own.reason, Message: message}
		}
	}

	return outcome.Refuse{Reason: reason, Message: message}
}
