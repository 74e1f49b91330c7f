package applicationset

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// matrix returns every combination of what two generators give.
func (e *expansion) matrix(field string, of map[string]any, outer parameters) []parameters {
	generators := list(of["generators"])
	if len(generators) != 2 {
		e.problem(field+".generators", fmt.Sprintf("must have 2 generators, not %d", len(generators)))
		return nil
	}
	var out []parameters
	for _, first := range e.generate(field+".generators[0]", table(generators[0]), outer) {
		for _, second := range e.generate(field+".generators[1]", table(generators[1]), joined(first, outer)) {
			if !e.goTemplate {
				if key := contradiction(first.values, second.values); key != "" {
					e.problem(field, fmt.Sprintf("both generators set %s, to different values", key))
					return nil
				}
			}
			out = append(out, joined(first, second))
			if len(out) > maxApplications {
				return out
			}
		}
	}
	return out
}

// contradiction returns a parameter that two generators set to different values, empty for none.
func contradiction(first, second map[string]any) string {
	for _, key := range slices.Sorted(maps.Keys(first)) {
		if other, both := second[key]; both && fmt.Sprint(other) != fmt.Sprint(first[key]) {
			return key
		}
	}
	return ""
}

// joined returns the parameters of two generators; those of the first win.
func joined(first, second parameters) parameters {
	return parameters{values: merged(second.values, first.values), open: first.open || second.open}
}

func merged(under, over map[string]any) map[string]any {
	out := maps.Clone(under)
	if out == nil {
		out = map[string]any{}
	}
	for key, value := range over {
		if above, below := table(value), table(out[key]); above != nil && below != nil {
			value = merged(below, above)
		}
		out[key] = value
	}
	return out
}

// merge returns what the first generator gives, changed by those of the others that have the same values of the merge keys.
func (e *expansion) merge(field string, of map[string]any, outer parameters) []parameters {
	keys := make([]string, len(list(of["mergeKeys"])))
	for i, key := range list(of["mergeKeys"]) {
		keys[i] = text(key)
	}
	var out []parameters
	for i, generator := range list(of["generators"]) {
		at := fmt.Sprintf("%s.generators[%d]", field, i)
		found := e.generate(at, table(generator), outer)
		for j, p := range found {
			same := func(other parameters) bool { return identity(other, keys) == identity(p, keys) }
			if !p.open && slices.ContainsFunc(found[:j], same) {
				e.problem(at, "gives the same "+strings.Join(keys, ", ")+" twice, which is a merge key")
				return nil
			}
		}
		if i == 0 {
			out = found
			continue
		}
		out = overriddenBy(out, found, keys)
	}
	return out
}

// overriddenBy applies one generator of a merge. A base whose keys only Argo CD knows may match each override, or none.
func overriddenBy(bases, overrides []parameters, keys []string) []parameters {
	open := slices.ContainsFunc(overrides, func(p parameters) bool { return p.open })
	out := make([]parameters, 0, len(bases))
	for _, base := range bases {
		same := slices.IndexFunc(overrides, func(p parameters) bool { return identity(p, keys) == identity(base, keys) })
		switch {
		case open: // Any value may be changed.
			base = parameters{values: map[string]any{}, open: true}
		case base.open && slices.ContainsFunc(keys, func(key string) bool { return base.values[key] == nil }):
			for _, override := range overrides[:max(0, min(len(overrides), maxApplications-len(out)))] {
				out = append(out, joined(override, base))
			}
		case same >= 0:
			base = joined(overrides[same], base)
		}
		out = append(out, base)
	}
	return out
}

func identity(p parameters, keys []string) string {
	parts := make([]string, len(keys))
	for i, key := range keys {
		parts[i] = fmt.Sprintf("%q", fmt.Sprint(p.values[key]))
	}
	return strings.Join(parts, " ")
}
