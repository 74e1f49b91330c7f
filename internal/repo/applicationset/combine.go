package applicationset

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// generateMatrix runs a matrix generator, which yields every combination of the results of its two child generators.
func (e *expansion) generateMatrix(field string, config map[string]any, outer parameters) []parameters {
	generators := list(config["generators"])
	if len(generators) != 2 {
		e.problem(field+".generators", fmt.Sprintf("must have 2 generators, not %d", len(generators)))
		return nil
	}

	var combinations []parameters
	for _, first := range e.generateChild(generatorField(field, 0), generators[0], outer) {
		// The fields of the second generator may use the parameters of the first.
		inherited, err := mergeParameters(outer, first)
		if err != nil {
			inherited = outer // The enclosing matrix merges the same parameters, and reports the error.
		}

		for _, second := range e.generateChild(generatorField(field, 1), generators[1], inherited) {
			combination, err := e.combine(first, second)
			if err != nil {
				e.refused(field, err)
				return nil
			}

			combinations = append(combinations, combination)
			if len(combinations) > maxApplications {
				return combinations
			}
		}
	}
	return combinations
}

// generateChild runs one entry of a matrix or merge generator. Such an entry must have exactly one type.
func (e *expansion) generateChild(field string, entry any, outer parameters) []parameters {
	generator := table(entry)
	if types := generatorTypes(generator); len(types) != 1 {
		e.problem(field, fmt.Sprintf("must have 1 generator, not %d", len(types)))
		return nil
	}
	return e.generate(field, generator, outer)
}

// combine returns one combination of a matrix. Without Go templates, every parameter becomes a string, and a
// parameter that both generators set must have the same value in both.
func (e *expansion) combine(first, second parameters) (parameters, error) {
	if e.goTemplate {
		return mergeParameters(first, second)
	}

	first.values = stringifyValues(first.values)
	second.values = stringifyValues(second.values)
	for _, key := range slices.Sorted(maps.Keys(first.values)) {
		firstValue := first.values[key]
		secondValue, setByBoth := second.values[key]
		differs := setByBoth && firstValue != secondValue
		if differs && !containsMark(firstValue) && !containsMark(secondValue) {
			return parameters{}, fmt.Errorf("both generators set %s, to different values", key)
		}
	}
	return mergeParameters(first, second)
}

func stringifyValues(original map[string]any) map[string]any {
	converted := make(map[string]any, len(original))
	for key, value := range original {
		converted[key] = fmt.Sprint(value)
	}
	return converted
}

// generateMerge runs a merge generator. Its first child yields the base parameters. Each later child overrides the
// bases that have the same values for the merge keys.
func (e *expansion) generateMerge(field string, config map[string]any, outer parameters) []parameters {
	generators := list(config["generators"])
	if len(generators) < 2 {
		e.problem(field+".generators", fmt.Sprintf("must have at least 2 generators, not %d", len(generators)))
		return nil
	}

	mergeKeys := asStrings(list(config["mergeKeys"]))
	if len(mergeKeys) == 0 {
		e.problem(field+".mergeKeys", "must have at least 1 key")
		return nil
	}

	var merged []parameters
	for i, generator := range generators {
		childField := generatorField(field, i)
		generated := e.generateChild(childField, generator, outer)
		if hasDuplicateMergeIDs(generated, mergeKeys) {
			e.problem(childField, "gives the same "+strings.Join(mergeKeys, ", ")+" twice, which is a merge key")
			return nil
		}
		if i == 0 {
			merged = generated
			continue
		}

		var err error
		merged, err = applyOverrides(merged, generated, mergeKeys)
		if err != nil {
			e.refused(childField, err)
			return nil
		}
	}
	return merged
}

// mergeID encodes the values of the merge keys as one string. known is false if one of the values is unknown.
func mergeID(params parameters, mergeKeys []string) (id string, known bool) {
	keyValues := make([]any, len(mergeKeys))
	for i, key := range mergeKeys {
		if params.isUnknownName(key, params.values) {
			return "", false
		}
		keyValues[i] = params.values[key]
	}

	encoded, err := json.Marshal(keyValues)
	return string(encoded), err == nil
}

func hasDuplicateMergeIDs(generated []parameters, mergeKeys []string) bool {
	seen := map[string]bool{}
	for _, params := range generated {
		id, known := mergeID(params, mergeKeys)
		if !known || params.assumed {
			continue
		}
		if seen[id] {
			return true
		}
		seen[id] = true
	}
	return false
}

// applyOverrides applies one child of a merge generator to the bases. A base whose merge keys are unknown may match
// any override or none, so it yields a result for each of these possibilities.
func applyOverrides(bases, overrides []parameters, mergeKeys []string) ([]parameters, error) {
	var certain, uncertain []parameters
	certainByID := map[string]parameters{}
	for _, override := range overrides {
		id, known := mergeID(override, mergeKeys)
		if !known || override.assumed {
			uncertain = append(uncertain, override)
			continue
		}
		certain = append(certain, override)
		certainByID[id] = override
	}

	results := make([]parameters, 0, len(bases))
	for _, base := range bases {
		id, known := mergeID(base, mergeKeys)
		match, hasMatch := certainByID[id]

		var candidates []parameters
		switch {
		case !known:
			room := max(0, maxApplications-len(results))
			candidates = certain[:min(len(certain), room)]
		case hasMatch:
			candidates = []parameters{match}
		}

		for _, override := range candidates {
			merged, err := mergeParameters(override, base)
			if err != nil {
				return nil, err
			}
			results = append(results, forgetOverridableValues(merged, uncertain, mergeKeys))
		}
		if known && hasMatch {
			continue
		}

		// Every real base may have an override, so a parameter that this base does not have is not yet a mistake.
		base.mayHaveOthers = base.mayHaveOthers || len(candidates) > 0
		results = append(results, forgetOverridableValues(base, uncertain, mergeKeys))
	}
	return results, nil
}

// forgetOverridableValues handles overrides that may or may not apply: each parameter that they set becomes unknown.
// For example, the base {a: one, b: two} and such an override {b: three} leave only a known.
func forgetOverridableValues(base parameters, overrides []parameters, mergeKeys []string) parameters {
	isMergeKey := func(path values.Path) bool {
		return slices.Contains(mergeKeys, strings.Join(path, "."))
	}

	for _, override := range overrides {
		if override.mayHaveOthers {
			return anyParameters()
		}

		overridable := slices.DeleteFunc(pathsSetBy(override), isMergeKey)
		base, _ = mergeParameters(parameters{unknownPaths: overridable}, base) // Without values, it cannot fail.
	}
	return base
}

// pathsSetBy lists the parameters of an override. A map of strings, such as "values", counts key by key.
func pathsSetBy(override parameters) []values.Path {
	paths := slices.Clone(override.unknownPaths)
	for name, value := range override.values {
		stringMap, isStringMap := value.(map[string]string)
		if !isStringMap {
			paths = append(paths, values.Path{name})
			continue
		}
		for key := range stringMap {
			paths = append(paths, values.Path{name, key})
		}
	}
	return paths
}
