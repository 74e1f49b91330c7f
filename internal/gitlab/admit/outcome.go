package admit

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Transition says whether a running instance can go to a version, as the webhook says it for a change of the spec. The
// reconciler asks again, since a version may change in a ConfigMap without any webhook being asked.
func (r *Reviewer) Transition(resource plan.Resource, target string) outcome.Outcome {
	for _, f := range resource.Rules(resource.Object(), target) {
		if !f.Transition || f.Severity != finding.Error {
			continue
		}
		reason := outcome.Reason(v2alpha1.ReasonVersionUnresolved)
		if f.Code == finding.VersionDowngrade {
			reason = v2alpha1.ReasonDowngradeRefused
		}
		return outcome.Refuse{Reason: reason, Message: f.Field + ": " + f.Text(), Codes: string(f.Code)}
	}
	return outcome.Continue{}
}

// Explain turns a verdict that refuses into the reason and message of a condition. Faults that Helm would find too make
// a failed render, and those of an Orbit's options have reasons of their own; any other means that a webhook was away
// when the object was written.
func Explain(v finding.Verdict) (outcome.Reason, string) {
	codes := make([]finding.Code, 0, len(v.Faults))
	findings := make([]string, 0, len(v.Faults))
	for _, f := range finding.StandInOnce(v.Errors()) {
		codes = append(codes, f.Code)
		text := f.Text()
		if f.Field != "" {
			text = f.Field + ": " + f.Text()
		}
		findings = append(findings, text)
	}
	return reason(codes), condition.Join(findings)
}

// reason names a set of faults: by the one cause they share, else by what they have in common.
func reason(codes []finding.Code) outcome.Reason {
	own := map[finding.Code]outcome.Reason{
		finding.OptionRefused:      v2alpha1.ReasonValueRefused,
		finding.NoIndexerPool:      v2alpha1.ReasonNoIndexerPool,
		finding.DuplicateObject:    v2alpha1.ReasonDuplicateObject,
		finding.OwnerConflict:      v2alpha1.ReasonHelmReleaseExists,
		finding.SchemaViolation:    v2alpha1.ReasonRenderFailed,
		finding.ValuesTypeMismatch: v2alpha1.ReasonRenderFailed,
		finding.RenderFailed:       v2alpha1.ReasonRenderFailed,
		finding.RenderLimit:        v2alpha1.ReasonRenderFailed,
		finding.ObjectInvalid:      v2alpha1.ReasonRenderFailed,
		finding.APINotServed:       v2alpha1.ReasonRenderFailed,
		finding.ChartFault:         v2alpha1.ReasonRenderFailed,
	}
	out := outcome.Reason(v2alpha1.ReasonRenderFailed)
	for i, code := range codes {
		why, known := own[code]
		if !known {
			return v2alpha1.ReasonAdmissionRefused
		}
		if i == 0 || out == v2alpha1.ReasonRenderFailed {
			out = why
		}
	}
	return out
}

// Outcome says whether a reviewed plan that is not held may be performed. An object that once ran is stopped only by what Helm would
// refuse too: a rule that got stricter with a new Operator must not stop a production instance. Never lists the codes
// that stop it nevertheless, as an upgrade that loses a route does.
func (r Review) Outcome(ran bool, never ...finding.Code) outcome.Outcome {
	r.Verdict.Faults = slices.DeleteFunc(slices.Clone(r.Verdict.Faults), func(f finding.Fault) bool {
		return slices.ContainsFunc(r.errors[byAPIServer], f.Equal)
	})
	forbidden := slices.ContainsFunc(r.Verdict.Errors(), func(f finding.Fault) bool {
		return f.Code == finding.RouteRemoved || slices.Contains(never, f.Code)
	})
	errorsTolerated := !forbidden && (ran || !r.Verdict.Refused())
	if r.Plan.Rendered != nil && errorsTolerated {
		return outcome.Continue{}
	}

	lacksOnlyRender := errorsTolerated && chartcheck.IsSkipped(r.Plan.RenderErr)
	if err := r.Plan.RenderErr; lacksOnlyRender || (err != nil && !r.Verdict.Refused()) {
		// A render that could not be made for want of time is tried again; everything else is the input's.
		return plan.RenderOutcome(fmt.Errorf("render chart %s: %w", r.Plan.Target, err))
	}
	why, message := Explain(r.Verdict)
	return outcome.Refuse{Reason: why, Message: message, Codes: finding.JoinCodes(r.Verdict.Errors())}
}
