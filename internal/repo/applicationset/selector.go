package applicationset

import (
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// The operators of a label selector.
const (
	operatorIn           = "In"
	operatorNotIn        = "NotIn"
	operatorExists       = "Exists"
	operatorDoesNotExist = "DoesNotExist"
)

const matchLabelsField = ".matchLabels"

// requirement is one condition of a generator's selector. The selectors of Kubernetes do not fit here, because a
// parameter may be unknown, or hold a value that no label can, such as a URL.
type requirement struct {
	// field locates the condition in its selector, such as ".matchExpressions[0]".
	field    string
	key      string
	operator string
	values   []any
}

// parseSelector returns the conditions of a selector. An entry of matchLabels becomes "In" with one value.
func parseSelector(selector map[string]any) []requirement {
	labels := table(selector["matchLabels"])
	expressions := list(selector["matchExpressions"])

	requirements := make([]requirement, 0, len(labels)+len(expressions))
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		requirements = append(requirements, requirement{
			field:    matchLabelsField,
			key:      key,
			operator: operatorIn,
			values:   []any{text(labels[key])},
		})
	}
	for i, entry := range expressions {
		expression := table(entry)
		requirements = append(requirements, requirement{
			field:    fmt.Sprintf(".matchExpressions[%d]", i),
			key:      fmt.Sprint(expression["key"]),
			operator: text(expression["operator"]),
			values:   list(expression["values"]),
		})
	}
	return requirements
}

// filterBySelector keeps the parameter sets that may match the selector. An uncertain match is kept as assumed.
func filterBySelector(generated []parameters, selector map[string]any) []parameters {
	if len(selector) == 0 {
		return generated
	}

	selected := make([]parameters, 0, len(generated))
	for _, params := range generated {
		mayMatch, certain := matchSelector(selector, params)
		if mayMatch {
			params.assumed = params.assumed || !certain
			selected = append(selected, params)
		}
	}
	return selected
}

// matchSelector matches parameters against a selector. A condition on an unknown value counts as met, and makes a
// match uncertain.
func matchSelector(selector map[string]any, params parameters) (mayMatch, certain bool) {
	flatValues := flattened(params.values)

	certain = true
	for _, required := range parseSelector(selector) {
		conditionIsUnknown := HasMark(required.key) || containsMark(required.values)
		if conditionIsUnknown || params.isUnknownName(required.key, flatValues) {
			certain = false
			continue
		}
		if !required.isMetBy(flatValues) {
			return false, true
		}
	}
	return true, certain
}

func (r requirement) isMetBy(flatValues map[string]any) bool {
	value, exists := flatValues[r.key]
	isListed := exists && slices.Contains(r.values, value)

	switch r.operator {
	case operatorIn:
		return isListed
	case operatorNotIn:
		return !isListed
	case operatorExists:
		return exists
	case operatorDoesNotExist:
		return !exists
	default:
		return false
	}
}

// validateSelector reports the first condition that validate refuses, and returns whether the selector is valid.
func (e *expansion) validateSelector(field string, selector map[string]any, validate func(requirement) error) bool {
	for _, required := range parseSelector(selector) {
		if HasMark(required.key) || HasMark(required.operator) {
			continue // The condition depends on an unknown parameter.
		}
		if err := validate(required); err != nil {
			e.problem(field+required.field, err.Error())
			return false
		}
	}
	return true
}

// validate applies the rules that Argo CD has for every selector.
func (r requirement) validate() error {
	takesValues := r.operator == operatorIn || r.operator == operatorNotIn
	testsExistence := r.operator == operatorExists || r.operator == operatorDoesNotExist

	switch {
	case !takesValues && !testsExistence:
		return fmt.Errorf("operator %q must be In, NotIn, Exists or DoesNotExist", r.operator)
	case len(validation.IsQualifiedName(r.key)) > 0:
		return fmt.Errorf("%q is not a valid label key", r.key)
	case takesValues && len(r.values) == 0:
		return fmt.Errorf("operator %s needs values", r.operator)
	case testsExistence && len(r.values) > 0:
		return fmt.Errorf("operator %s takes no values", r.operator)
	default:
		return nil
	}
}

// validateForLabels is for the selector of a clusters generator, whose values must also be valid label values.
func (r requirement) validateForLabels() error {
	if err := r.validate(); err != nil {
		return err
	}

	for _, value := range asStrings(r.values) {
		if !values.Unknown(value) && len(validation.IsValidLabelValue(value)) > 0 {
			return fmt.Errorf("%q is not a valid label value", value)
		}
	}
	return nil
}
