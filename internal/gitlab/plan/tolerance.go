package plan

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Checked records the errors that a release had when it was last applied. The reconciler tolerates these errors later,
// so that a stricter operator version does not block a running release.
//
// The record is stored in a Secret with the applied objects, because its digests may be derived from secret values.
type Checked struct {
	// Inputs is a digest of the spec, the values and the chart version.
	Inputs string `json:"inputs"`
	// Errors identifies each error by a digest; see finding.Identities.
	Errors []string `json:"errors,omitempty"`
	// Warnings holds the codes in the ConfigWarning condition. It is nil if an older operator wrote the record.
	Warnings []finding.Code `json:"warnings,omitzero"`
	// Warned identifies each warning as if it were a preventive error, which a newer operator can make of it.
	// It is nil if an older operator wrote the record.
	Warned []string `json:"warned,omitzero"`
}

// Checked returns the record to store when the plan is applied despite the given errors and warnings.
func (p *Plan) Checked(tolerated, warnings []finding.Fault) Checked {
	var raised []finding.Fault
	for _, warning := range warnings {
		if !warning.Transition {
			raised = append(raised, warning.AsPreventive())
		}
	}

	return Checked{
		Inputs: p.checkedInputsDigest(),
		Errors: finding.Identities(tolerated),
		Warned: finding.Identities(raised),
	}
}

func (p *Plan) checkedInputsDigest() string {
	return values.Digest(map[string]any{"spec": p.Resource.spec(), "values": p.ValuesDigest(), "chart": p.Target})
}

// Tolerance separates the errors that a running release already has from the errors that a change introduces.
type Tolerance struct {
	// Unchanged is true if the plan equals the last applied plan, in which case no error is new.
	Unchanged bool
	// Known is true if there is a record of the last apply.
	Known bool
	// Errors holds the identities of the errors in that record.
	Errors []string
	// Warned holds the identities of the preventive errors that were warnings in that record.
	Warned []string
	// LacksWarned is true if the record is too old to identify its warnings. Any preventive error may have been one.
	LacksWarned bool
}

// Tolerance returns the Tolerance that the record grants to the next plan.
func (c Checked) Tolerance(next *Plan) Tolerance {
	return Tolerance{
		Unchanged:   c.Inputs == next.checkedInputsDigest(),
		Known:       true,
		Errors:      c.Errors,
		Warned:      c.Warned,
		LacksWarned: c.Warned == nil,
	}
}

// NewErrors returns the errors that the change introduces.
// Each recorded error excuses only one error, so a second occurrence of the same mistake is new.
func (t Tolerance) NewErrors(faults []finding.Fault) []finding.Fault {
	if t.Unchanged {
		return nil
	}

	toleratedCount := map[string]int{}
	for _, identity := range slices.Concat(t.Errors, t.Warned) {
		toleratedCount[identity]++
	}

	var newErrors []finding.Fault
	for i, identity := range finding.Identities(faults) {
		mayHaveBeenWarning := faults[i].Preventive && t.LacksWarned
		if toleratedCount[identity] > 0 || mayHaveBeenWarning {
			toleratedCount[identity]--
			continue
		}
		newErrors = append(newErrors, faults[i])
	}
	return newErrors
}
