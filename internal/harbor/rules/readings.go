package rules

import (
	"slices"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// Readings is a set of the two ways in which Harbor reads the selectors of an immutable tag rule.
// Both are always evaluated, because Harbor can be upgraded between a forecast and its run.
type Readings uint8

const (
	// NoReading is the empty set.
	NoReading Readings = 0
	// FirstSelector is the reading before Harbor 2.13.6, 2.14.5 and 2.15.3: only the first selector of a list counts.
	FirstSelector Readings = 1 << 0
	// AllSelectors is the reading since then: a name must match one inclusion, if there are any, and no exclusion.
	AllSelectors Readings = 1 << 1
	// BothReadings stands for every version of Harbor.
	BothReadings = FirstSelector | AllSelectors
)

// Without returns the readings that are not in the other set.
func (r Readings) Without(other Readings) Readings { return r &^ other }

// ReadingsOfName returns the readings in which the selectors of an immutable tag rule accept a tag, or a repository
// without its project.
func (m *Matcher) ReadingsOfName(selectors []v1alpha1.Selector, name string) Readings {
	return evaluateReadings(selectors, func(selector v1alpha1.Selector) bool { return m.PassesName(selector, name) })
}

// ReadingsOfTags returns the readings in which the tag selectors of an immutable tag rule accept an artifact.
// One accepted tag is enough. An artifact without tags passes every exclusion, and no inclusion.
func (m *Matcher) ReadingsOfTags(selectors []v1alpha1.Selector, tags []string) Readings {
	if len(tags) == 0 {
		return evaluateReadings(selectors, isExcluding)
	}

	readings := NoReading
	for _, tag := range tags {
		readings |= m.ReadingsOfName(selectors, tag)
	}
	return readings
}

// evaluateReadings combines the results of single selectors. An empty list accepts nothing.
func evaluateReadings(selectors []v1alpha1.Selector, passes func(v1alpha1.Selector) bool) Readings {
	readings := NoReading
	var inclusions, exclusions []bool
	for i, selector := range selectors {
		passed := passes(selector)
		if i == 0 && passed {
			readings = FirstSelector
		}

		if isExcluding(selector) {
			exclusions = append(exclusions, passed)
		} else {
			inclusions = append(inclusions, passed)
		}
	}

	hasOnlyExclusions := len(inclusions) == 0 && len(exclusions) > 0
	isIncluded := hasOnlyExclusions || slices.Contains(inclusions, true)
	if isIncluded && !slices.Contains(exclusions, false) {
		readings |= AllSelectors
	}
	return readings
}
