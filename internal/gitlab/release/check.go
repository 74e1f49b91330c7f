package release

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Check carries the result of validating a release to the end of the reconcile, where its warnings
// become conditions. Its digests go into the status only if the release is applied.
type Check struct {
	// Secrets masks the secret values of the release in messages.
	Secrets values.Redactor

	// effectiveDigest identifies the values, including the operator's defaults.
	effectiveDigest string
	// writtenDigest identifies only the values that the user wrote.
	writtenDigest string
	// policies is the new status.policies.
	policies *v2alpha1.PolicyStatus
	// checked is stored with the applied objects, so that the next check knows which errors are not new.
	checked plan.Checked

	// configWarnings are the findings about the configuration itself.
	configWarnings []finding.Fault
	// changeWarnings are the findings about the change from the previous configuration.
	changeWarnings []finding.Fault
	// inputsChanged is true if the values or the chart version differ from the last apply.
	inputsChanged bool
	// isTrial is true if the release was rendered only to be checked.
	isTrial bool

	// skippedMessage names the rendered objects that an administrator has to create. Most charts have
	// such objects, so they get an event and no condition.
	skippedMessage string
	// skippedDigest identifies the skipped objects in the status, so that the event is not repeated.
	skippedDigest string
}

// CheckRequest holds a plan and the results of its review.
type CheckRequest struct {
	Target  Target
	Plan    plan.Plan
	Verdict finding.Verdict
	Checked plan.Checked
	// Accepted holds the findings that the resource accepts. They count as reported, so that a warning about an
	// address returns when its entry is removed.
	Accepted []finding.Fault
	// Outcome says whether the findings stop the reconcile.
	Outcome outcome.Outcome
}

// NewCheck collects the findings that do not stop the reconcile. These are the warnings, and the errors
// that are tolerated because the release is already running.
func NewCheck(inst Instance, req CheckRequest) *Check {
	check := &Check{
		Secrets:         RedactorOf(req.Plan),
		effectiveDigest: req.Plan.ValuesDigest(),
		writtenDigest:   req.Plan.WrittenDigest(),
		policies:        inst.policiesAfter(req.Plan, req.Target.Part),
		checked:         req.Checked,
	}

	valuesChanged := inst.OldStatus.EffectiveValuesDigest != check.effectiveDigest
	versionChanged := inst.OldStatus.RanVersion() != req.Target.Version()
	check.inputsChanged = valuesChanged || versionChanged

	faults := req.Verdict.Faults
	if req.Outcome.Stops() {
		faults = req.Verdict.Warnings()
	}

	check.addFindings(faults, req.Plan.Missing)
	check.checked.Warnings = codesOf(slices.Concat(check.configWarnings, req.Accepted))

	return check
}

// WarningsWhilePostponed returns the ConfigWarning condition for values that wait for the reviewed chart.
//
// It has the warnings about the change too, which the approver has to see. ChangeWarning cannot take them, because it
// describes the last applied change, and would keep them after a cancellation.
func WarningsWhilePostponed(reviewed plan.Plan, verdict finding.Verdict) condition.Warnings {
	var check Check
	check.addFindings(verdict.Warnings(), reviewed.Missing)

	// The condition Upgradeable asks for that upgrade, which needs no edit.
	changeWarnings := slices.DeleteFunc(check.changeWarnings, func(fault finding.Fault) bool {
		return fault.Code == finding.ExternalGitalyNotUpgraded
	})
	return configCondition(slices.Concat(check.configWarnings, changeWarnings))
}

// WarningsOfRunning returns the ConfigWarning condition for the values that run while other values wait.
func WarningsOfRunning(reviewed plan.Plan, verdict finding.Verdict) condition.Warnings {
	var check Check
	check.addFindings(verdict.Faults, reviewed.Missing)

	// An entry of the annotation may accept a finding of the values that wait.
	return configCondition(slices.DeleteFunc(check.configWarnings, func(fault finding.Fault) bool {
		return fault.Code == finding.AcceptUnused
	}))
}

