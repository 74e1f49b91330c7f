package applicationset

import (
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Selectors are those of the clusters generators of a set. They limit the values that the
// placeholder of a label can have.
type Selectors struct{ selections []selection }

var (
	// labelAction matches an action of a template that may read a label, and plainAction an action
	// that only prints a parameter.
	labelAction = regexp.MustCompile(`\{\{[^}]*\b(metadata|values)\b[^}]*\}\}`)
	plainAction = regexp.MustCompile(`^\{\{-?\s*([\w./-]+|index [\w.]+( "[^"]*")+)\s*-?\}\}$`)
)

// selectorsOf returns none if a template may compute a text from a label, because that text has the
// placeholder of the label.
func selectorsOf(spec map[string]any) Selectors {
	for _, written := range values.All[string](spec, nil) {
		for _, action := range labelAction.FindAllString(written, -1) {
			if !plainAction.MatchString(action) {
				return Selectors{}
			}
		}
	}
	return Selectors{selections("spec", spec, nil)}
}

// RuleOut reports whether no selected cluster has the labels that make a text with placeholders equal to a name.
func (s Selectors) RuleOut(pattern, name string) bool {
	allows := func(one selection) bool {
		return !slices.ContainsFunc(one.requirements, func(r requirement) bool { return r.rulesOut(pattern, name) })
	}
	return len(s.selections) > 0 && !slices.ContainsFunc(s.selections, allows)
}

func (r requirement) rulesOut(pattern, name string) bool {
	label := mark("metadata.labels." + r.key)
	isOfLabels := strings.Contains(r.field, ".clusters.selector")
	isTemplated := slices.ContainsFunc(r.values, func(value any) bool {
		return unknownText(text(value)) || strings.Contains(text(value), "{{")
	})
	if !isOfLabels || isTemplated || !strings.Contains(pattern, label) {
		return false
	}

	with := func(value any) string { return strings.ReplaceAll(pattern, label, text(value)) }
	switch r.operator {
	case "In":
		return !slices.ContainsFunc(r.values, func(value any) bool { return NewWildcard(with(value)).Matches(name) })
	case "NotIn":
		return slices.ContainsFunc(r.values, func(value any) bool { return with(value) == name })
	}

	return false
}
