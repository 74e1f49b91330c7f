package rules

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

const (
	// templateAlways is the template of a retention rule that retains every artifact that it selects.
	templateAlways = "always"

	unitDays = "days"

	// maxDays is the largest number of days in a time.Duration. With more days, Harbor's cutoff date wraps into the
	// future, and the rule retains nothing.
	maxDays = math.MaxInt64 / int64(24*time.Hour)
	// maxArtifacts is the limit up to which a float64 holds every whole number.
	maxArtifacts = 1 << 53
)

// numberWithUnit matches "50", "365d" and "2 weeks". It captures the digits and the first letter of the unit.
var numberWithUnit = regexp.MustCompile(`^\s*(\d{1,6})\s*(?:([dwy])(?:ays?|eeks?|ears?)?)?\s*$`)

// checkRetention reports retention rules that Harbor applies differently from how they read.
// Such a mistake loses data, because Harbor deletes the artifacts that no rule retains.
func checkRetention(spec v1alpha1.RetentionPolicySpec) []finding.Fault {
	findings := make([]finding.Fault, 0, len(spec.Rules))
	for i, rule := range spec.Rules {
		field := fmt.Sprintf("spec.rules[%d]", i)
		findings = append(findings, checkRetentionRule(field, rule, spec.ProjectRef.Name)...)
	}
	return findings
}

func checkRetentionRule(field string, rule v1alpha1.RetentionRule, project string) []finding.Fault {
	tags := newTagSelectors(field, rule.TagSelectors)
	repositories := newRepositorySelectors(field, rule.ScopeSelectors)

	findings := slices.Concat(
		checkParameter(field+".params", rule),
		tags.checkPatterns(project),
		tags.checkIntersection(),
		tags.checkExtras(),
		repositories.checkPatterns(project),
		repositories.checkIntersection(),
		repositories.checkNoExtras(),
	)
	if rule.Disabled {
		findings = softenForDisabledRule(findings)
	}

	// The reconciler rejects a wrong key even in a disabled rule, so these errors are not lowered.
	return append(findings, checkParameterKeys(field+".params", rule)...)
}

// checkParameterKeys rejects the keys of params that the template does not read.
// A template reads only the key of its own name, as in {template: latestPushedK, params: {latestPushedK: 50}}.
func checkParameterKeys(field string, rule v1alpha1.RetentionRule) []finding.Fault {
	_, takesNumber := parameterOf(rule.Template)

	var findings []finding.Fault
	for key := range rule.Params {
		switch {
		case rule.Template == templateAlways:
			rejection := reject(finding.RuleMisread, field, "the template always takes no parameter")
			findings = append(findings, withRemedy(rejection, "remove %q", key)...)
		case takesNumber && key != rule.Template:
			rejection := reject(finding.RuleMisread, field,
				"unknown key %q; the template %s reads the key %[2]q", key, rule.Template)
			findings = append(findings, rejection...)
		}
	}

	return findings
}

// checkParameter checks that a rule has the number that its template needs.
func checkParameter(field string, rule v1alpha1.RetentionRule) []finding.Fault {
	parameter, takesNumber := parameterOf(rule.Template)
	if !takesNumber {
		return nil
	}

	if len(rule.Params) == 0 {
		rejection := reject(finding.RuleMisread, field,
			"Harbor stores the rule without its number and then fails every run")
		return withRemedy(rejection, "write params: {%s: %d}", rule.Template, parameter.fallback)
	}

	value, isSet := rule.Params[rule.Template]
	if !isSet {
		return nil // checkParameterKeys reports the wrong key.
	}

	return parameter.checkValue(field+"."+rule.Template, decodeParameter(value.Raw))
}

// decodeParameter decodes a value of params. Like the reconciler, it accepts both 10 and {value: 10}.
func decodeParameter(raw []byte) any {
	value := decodeJSON(raw)
	if wrapper, ok := value.(map[string]any); ok {
		return wrapper["value"]
	}
	return value
}

// templateParameter describes the number that a retention template takes.
type templateParameter struct {
	unit string
	// fallback is the number that Harbor uses if the value is negative or not a number.
	fallback int
	// limit is the largest number that does not overflow in Harbor.
	limit int64
}

func parameterOf(template string) (parameter templateParameter, takesNumber bool) {
	switch template {
	case "latestPushedK", "latestPulledN", "latestActiveK":
		return templateParameter{unit: "artifacts", fallback: 10, limit: maxArtifacts}, true
	case "nDaysSinceLastPush", "nDaysSinceLastPull":
		return templateParameter{unit: unitDays, fallback: 30, limit: maxDays}, true
	case "lastXDays":
		return templateParameter{unit: unitDays, fallback: 10, limit: maxDays}, true
	}
	return templateParameter{}, false
}

// checkValue reports a value that is not a whole number between 1 and the parameter's limit.
func (p templateParameter) checkValue(field string, value any) []finding.Fault {
	number, isNumber := value.(float64)
	if !isNumber {
		rejection := reject(finding.RuleMisread, field,
			"%s is not a number, so Harbor falls back to %d %s", quoteJSON(value), p.fallback, p.unit)
		return withRemedy(rejection, "write %s, without quotes or unit", p.suggestNumber(value))
	}

	retainAll := finding.Fix{When: "to retain everything", Do: "use the template always"}
	switch {
	case number < 0:
		rejection := reject(finding.RuleMisread, field,
			"%s is negative, so Harbor falls back to %d %s", quoteJSON(number), p.fallback, p.unit)
		return withFixes(rejection, retainAll)
	case number > float64(p.limit):
		rejection := reject(finding.RuleMisread, field,
			"%s %s overflow in Harbor, which may then retain nothing; the maximum is %d",
			quoteJSON(number), p.unit, p.limit)
		return withFixes(rejection, retainAll)
	case number != math.Trunc(number):
		rejection := reject(finding.RuleMisread, field, "Harbor rounds %v down to %.0f", number, math.Trunc(number))
		return withRemedy(rejection, "write a whole number, such as %.0f", math.Ceil(number))
	case number == 0:
		warning := warn(finding.RuleMisread, field, "0 retains nothing, it does not mean unlimited")
		return withFixes(warning, retainAll)
	}

	return nil
}

// suggestNumber returns the number that a string stands for, such as "14" for "2 weeks".
// For a value that it cannot convert, it describes the expected number instead.
func (p templateParameter) suggestNumber(value any) string {
	description := "a whole number of " + p.unit

	text, _ := value.(string)
	match := numberWithUnit.FindStringSubmatch(text)
	if match == nil {
		return description
	}

	number, err := strconv.Atoi(match[1])
	if err != nil {
		return description
	}

	timeUnit := match[2]
	switch {
	case timeUnit == "":
		return strconv.Itoa(number)
	case p.unit == unitDays:
		daysPerUnit := map[string]int{"d": 1, "w": 7, "y": 365}
		return strconv.Itoa(number * daysPerUnit[timeUnit])
	default:
		return description
	}
}