// JoinWarnings returns one ConfigWarning condition for the postponed and the running values, which lists a finding of
// both once. It returns nil if both are nil.
func JoinWarnings(postponed, running *condition.Warnings) *condition.Warnings {
	if postponed == nil || running == nil {
		return cmp.Or(postponed, running)
	}

	findings := slices.Clone(postponed.Findings)
	for i, isListed := range finding.Existing(postponed.Findings, running.Findings) {
		if !isListed {
			findings = append(findings, running.Findings[i])
		}
	}
	return new(configCondition(findings))
}

// addFindings sorts findings by the condition or event that reports them.
func (c *Check) addFindings(faults []finding.Fault, missing []plan.MissingObject) {
	for _, fault := range faults {
		switch {
		case isAboutMissingObject(fault, missing):
			// The ReferencesResolved condition reports missing objects.
		case fault.Code == finding.UpdateRefused:
			// The apply is about to get the API server's own answer.
		case fault.Code == finding.ObjectSkipped:
			c.skippedMessage = fault.Explanation().Text()
			c.skippedDigest = plan.SkippedDigest(fault)
		case fault.Transition:
			c.changeWarnings = append(c.changeWarnings, fault)
		default:
			c.configWarnings = append(c.configWarnings, fault)
		}
	}
}

// codesOf returns the distinct codes of the findings in sorted order. The result is never nil.
func codesOf(faults []finding.Fault) []finding.Code {
	codes := make([]finding.Code, len(faults))
	for i, fault := range faults {
		codes[i] = fault.Code
	}

	slices.Sort(codes)
	return slices.Compact(codes)
}

func isAboutMissingObject(fault finding.Fault, missing []plan.MissingObject) bool {
	if fault.Code != finding.ReferenceMissing {
		return false
	}
	return slices.ContainsFunc(missing, func(obj plan.MissingObject) bool { return obj.Field == fault.Field })
}

// OnlyWarnings returns a copy for a trial render. It leaves status.policies unchanged, and reports the
// warnings about the change although nothing is applied.
func (c Check) OnlyWarnings(inst Instance) *Check {
	c.policies = inst.OldStatus.Policies
	c.isTrial = true
	return &c
}

// ConfigWarning returns the first configuration warning with the given code, or nil.
func (c Check) ConfigWarning(code finding.Code) *finding.Fault {
	for i := range c.configWarnings {
		if c.configWarnings[i].Code == code {
			return &c.configWarnings[i]
		}
	}
	return nil
}

// updateChangeCondition sets or removes the ChangeWarning condition.
func (c Check) updateChangeCondition(
	conditions []metav1.Condition, stamp condition.Pass, applied bool,
) []metav1.Condition {
	// A change that is reverted before it is applied must not leave its warnings behind.
	if !applied && !c.isTrial {
		return conditions
	}

	// Once a change is applied, no check finds its warnings again. They are kept until the next change.
	if !c.inputsChanged && len(c.changeWarnings) == 0 {
		return conditions
	}

	return c.changeCondition().Set(conditions, stamp)
}

// configCondition returns the ConfigWarning condition. Its warnings last across upgrades, which change the
// versions in their texts.
func configCondition(findings []finding.Fault) condition.Warnings {
	warnings := warningCondition(v2alpha1.ConditionConfigWarning, findings)
	warnings.IgnoreVersions = true
	return warnings
}

// changeCondition returns the ChangeWarning condition.
func (c Check) changeCondition() condition.Warnings {
	return warningCondition(v2alpha1.ConditionChangeWarning, c.changeWarnings)
}

// warningCondition returns a condition that lists the warnings. Its reason is the code of the warnings,
// or the condition's type if their codes differ.
func warningCondition(conditionType string, warnings []finding.Fault) condition.Warnings {
	reason := conditionType
	if codes := codesOf(warnings); len(codes) == 1 {
		reason = string(codes[0])
	}

	return condition.Warnings{Type: conditionType, Reason: reason, Findings: warnings}
}
