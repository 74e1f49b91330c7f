package applicationset

import (
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation"
)

// selected returns the parameters that a selector chooses. Those that are not known may be chosen.
func selected(found []parameters, selector map[string]any) []parameters {
	if len(selector) == 0 {
		return found
	}
	out := make([]parameters, 0, len(found))
	for _, p := range found {
		if matched, certain := matches(selector, p); matched {
			p.assumed = p.assumed || !certain
			out = append(out, p)
		}
	}
	return out
}

// requirement is one condition of a label selector.
type requirement struct {
	field, key, operator string
	values               []any
}

func requirementsOf(selector map[string]any) []requirement {
	labels := table(selector["matchLabels"])
	expressions := list(selector["matchExpressions"])
	out := make([]requirement, 0, len(labels)+len(expressions))
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		out = append(out, requirement{".matchLabels", key, "In", []any{text(labels[key])}})
	}
	for i, entry := range expressions {
		e := table(entry)
		out = append(
			out,
			requirement{
				fmt.Sprintf(".matchExpressions[%d]", i),
				fmt.Sprint(e["key"]),
				text(e["operator"]),
				list(e["values"]),
			},
		)
	}
	return out
}

// matches reports whether a label selector may choose some parameters, and whether it certainly
// does. They may hold what no label can, such as addresses.
func matches(selector map[string]any, p parameters) (matched, certain bool) {
	flat := flattened(p.values)
	certain = true
	for _, r := range requirementsOf(selector) {
		if p.unknownFlat(r.key, flat) || HasMark(fmt.Sprint(r.key, r.values)) {
			certain = false
			continue
		}
		found, there := flat[r.key]
		among := there && slices.Contains(r.values, found)
		if !map[string]bool{"In": among, "NotIn": !among, "Exists": there, "DoesNotExist": !there}[r.operator] {
			return false, true
		}
	}

	return true, certain
}

// validSelector notes why Argo CD refuses a selector. Only that of the clusters generator must have label values.
func (e *expansion) validSelector(field string, selector map[string]any, ofLabels bool) bool {
	for _, r := range requirementsOf(selector) {
		if message := r.problem(ofLabels); message != "" {
			e.problem(field+r.field, message)
			return false
		}
	}
	return true
}

func (r requirement) problem(ofLabels bool) string {
	takesValues := r.operator == "In" || r.operator == "NotIn"
	switch {
	case HasMark(r.key + r.operator):
		return ""
	case !takesValues && r.operator != "Exists" && r.operator != "DoesNotExist":
		return fmt.Sprintf("operator %q must be In, NotIn, Exists or DoesNotExist", r.operator)
	case len(validation.IsQualifiedName(r.key)) > 0:
		return fmt.Sprintf("%q is not a valid label key", r.key)
	case takesValues && len(r.values) == 0:
		return "operator " + r.operator + " needs values"
	case !takesValues && len(r.values) > 0:
		return "operator " + r.operator + " takes no values"
	}

	for _, value := range r.values {
		if ofLabels && !unknownText(text(value)) && len(validation.IsValidLabelValue(text(value))) > 0 {
			return fmt.Sprintf("%q is not a valid label value", value)
		}
	}

	return ""
}
