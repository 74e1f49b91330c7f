package admit

import (
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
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
	return refuse(errorFaults)
}

// refuse returns the outcome that lists some errors.
func refuse(errorFaults []finding.Fault) outcome.Refuse {
	texts := make([]string, 0, len(errorFaults))
	for _, fault := range finding.StandInOnce(errorFaults) {
		text := fault.Text()
		if fault.Field != "" {
			text = fault.Field + ": " + text
		}
		texts = append(texts, text)
	}

	return outcome.Refuse{
		Reason:  reasonFor(errorFaults),
		Message: condition.Join(texts),
		Codes:   finding.JoinCodes(errorFaults),
	}
}

// reasonFor returns the condition reason of the most important error.
func reasonFor(errorFaults []finding.Fault) outcome.Reason {
	table := reasonsByImportance()
	rowOf := func(code finding.Code) int {
		return slices.IndexFunc(table, func(row codeReason) bool { return row.code == code })
	}

	mostImportant := len(table) - 1
	for _, fault := range errorFaults {
		row := rowOf(fault.Code)
		if row < 0 {
			row = rowOf(anyOtherCode)
		}
		mostImportant = min(mostImportant, row)
	}
	return table[mostImportant].reason
}

// codeReason is the condition reason for the errors with a code.
type codeReason struct {
	code   finding.Code
	reason outcome.Reason
}

// anyOtherCode stands for the codes that have no row in reasonsByImportance.
const anyOtherCode finding.Code = ""

// reasonsByImportance starts with the dangers to a running release, and ends with the errors that Helm would find too.
func reasonsByImportance() []codeReason {
	return []codeReason{
		{code: finding.OwnerConflict, reason: v2alpha1.ReasonHelmReleaseExists},
		{code: finding.VersionDowngrade, reason: v2alpha1.ReasonDowngradeRefused},
		{code: finding.UpgradePathBroken, reason: v2alpha1.ReasonUpgradePathBroken},
		{code: finding.DataDetached, reason: v2alpha1.ReasonDataDetached},
		{code: finding.ServerRemoved, reason: v2alpha1.ReasonDataDetached},
		{code: finding.DataLoss, reason: v2alpha1.ReasonDataLoss},
		{code: finding.UpdateRefused, reason: v2alpha1.ReasonUpdateRefused},

		{code: anyOtherCode, reason: v2alpha1.ReasonAdmissionRefused},

		{code: finding.OptionRefused, reason: v2alpha1.ReasonValueRefused},
		{code: finding.NoIndexerPool, reason: v2alpha1.ReasonNoIndexerPool},
		{code: finding.DuplicateObject, reason: v2alpha1.ReasonDuplicateObject},

		{code: finding.SchemaViolation, reason: v2alpha1.ReasonRenderFailed},
		{code: finding.ValuesTypeMismatch, reason: v2alpha1.ReasonRenderFailed},
		{code: finding.RenderFailed, reason: v2alpha1.ReasonRenderFailed},
		{code: finding.RenderLimit, reason: v2alpha1.ReasonRenderFailed},
		{code: finding.ObjectInvalid, reason: v2alpha1.ReasonRenderFailed},
		{code: finding.APINotServed, reason: v2alpha1.ReasonRenderFailed},
		{code: finding.ChartFault, reason: v2alpha1.ReasonRenderFailed},
	}
}
