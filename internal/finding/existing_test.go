package finding_test

import (
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestExisting(t *testing.T) {
	type faults = []finding.Fault
	of := func(code finding.Code, field, value string) finding.Fault {
		return finding.Fault{Code: code, Field: field, Value: value}
	}
	at := func(field, value string) finding.Fault { return of(finding.SchemaViolation, field, value) }
	violated := func(field, offender string) finding.Fault { return of(finding.PolicyViolated, field, offender) }
	uncertain := at("a", "x")
	uncertain.Severity = finding.Warning
	for name, c := range map[string]struct {
		before, after faults
		want          []bool
	}{
		"another value, field or code":  {faults{at("a", "x")}, faults{at("a", "y"), at("b", "x"), of(finding.HostInvalid, "a", "x"), at("a", "x")}, []bool{false, false, false, true}},
		"a digit in a key":              {faults{at("s1", "x")}, faults{at("s2", "x")}, []bool{false}},
		"an item moves up":              {faults{at("l[0]", "x"), at("l[1]", "y")}, faults{at("l[0]", "y")}, []bool{true}},
		"an item is copied":             {faults{at("l[1]", "x")}, faults{at("l[0]", "x"), at("l[1]", "x")}, []bool{false, true}},
		"a warning becomes certain":     {faults{uncertain}, faults{at("a", "x")}, []bool{false}},
		"a line moves":                  {faults{{Message: "a.yaml:3: no"}}, faults{{Message: "b.yaml:3: no"}, {Message: "a.yaml:9: no"}}, []bool{false, true}},
		"an object is traced elsewhere": {faults{of(finding.ObjectInvalid, "spec", "x")}, faults{of(finding.ObjectInvalid, "a", "x")}, []bool{true}},
		"an offender under a new chart": {faults{violated("a", "r#p.v.c")}, faults{violated("a", "r#q.v.c"), violated("b", "r#p.w.d")}, []bool{false, true}},
		"an offender of another rule":   {faults{violated("a", "r[0]#p.v.c")}, faults{violated("a", "r[1]#p.v.c")}, []bool{false}},
	} {
		if got := finding.Existing(c.before, c.after); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestRatchetKeepsErrorsOfTheChange(t *testing.T) {
	both := []finding.Fault{{Field: "a"}, {Field: "b", Transition: true}}
	if got := finding.Ratchet(both, both); got[0].Severity != finding.Warning || got[1].Severity != finding.Error || both[0].Severity != finding.Error {
		t.Errorf("got %v from %v", got, both)
	}
}
