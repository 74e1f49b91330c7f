package applicationset

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// matrix returns every combination of what two generators give.
func (e *expansion) matrix(field string, of map[string]any, outer parameters) []parameters {
	generators := list(of["generators"])
	if len(generators) != 2 {
		e.problem(field+".generators", fmt.Sprintf("must have 2 generators, not %d", len(generators)))
		return nil
	}

	var out []parameters
	for _, first := range e.child(field, generators, 0, outer) {
		above, err := joined(outer, first)
		if err != nil {
			above = outer
		}

		for _, second := range e.child(field, generators, 1, above) {
			p, err := e.combined(first, second)
			if err != nil {
				e.refused(field, err)
				return nil
			}
			out = append(out, p)
			if len(out) > maxApplications {
				return out
			}
		}
	}

	return out
}

// child returns what a generator of a matrix or merge gives.
func (e *expansion) child(field string, generators []any, i int, outer parameters) []parameters {
	field = fmt.Sprintf("%s.generators[%d]", field, i)
	if kinds := kindsOf(table(generators[i])); len(kinds) != 1 {
		e.problem(field, fmt.Sprintf("must have 1 generator, not %d", len(kinds)))
		return nil
	}
	return e.generate(field, table(generators[i]), outer)
}

// combined returns one combination of a matrix. Without Go templates every parameter becomes a
// text, and both must agree.
func (e *expansion) combined(first, second parameters) (parameters, error) {
	if e.goTemplate {
		return joined(first, second)
	}
	first.values, second.values = printed(first.values), printed(second.values)
	for _, key := range slices.Sorted(maps.Keys(first.values)) {
		other, both := second.values[key]
		if both && other != first.values[key] && !HasMark(fmt.Sprint(other, first.values[key])) {
			return parameters{}, fmt.Errorf("both generators set %s, to different values", key)
		}
	}
	return joined(first, second)
}

func printed(tree map[string]any) map[string]any {
	out := make(map[string]any, len(tree))
	for key, value := range tree {
		out[key] = fmt.Sprint(value)
	}
	return out
}

// merge returns what the first generator gives, changed by those of the others that have the same
// values of the merge keys.
func (e *expansion) merge(field string, of map[string]any, outer parameters) []parameters {
	generators := list(of["generators"])
	keys := make([]string, len(list(of["mergeKeys"])))
	for i, key := range list(of["mergeKeys"]) {
		keys[i] = text(key)
	}

	switch {
	case len(generators) < 2:
		e.problem(field+".generators", fmt.Sprintf("must have at least 2 generators, not %d", len(generators)))
		return nil
	case len(keys) == 0:
		e.problem(field+".mergeKeys", "must have at least 1 key")
		return nil
	}

	var out []parameters
	for i := range generators {
		at := fmt.Sprintf("%s.generators[%d]", field, i)
		found := e.child(field, generators, i, outer)
		if repeatsKeys(found, keys) {
			e.problem(at, "gives the same "+strings.Join(keys, ", ")+" twice, which is a merge key")
			return nil
		}
		if i == 0 {
			out = found
			continue
		}

		var err error
		if out, err = overriddenBy(out, found, keys); err != nil {
			e.refused(at, err)
			return nil
		}
	}

	return out
}

func repeatsKeys(found []parameters, keys []string) bool {
	seen := map[string]bool{}
	for _, p := range found {
		if id, known := identity(p, keys); known && !p.assumed {
			if seen[id] {
				return true
			}
			seen[id] = true
		}
	}
	return false
}

// overriddenBy applies one generator of a merge. A base whose keys only Argo CD knows may match each override, or none.
func overriddenBy(bases, overrides []parameters, keys []string) ([]parameters, error) {
	byKeys := map[string]parameters{}
	uncertain := []parameters(nil)
	var certain []parameters
	for _, p := range overrides {
		if id, known := identity(p, keys); known && !p.assumed {
			byKeys[id], certain = p, append(certain, p)
		} else {
			uncertain = append(uncertain, p)
		}
	}

	out := make([]parameters, 0, len(bases))
	for _, base := range bases {
		id, known := identity(base, keys)
		matching := certain[:max(0, min(len(certain), maxApplications-len(out)))]
		override, matched := byKeys[id]
		if known && matched {
			matching = []parameters{override}
		} else if known {
			matching = nil
		}

		for _, override := range matching {
			p, err := joined(override, base)
			if err != nil {
				return nil, err
			}
			out = append(out, mayBeChanged(p, uncertain, keys))
		}

		if !known || !matched {
			base.open = base.open || len(matching) > 0 // The overrides may cover every base, and give what it lacks.
			out = append(out, mayBeChanged(base, uncertain, keys))
		}
	}

	return out, nil
}

// mayBeChanged hides the parameters that some overrides set, of which only Argo CD knows whether they apply.
func mayBeChanged(base parameters, overrides []parameters, keys []string) parameters {
	for _, override := range overrides {
		if override.open {
			return anyParameters()
		}

		set := parameters{hidden: slices.Clone(override.hidden)}
		for key, value := range override.values {
			below, isTexts := value.(map[string]string)
			for name := range below {
				set.hidden = append(set.hidden, values.Path{key, name})
			}
			if !isTexts {
				set.hidden = append(set.hidden, values.Path{key})
			}
		}

		set.hidden = slices.DeleteFunc(set.hidden, func(p values.Path) bool {
			return slices.Contains(keys, strings.Join(p, "."))
		})
		base, _ = joined(set, base) // No values are merged.
	}

	return base
}

// identity returns the values of the merge keys, and whether they are known.
func identity(p parameters, keys []string) (string, bool) {
	parts := make([]any, len(keys))
	for i, key := range keys {
		parts[i] = p.values[key]
		if p.unknownFlat(key, p.values) {
			return "", false
		}
	}
	data, err := json.Marshal(parts)
	return string(data), err == nil
}
