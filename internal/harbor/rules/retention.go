package rules

import (
	"encoding/json"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// parameter describes the number that a retention template takes.
type parameter struct {
	unit string
	// fallback is what Harbor uses in place of anything but a non-negative number.
	fallback int
	// limit is the largest number that does not overflow in Harbor.
	limit int64
}

const days = "days"

func parameterOf(template string) (parameter, bool) {
	// Harbor turns days into a time.Duration. Past its range the cutoff wraps into the future, and nothing is retained.
	const maxDays = math.MaxInt64 / int64(24*time.Hour)
	switch template {
	case "latestPushedK", "latestPulledN", "latestActiveK":
		return parameter{"artifacts", 10, 1 << 53}, true
	case "nDaysSinceLastPush", "nDaysSinceLastPull":
		return parameter{days, 30, maxDays}, true
	case "lastXDays":
		return parameter{days, 10, maxDays}, true
	}
	return parameter{}, false
}

func checkRetention(spec v1alpha1.RetentionPolicySpec) []finding.Fault {
	out := make([]finding.Fault, 0, len(spec.Rules))
	for i, rule := range spec.Rules {
		field := fmt.Sprintf("spec.rules[%d]", i)
		ofTags, ofRepositories := selectorLists(field, rule.TagSelectors, rule.ScopeSelectors)
		found := slices.Concat(
			checkParameter(field+".params", rule),
			ofTags.checkEach(spec.ProjectRef.Name),
			ofTags.checkIntersection(),
			ofTags.checkExtras(),
			ofRepositories.checkEach(
				spec.ProjectRef.Name,
			),
			ofRepositories.checkIntersection(),
			ofRepositories.checkNoExtras(),
		)
		if rule.Disabled {
			found = ofDisabledRule(found)
		}
		out = append(append(out, found...), checkParameterKey(field+".params", rule)...)
	}

	return out
}

// checkParameterKey reports what the reconciler rejects, in a disabled rule too.
func checkParameterKey(field string, rule v1alpha1.RetentionRule) []finding.Fault {
	var out []finding.Fault
	_, takesNumber := parameterOf(rule.Template)
	for key := range rule.Params {
		switch {
		case rule.Template == always:
			out = append(out, advise(reject(finding.RuleMisread, field, "the template always takes no parameter"),
				"remove %q", key)...)
		case takesNumber && key != rule.Template:
			out = append(
				out,
				reject(
					finding.RuleMisread,
					field,
					"unknown key %q; the template %s reads the key %[2]q",
					key,
					rule.Template,
				)...)
		}
	}
	return out
}

func checkParameter(field string, rule v1alpha1.RetentionRule) []finding.Fault {
	p, takesNumber := parameterOf(rule.Template)
	if takesNumber && len(rule.Params) == 0 {
		return advise(
			reject(finding.RuleMisread, field, "Harbor stores the rule without its number and then fails every run"),
			"write params: {%s: %d}",
			rule.Template,
			p.fallback,
		)
	}
	written, found := rule.Params[rule.Template]
	if !takesNumber || !found {
		return nil
	}
	return p.check(field+"."+rule.Template, parameterValue(written.Raw))
}

func parameterValue(raw []byte) any {
	value := decode(raw)
	if nested, ok := value.(map[string]any); ok {
		return nested["value"] // The reconciler unwraps {value: 10}.
	}
	return value
}

func (p parameter) check(field string, value any) []finding.Fault {
	keepAll := finding.Fix{When: "to retain everything", Do: "use the template always"}

	switch n, isNumber := value.(float64); {
	case !isNumber:
		return advise(
			reject(
				finding.RuleMisread,
				field,
				"%s is not a number, so Harbor falls back to %d %s",
				encode(value),
				p.fallback,
				p.unit,
			),
			"write %s",
			p.correction(value),
		)
	case n < 0:
		return withFixes(
			reject(
				finding.RuleMisread,
				field,
				"%s is negative, so Harbor falls back to %d %s",
				encode(n),
				p.fallback,
				p.unit,
			),
			keepAll,
		)
	case n > float64(p.limit):
		return withFixes(
			reject(
				finding.RuleMisread,
				field,
				"%s %s overflow in Harbor, which may then retain nothing; the maximum is %d",
				encode(n),
				p.unit,
				p.limit,
			),
			keepAll,
		)
	case n != math.Trunc(n):
		return advise(reject(finding.RuleMisread, field, "Harbor rounds %v down to %.0f", n, math.Trunc(n)),
			"write a whole number, such as %.0f", math.Ceil(n))
	case n == 0:
		return withFixes(warn(finding.RuleMisread, field, "0 retains nothing, it does not mean unlimited"),
			keepAll)
	}

	return nil
}

var numberWithUnit = regexp.MustCompile(`^\s*(\d{1,6})\s*(?:([dwy])(?:ays?|eeks?|ears?)?)?\s*$`)

// correction returns the number that a string such as "50" or "2w" stands for.
func (p parameter) correction(value any) string {
	text, _ := value.(string)
	if m := numberWithUnit.FindStringSubmatch(text); m != nil && (m[2] == "" || p.unit == days) {
		if n, err := strconv.Atoi(m[1]); err == nil {
			return strconv.Itoa(n*map[string]int{"": 1, "d": 1, "w": 7, "y": 365}[m[2]]) + ", without quotes or unit"
		}
	}
	return "a whole number of " + p.unit + ", without quotes or unit"
}

// decode returns the value of a schemaless field; nil for null.
func decode(raw []byte) any {
	var value any
	if json.Unmarshal(raw, &value) != nil {
		return nil
	}
	return value
}

// encode returns the start of a value's JSON, for a message.
func encode(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		return "the value"
	}
	return fmt.Sprintf("%.80s", text)
}
