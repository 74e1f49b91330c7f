package rules

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/bmatcuk/doublestar" // The version that Harbor uses. Later ones match differently.

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// maxMatchSteps limits the estimated backtracking of one match, because a running match cannot be interrupted.
const maxMatchSteps = 1e8

// Matcher evaluates tag and repository selectors as Harbor does, and refuses patterns that would take too long.
// After the first error no pattern matches, so callers must check Err before they use any result.
type Matcher struct {
	// Stop is called before each match with an upper bound of its steps. Returning an error ends all matching.
	Stop func(steps float64) error

	err error
}

// Err returns the first error that occurred while matching.
func (m *Matcher) Err() error {
	return m.err
}

// PassesName reports whether a selector accepts the name of a tag, or the name of a repository without its project.
func (m *Matcher) PassesName(selector v1alpha1.Selector, name string) bool {
	matches := m.match(selector.Pattern, name)
	if isExcluding(selector) {
		return !matches
	}
	return matches
}

// PassesTags reports whether a tag selector accepts an artifact with these tags. One accepted tag is enough.
func (m *Matcher) PassesTags(selector v1alpha1.Selector, tags []string) bool {
	if len(tags) == 0 {
		return passesUntagged(selector)
	}
	return slices.ContainsFunc(tags, func(tag string) bool { return m.PassesName(selector, tag) })
}

// passesUntagged reports whether a selector accepts an artifact without tags.
// The selector's extras decide that, such as {"untagged":true}. Without readable extras, the artifact is accepted.
func passesUntagged(selector v1alpha1.Selector) bool {
	var extras struct {
		Untagged bool `json:"untagged"`
	}
	if json.Unmarshal([]byte(selector.Extras), &extras) != nil {
		return true
	}

	if isExcluding(selector) {
		return !extras.Untagged
	}
	return extras.Untagged
}

// match reports whether a glob pattern matches a name. It stores any error for Err.
func (m *Matcher) match(pattern, name string) bool {
	if m.err != nil {
		return false
	}
	if pattern == "" || pattern == matchAll {
		return true
	}

	steps := estimateMatchSteps(pattern, len(name))
	if steps > maxMatchSteps {
		m.err = fmt.Errorf("the pattern %.80q has too many stars and alternatives", pattern)
		return false
	}

	m.err = m.Stop(steps + float64(len(pattern)))
	if m.err != nil {
		return false
	}

	matched, err := doublestar.Match(pattern, name)
	if err != nil {
		m.err = fmt.Errorf("match %.80q: %w", pattern, err)
	}

	return matched
}

// estimateMatchSteps returns an upper bound of the steps that it takes to match a name of the given length.
func estimateMatchSteps(pattern string, nameLength int) float64 {
	cost := measurePattern(pattern)

	// In each expansion, the stars can divide the name in at most (nameLength+stars choose stars) ways.
	steps := cost.expansions
	for i := 1; i <= cost.stars; i++ {
		steps *= float64(nameLength+i) / float64(i)
	}

	return steps
}

// patternCost counts the causes of backtracking. For example, "{v*,latest}" has two expansions and one star.
type patternCost struct {
	// expansions is the number of patterns that expanding all braces would give.
	expansions float64
	// stars is the largest number of stars in one expansion.
	stars int
}

// braceGroup is a pair of braces whose end measurePattern has not reached yet.
type braceGroup struct {
	// prefix is the cost of the text before the opening brace.
	prefix patternCost
	// alternatives is the combined cost of the alternatives that are complete so far.
	alternatives patternCost
}

// measurePattern computes the cost of a pattern without expanding its braces.
func measurePattern(pattern string) patternCost {
	current := patternCost{expansions: 1}
	var openGroups []braceGroup

	for _, char := range pattern {
		switch char {
		case '*':
			current.stars++
		case '{':
			openGroups = append(openGroups, braceGroup{prefix: current})
			current = patternCost{expansions: 1}
		case ',', '}':
			if len(openGroups) == 0 {
				continue
			}

			group := &openGroups[len(openGroups)-1]
			group.alternatives.expansions += current.expansions
			group.alternatives.stars = max(group.alternatives.stars, current.stars)
			if char == ',' {
				current = patternCost{expansions: 1}
				continue
			}

			current.expansions = group.prefix.expansions * group.alternatives.expansions
			current.stars = group.prefix.stars + group.alternatives.stars
			openGroups = openGroups[:len(openGroups)-1]
		}
	}

	// A malformed pattern leaves braces open. Overestimate their cost.
	for _, group := range openGroups {
		current.expansions *= group.prefix.expansions
		current.expansions *= group.alternatives.expansions + 1
		current.stars += group.prefix.stars + group.alternatives.stars
	}

	return current
}
