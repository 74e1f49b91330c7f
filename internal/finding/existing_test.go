package finding_test

import (
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestExistingTellsOldFindingsFromThoseThatAChangeAdds(t *testing.T) {
	tests := []struct {
		name         string
		before       []finding.Fault
		after        []finding.Fault
		wantExisting []bool // One for each finding in after.
	}{
		{
			name:   "a finding with another value, field or code is new",
			before: []finding.Fault{schemaViolation("a", "x")},
			after: []finding.Fault{
				schemaViolation("a", "y"),
				schemaViolation("b", "x"),
				{Code: finding.HostInvalid, Field: "a", Value: "x"},
				schemaViolation("a", "x"),
			},
			wantExisting: []bool{false, false, false, true},
		},
		{
			name:         "a key that differs in a digit is new",
			before:       []finding.Fault{schemaViolation("s1", "x")},
			after:        []finding.Fault{schemaViolation("s2", "x")},
			wantExisting: []bool{false},
		},
		{
			name:         "a list item that moves up is old",
			before:       []finding.Fault{schemaViolation("l[0]", "x"), schemaViolation("l[1]", "y")},
			after:        []finding.Fault{schemaViolation("l[0]", "y")},
			wantExisting: []bool{true},
		},
		{
			name:         "a copy of a list item is new",
			before:       []finding.Fault{schemaViolation("l[1]", "x")},
			after:        []finding.Fault{schemaViolation("l[0]", "x"), schemaViolation("l[1]", "x")},
			wantExisting: []bool{false, true},
		},
		{
			name: "an error that was a warning is new",
			before: []finding.Fault{
				{Code: finding.SchemaViolation, Field: "a", Value: "x", Severity: finding.Warning},
			},
			after:        []finding.Fault{schemaViolation("a", "x")},
			wantExisting: []bool{false},
		},
		{
			name:         "a message about another file is new, and one about another line is old",
			before:       []finding.Fault{{Message: "a.yaml:3: no"}},
			after:        []finding.Fault{{Message: "b.yaml:3: no"}, {Message: "a.yaml:9: no"}},
			wantExisting: []bool{false, true},
		},
		{
			name:         "an invalid object that is traced to another field is old",
			before:       []finding.Fault{{Code: finding.ObjectInvalid, Field: "spec", Value: "x"}},
			after:        []finding.Fault{{Code: finding.ObjectInvalid, Field: "a", Value: "x"}},
			wantExisting: []bool{true},
		},
		{
			name: "a violation in another place is new, and one whose value changes with the chart is old",
			before: []finding.Fault{
				policyViolation("a", finding.Offender{Rule: "r", Place: "p", Value: "v", Chart: "c"}),
			},
			after: []finding.Fault{
				policyViolation("a", finding.Offender{Rule: "r", Place: "q", Value: "v", Chart: "c"}),
				policyViolation("b", finding.Offender{Rule: "r", Place: "p", Value: "w", Chart: "d"}),
			},
			wantExisting: []bool{false, true},
		},
		{
			name: "a violation of another rule is new",
			before: []finding.Fault{
				policyViolation("a", finding.Offender{Rule: "r[0]", Place: "p", Value: "v", Chart: "c"}),
			},
			after: []finding.Fault{
				policyViolation("a", finding.Offender{Rule: "r[1]", Place: "p", Value: "v", Chart: "c"}),
			},
			wantExisting: []bool{false},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := finding.Existing(tt.before, tt.after); !slices.Equal(got, tt.wantExisting) {
				t.Errorf("Existing() = %v, want %v", got, tt.wantExisting)
			}
		})
	}
}

func TestRatchetLowersOldErrorsExceptThoseAboutTheUpdateItself(t *testing.T) {
	faults := []finding.Fault{{Field: "a"}, {Field: "b", Transition: true}}

	ratcheted := finding.Ratchet(faults, faults)

	if got := ratcheted[0].Severity; got != finding.Warning {
		t.Errorf("severity of the old error = %s, want warning", got)
	}
	if got := ratcheted[1].Severity; got != finding.Error {
		t.Errorf("severity of the error about the update = %s, want error", got)
	}
	if got := faults[0].Severity; got != finding.Error {
		t.Errorf("severity in the caller's slice = %s, want it to stay error", got)
	}
}

// schemaViolation returns an error about the value of a field.
func schemaViolation(field, value string) finding.Fault {
	return finding.Fault{Code: finding.SchemaViolation, Field: field, Value: value}
}

// policyViolation returns a policy's error about an offender, traced to a field.
func policyViolation(field string, offender finding.Offender) finding.Fault {
	return finding.Fault{Code: finding.PolicyViolated, Field: field, Value: offender.String()}
}
