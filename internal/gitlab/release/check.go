package release

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Check is the verdict on the plan that a reconcile applies.
type Check struct {
	// Secrets are those in the values of the plan.
	Secrets values.Redactor

	// The digests of the values and the policies go into the status, and checked into the copy of the applied objects.
	effectiveDigest, writtenDigest string
	policies                       *v2alpha1.PolicyStatus
	checked                        plan.Checked
	// config are the warnings about the configuration, and change those about the step that leads to it.
	config, change []finding.Fault
	// changed says that the values or the chart are not those of the last reconcile.
	changed bool
	// skipped names the rendered objects that an administrator creates. Most charts have some, so
	// only an event names them.
	skipped string
	// skippedDigest identifies those objects in the status.
	skippedDigest string
}

// CheckRequest is a plan that was reviewed.
type CheckRequest struct {
	Target  Target
	Plan    plan.Plan
	Verdict finding.Verdict
	Checked plan.Checked
	// Outcome says whether the findings stop the reconcile.
	Outcome outcome.Outcome
}

// NewCheck keeps the findings that do not stop the reconcile: warnings, and the errors that a
// running release goes on with. Missing objects have a condition of their own.
func NewCheck(inst Instance, req CheckRequest) *Check {
	c := &Check{
		Secrets:         RedactorOf(req.Plan),
		effectiveDigest: req.Plan.ValuesDigest(),
		writtenDigest:   req.Plan.WrittenDigest(),
		policies:        inst.policiesAfter(req.Plan, req.Target.Part),
		checked:         req.Checked,
	}
	c.changed = inst.OldStatus.EffectiveValuesDigest != c.effectiveDigest ||
		inst.OldStatus.RanVersion() != req.Target.Version()
	faults := req.Verdict.Faults
	if req.Outcome.Stops() {
		faults = req.Verdict.Warnings()
	}

	faults = slices.DeleteFunc(slices.Clone(faults), func(f finding.Fault) bool {
		return f.Code == finding.ReferenceMissing &&
			slices.ContainsFunc(req.Plan.Missing, func(m plan.MissingObject) bool {
				return m.Field == f.Field
			})
	})
	for _, f := range faults {
		switch {
		case f.Code == finding.ObjectSkipped:
			c.skipped = f.Explanation().Text()
			c.skippedDigest = plan.SkippedDigest(f)
		case f.Code == finding.UpdateRefused: // The API server gives its own answer in this pass.
		case f.Transition:
			c.change = append(c.change, f)
		default:
			c.config = append(c.config, f)
		}
	}

	return c
}

// WithOldValues returns the check of a plan whose values are not applied, so that the status keeps its digests.
func (c Check) WithOldValues(inst Instance) *Check {
	c.effectiveDigest = inst.OldStatus.EffectiveValuesDigest
	c.writtenDigest = inst.OldStatus.WrittenValuesDigest
	return &c
}

// OnlyWarnings returns the check of a plan that was only tried. The status keeps its policies too.
func (c Check) OnlyWarnings(inst Instance) *Check {
	c.policies = inst.OldStatus.Policies
	return c.WithOldValues(inst)
}

// ConfigWarning returns the first warning of a code about the configuration, or nil.
func (c Check) ConfigWarning(code finding.Code) *finding.Fault {
	if at := slices.IndexFunc(c.config, func(f finding.Fault) bool { return f.Code == code }); at >= 0 {
		return &c.config[at]
	}
	return nil
}

// conditions sets or removes the conditions of the warnings. No check finds the warnings of
// a change once it is applied, so they stay until the next change.
func (c Check) conditions(list []metav1.Condition, at condition.Pass) []metav1.Condition {
	list = withWarnings(list, at, v2alpha1.ConditionConfigWarning, c.config)
	if c.changed || len(c.change) > 0 {
		list = withWarnings(list, at, v2alpha1.ConditionChangeWarning, c.change)
	}
	return list
}

// withWarnings sets a condition that lists findings, or removes it for none. Its reason is the code
// that all have in common.
func withWarnings(
	list []metav1.Condition,
	at condition.Pass,
	conditionType string,
	faults []finding.Fault,
) []metav1.Condition {
	if len(faults) == 0 {
		return condition.Without(list, conditionType)
	}

	reason := string(faults[0].Code)
	found := make([]string, len(faults))
	for i, f := range finding.StandInOnce(faults) {
		found[i] = f.Field + ": " + f.Text()
		if f.Code != faults[0].Code {
			reason = conditionType
		}
	}

	return condition.Merge(list, at, metav1.Condition{
		Type:    conditionType,
		Status:  metav1.ConditionTrue,
		Reason:  reason,
		Message: condition.Join(found),
	})
}
