package applicationset

import (
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Selectors holds the label selectors of an ApplicationSet's clusters generators. They limit the values of a label
// even if the clusters are unknown: with "env In (dev, prod)", the path "apps/⟦metadata.labels.env⟧" cannot be
// "apps/base". The zero value rules out nothing.
type Selectors struct {
	selections []clusterSelection
}

var (
	// actionReadingLabels matches a template action that may read a label, directly or through the generator's values.
	actionReadingLabels = regexp.MustCompile(`\{\{[^}]*\b(metadata|values)\b[^}]*\}\}`)
	// printOnlyAction matches an action that prints a parameter unchanged, such as {{ .metadata.labels.env }} or
	// {{ index .metadata.labels "env" }}.
	printOnlyAction = regexp.MustCompile(`^\{\{-?\s*([\w./-]+|index [\w.]+( "[^"]*")+)\s*-?\}\}$`)
)

// readSelectors returns the selectors in an ApplicationSet's spec.
//
// It returns none if a template may transform a label, as {{ .metadata.labels.env | upper }} does. The result gets
// the label's placeholder, but can have other values than the selector allows.
func readSelectors(spec map[string]any) Selectors {
	for _, source := range values.All[string](spec, nil) {
		for _, action := range actionReadingLabels.FindAllString(source, -1) {
			if !printOnlyAction.MatchString(action) {
				return Selectors{}
			}
		}
	}
	return Selectors{selections: clusterSelections("spec", spec, nil)}
}

// RuleOut reports whether a pattern with placeholders cannot equal the name for any selected cluster.
func (s Selectors) RuleOut(pattern, name string) bool {
	if len(s.selections) == 0 {
		return false
	}

	rulesOut := func(required requirement) bool { return required.rulesOut(pattern, name) }
	for _, selection := range s.selections {
		if !slices.ContainsFunc(selection.requirements, rulesOut) {
			return false
		}
	}
	return true
}

// rulesOut reports whether no label value that meets the requirement makes the pattern equal to the name.
func (r requirement) rulesOut(pattern, name string) bool {
	// A selector beside the generator matches parameters. Only the selector inside "clusters" matches labels.
	selectsByLabel := strings.Contains(r.field, ".clusters.selector")
	placeholder := mark("metadata.labels." + r.key)
	if !selectsByLabel || !strings.Contains(pattern, placeholder) {
		return false
	}

	candidates := make([]string, 0, len(r.values))
	for _, value := range asStrings(r.values) {
		if values.Unknown(value) || strings.Contains(value, "{{") {
			return false
		}
		candidates = append(candidates, strings.ReplaceAll(pattern, placeholder, value))
	}

	switch r.operator {
	case operatorIn:
		mayEqualName := func(candidate string) bool { return NewWildcard(candidate).Matches(name) }
		return !slices.ContainsFunc(candidates, mayEqualName)
	case operatorNotIn:
		return slices.Contains(candidates, name)
	default:
		return false
	}
}
