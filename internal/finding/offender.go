package finding

import (
	"slices"
	"strings"
)

// Offender identifies a policy violation across updates of a release, so that a violation which an update
// introduces can be told from one that the release already had.
type Offender struct {
	// Rule names the policy and its rule, such as production/spec.validations[0].
	Rule string
	// Place is a digest of the offending object and field, or of the path in the chart values.
	Place string
	// Value is a digest of the offending value. An empty Value matches any value.
	Value string
	// Chart is a digest that identifies the chart version. It is set only if the chart contributes to the
	// value, which may then change with the version, as image tags do.
	Chart string
}

// String returns the form in which an offender is stored: RULE#PLACE.VALUE.CHART.
func (o Offender) String() string {
	return o.Rule + "#" + o.Place + "." + o.Value + "." + o.Chart
}

// ParseOffender parses the result of Offender.String. Missing parts stay empty.
func ParseOffender(text string) Offender {
	rule, rest, _ := strings.Cut(text, "#")
	place, rest, _ := strings.Cut(rest, ".")
	value, chart, _ := strings.Cut(rest, ".")
	return Offender{Rule: rule, Place: place, Value: value, Chart: chart}
}

// ExistingOffenders reports, for each offender in after, whether it already occurs in before.
// Both lists are in the stored form. Each old offender matches at most one new offender.
func ExistingOffenders(before, after []string) []bool {
	unmatched := offendersByLocation{}
	for _, text := range before {
		offender := ParseOffender(text)
		unmatched[offender.location()] = append(unmatched[offender.location()], offender)
	}

	// Equal values are paired first, so that a loose match cannot use up the partner of an exact match.
	existed := make([]bool, len(after))
	for i, text := range after {
		existed[i] = unmatched.removeMatch(ParseOffender(text), haveEqualValues)
	}
	for i, text := range after {
		if !existed[i] {
			existed[i] = unmatched.removeMatch(ParseOffender(text), haveCompatibleValues)
		}
	}

	return existed
}

// offendersByLocation groups the offenders that break the same rule in the same place.
type offendersByLocation map[string][]Offender

func (o Offender) location() string { return o.Rule + o.Place }

// removeMatch removes the first offender that matches the wanted offender, and reports whether there was one.
func (m offendersByLocation) removeMatch(wanted Offender, matches func(a, b Offender) bool) bool {
	candidates := m[wanted.location()]
	i := slices.IndexFunc(candidates, func(candidate Offender) bool { return matches(candidate, wanted) })
	if i < 0 {
		return false
	}

	m[wanted.location()] = slices.Delete(candidates, i, i+1)
	return true
}

func haveEqualValues(a, b Offender) bool { return a.Value == b.Value }

// haveCompatibleValues also accepts an empty value, and a difference that a new chart version can explain.
func haveCompatibleValues(a, b Offender) bool {
	matchesAnyValue := a.Value == "" || b.Value == ""
	chartChanged := a.Chart != "" && b.Chart != "" && a.Chart != b.Chart
	return haveEqualValues(a, b) || matchesAnyValue || chartChanged
}
