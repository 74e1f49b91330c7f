package applicationset

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// NeedsCluster reports whether an ApplicationSet has a generator whose results come from a live system, and not from
// a list or from Git.
func NeedsCluster(set map[string]any) bool {
	liveTypes := []string{"clusters", "plugin", "pullRequest", "scmProvider", "clusterDecisionResource", "oci"}
	generators := table(set["spec"])["generators"]

	return values.Any(generators, nil, func(path values.Path, _ any) bool {
		return len(path) > 0 && slices.Contains(liveTypes, path[len(path)-1])
	})
}

// Narrowed compares two versions of an ApplicationSet. If the newer may select fewer clusters, and so lose their
// Applications, it returns the field that is responsible. Otherwise it returns "".
//
// For example, adding "env: prod" to the matchLabels of a clusters generator narrows the selection.
func Narrowed(before, after map[string]any) string {
	oldSelections := clusterSelections("spec", table(before["spec"]), nil)
	newSelections := clusterSelections("spec", table(after["spec"]), nil)

	for _, old := range oldSelections {
		if slices.ContainsFunc(newSelections, old.isCoveredBy) {
			continue
		}

		for _, current := range newSelections {
			if current.generatorField == old.generatorField {
				return current.firstStricterField(old)
			}
		}
		return "spec.generators" // The generator was removed or moved.
	}
	return ""
}

// clusterSelection describes which clusters one clusters generator selects.
type clusterSelection struct {
	generatorField string
	// requirements come from the generator's own selectors, and from the generators that it is nested in.
	// Their fields are full paths in the ApplicationSet.
	requirements []requirement
}

// clusterSelections finds the clusters generators that decide which Applications exist.
// The parent is the ApplicationSet's spec, a matrix or a merge.
func clusterSelections(parentField string, parent map[string]any, inherited []requirement) []clusterSelection {
	var selections []clusterSelection
	for i, entry := range list(parent["generators"]) {
		generator := table(entry)
		field := generatorField(parentField, i)
		required := slices.Concat(inherited, locatedRequirements(field, generator))

		if clusters := table(generator["clusters"]); clusters != nil {
			selections = append(selections, clusterSelection{
				generatorField: field,
				requirements:   slices.Concat(required, locatedRequirements(field+".clusters", clusters)),
			})
		}
		selections = append(selections, clusterSelections(field+".matrix", table(generator["matrix"]), required)...)
		selections = append(selections, clusterSelections(field+".merge", table(generator["merge"]), required)...)

		if parent["mergeKeys"] != nil {
			break // The later generators of a merge only override parameters.
		}
	}
	return selections
}

// locatedRequirements parses the selector of a generator, and gives each requirement its full field path.
func locatedRequirements(field string, generator map[string]any) []requirement {
	requirements := parseSelector(table(generator["selector"]))
	for i, required := range requirements {
		fullField := field + ".selector" + required.field
		if required.field == matchLabelsField {
			fullField = values.Path{required.key}.Under(fullField)
		}
		requirements[i].field = fullField
	}
	return requirements
}

// isCoveredBy reports whether the other selection certainly includes every cluster of s.
func (s clusterSelection) isCoveredBy(other clusterSelection) bool {
	return other.firstStricterField(s) == ""
}

// firstStricterField returns the field of the first requirement that a cluster of the other selection may fail, or "".
func (s clusterSelection) firstStricterField(other clusterSelection) string {
	for _, required := range s.requirements {
		if !slices.ContainsFunc(other.requirements, required.followsFrom) {
			return required.field
		}
	}
	return ""
}

// followsFrom reports whether every cluster that meets the premise also meets r.
// For example, "env In (prod, dev)" follows from "env In (prod)".
func (r requirement) followsFrom(premise requirement) bool {
	if r.key != premise.key {
		return false
	}

	ownValues := sets.New(asStrings(r.values)...)
	premiseValues := asStrings(premise.values)

	switch r.operator {
	case operatorIn:
		return premise.operator == operatorIn && ownValues.HasAll(premiseValues...)
	case operatorNotIn:
		allowsOnlyOthers := premise.operator == operatorIn && !ownValues.HasAny(premiseValues...)
		excludesThemToo := premise.operator == operatorNotIn && sets.New(premiseValues...).IsSuperset(ownValues)
		return allowsOnlyOthers || excludesThemToo || premise.operator == operatorDoesNotExist
	case operatorExists:
		return premise.operator == operatorIn || premise.operator == operatorExists
	case operatorDoesNotExist:
		return premise.operator == operatorDoesNotExist
	default:
		return false
	}
}
