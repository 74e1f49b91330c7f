package finding

import (
	"slices"
	"strings"
)

// Offender identifies a policy violation across updates of a release. All fields but Rule are digests.
type Offender struct {
	// Rule is the policy with its rule, such as production/spec.validations[0].
	Rule string
	// Place is the object and field, or the path in the values.
	Place string
	// Value is what stands there. Empty matches any value.
	Value string
	// Chart is set where the chart has a part in the value: under another chart version the value
	// may differ, as image tags do.
	Chart string
}

// String returns the form in which an offender is stored: RULE#PLACE.VALUE.CHART.
func (o Offender) String() string { return o.Rule + "#" + o.Place + "." + o.Value + "." + o.Chart }

// ParseOffender reads the stored form.
func ParseOffender(text string) Offender {
	var o Offender
	o.Rule, text, _ = strings.Cut(text, "#")
	o.Place, text, _ = strings.Cut(text, ".")
	o.Value, o.Chart, _ = strings.Cut(text, ".")
	return o
}

// ExistingOffenders reports for each offender of after whether before has it too. One of before
// excuses only one of after.
func ExistingOffenders(before, after []string) []bool {
	unused := map[string][]Offender{}
	for _, text := range before {
		o := ParseOffender(text)
		unused[o.Rule+o.Place] = append(unused[o.Rule+o.Place], o)
	}

	out := make([]bool, len(after))
	for _, exact := range []bool{true, false} {
		for i, text := range after {
			o := ParseOffender(text)
			at := slices.IndexFunc(unused[o.Rule+o.Place], func(old Offender) bool {
				return old.Value == o.Value ||
					(!exact && (old.Value == "" || o.Value == "" || (old.Chart != o.Chart && old.Chart != "" && o.Chart != "")))
			})
			if at >= 0 && !out[i] {
				out[i], unused[o.Rule+o.Place] = true, slices.Delete(unused[o.Rule+o.Place], at, at+1)
			}
		}
	}

	return out
}
