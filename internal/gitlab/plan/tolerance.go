package plan

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Checked is what the check of an applied plan found. It is stored in the Secret of what was last
// applied, because an identity is a digest of a value that may be secret.
type Checked struct {
	// Inputs is a digest of the spec, the values and the chart version.
	Inputs string `json:"inputs"`
	// Errors are the identities of the errors that it was applied with.
	Errors []string `json:"errors,omitempty"`
}

// Checked returns the record of a plan that is applied in spite of errors.
func (p *Plan) Checked(errors []finding.Fault) Checked {
	return Checked{
		Inputs: values.Digest(map[string]any{"spec": p.Resource.spec(), "values": p.ValuesDigest(), "chart": p.Target}),
		Errors: finding.Identities(errors),
	}
}

// Tolerance tells the errors of a release that runs from those that a change brings.
type Tolerance struct {
	// Unchanged says that the plan is the one that was applied, so that it brings none.
	Unchanged bool
	// Known says that there is a record, and Errors are the identities in it.
	Known  bool
	Errors []string
}

// Tolerance compares a plan with the record.
func (c Checked) Tolerance(next *Plan) Tolerance {
	return Tolerance{Unchanged: c.Inputs == next.Checked(nil).Inputs, Known: true, Errors: c.Errors}
}

// New returns the errors that are not on record. One on record excuses one of them.
func (t Tolerance) New(errors []finding.Fault) []finding.Fault {
	if t.Unchanged {
		return nil
	}
	var out []finding.Fault
	unused := slices.Clone(t.Errors)
	for i, identity := range finding.Identities(errors) {
		if at := slices.Index(unused, identity); at >= 0 {
			unused = slices.Delete(unused, at, at+1)
		} else {
			out = append(out, errors[i])
		}
	}
	return out
}
