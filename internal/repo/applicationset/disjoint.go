package applicationset

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// DropsSelection compares two versions of an ApplicationSet. It reports whether the newer still has as many cluster
// generators, but cannot select any cluster of one of the older generators.
//
// For example, no cluster has both "env: production" and "env: prod".
func DropsSelection(before, after map[string]any) bool {
	oldSelections := clusterSelections("spec", table(before["spec"]), nil)
	newSelections := clusterSelections("spec", table(after["spec"]), nil)
	if len(newSelections) < len(oldSelections) {
		return false // Another generator may have taken over the Applications of the one that is gone.
	}

	return slices.ContainsFunc(oldSelections, func(old clusterSelection) bool {
		return !slices.ContainsFunc(newSelections, old.mayOverlap)
	})
}

// mayOverlap reports whether a cluster can be in both selections.
func (s clusterSelection) mayOverlap(other clusterSelection) bool {
	otherRequirements := other.knownLabelRequirements()
	return !slices.ContainsFunc(s.knownLabelRequirements(), func(required requirement) bool {
		return slices.ContainsFunc(otherRequirements, required.contradicts)
	})
}

// knownLabelRequirements returns the requirements on a cluster's labels that have no variable or template. It leaves
// out the selectors of generated parameters, because the same change can give those parameters other values.
func (s clusterSelection) knownLabelRequirements() []requirement {
	isUnknown := func(text string) bool { return HasMark(text) || values.Unknown(text) || strings.Contains(text, "{{") }

	return slices.DeleteFunc(slices.Clone(s.requirements), func(required requirement) bool {
		isOfLabels := strings.HasPrefix(required.field, s.generatorField+".clusters.")
		return !isOfLabels || isUnknown(required.key) || slices.ContainsFunc(asStrings(required.values), isUnknown)
	})
}

// contradicts reports whether no cluster can meet both requirements.
func (r requirement) contradicts(other requirement) bool {
	return r.negated().followsFrom(other)
}

// negated returns the requirement that a cluster meets exactly if it does not meet r.
func (r requirement) negated() requirement {
	opposites := map[string]string{
		operatorIn:           operatorNotIn,
		operatorNotIn:        operatorIn,
		operatorExists:       operatorDoesNotExist,
		operatorDoesNotExist: operatorExists,
	}
	r.operator = opposites[r.operator]
	return r
}
