package rules

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/bmatcuk/doublestar" // The version that Harbor uses. Later ones match differently.

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// maxMatchSteps bounds the backtracking of one match, which cannot be interrupted.
const maxMatchSteps = 1e8

// Matcher evaluates selectors as Harbor does. It keeps the first error, and matches nothing after it.
type Matcher struct {
	// Stop is asked before each match, with the most steps that it can take. An error ends the matching.
	Stop func(steps float64) error

	err error
}

// Err returns the first error.
func (m *Matcher) Err() error { return m.err }

// PassesName reports whether a selector passes the name of a tag, or of a repository without its project.
func (m *Matcher) PassesName(s v1alpha1.Selector, name string) bool {
	return m.match(s.Pattern, name) != excludes(s)
}

// PassesTags reports whether a tag selector passes an artifact. One tag that passes is enough.
func (m *Matcher) PassesTags(s v1alpha1.Selector, names []string) bool {
	if len(names) > 0 {
		return slices.ContainsFunc(names, func(name string) bool { return m.PassesName(s, name) })
	}
	var extras struct {
		Untagged bool `json:"untagged"`
	}
	return json.Unmarshal([]byte(s.Extras), &extras) != nil || extras.Untagged != excludes(s)
}

func (m *Matcher) match(pattern, name string) bool {
	if m.err != nil {
		return false
	}
	if pattern == "" || pattern == everything {
		return true
	}

	steps := matchSteps(pattern, len(name))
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

// matchSteps is an upper bound for the steps that matching a name of a length takes.
func matchSteps(pattern string, length int) float64 {
	// A part is the text since an opening brace or a comma. Its group has the alternatives before it.
	type part struct {
		paths float64
		stars int
	}
	type group struct{ before, closed part }
	current := part{paths: 1}
	open := []group{}
	for _, r := range pattern {
		switch last := len(open) - 1; {
		case r == '*':
			current.stars++
		case r == '{':
			open = append(open, group{before: current})
			current = part{paths: 1}
		case (r == ',' || r == '}') && last >= 0:
			g := &open[last]
			g.closed = part{g.closed.paths + current.paths, max(g.closed.stars, current.stars)}
			current = part{paths: 1}
			if r == '}' {
				open = open[:last]
				current = part{g.before.paths * g.closed.paths, g.before.stars + g.closed.stars}
			}
		}
	}

	for _, g := range open {
		current = part{
			current.paths * g.before.paths * (g.closed.paths + 1),
			current.stars + g.before.stars + g.closed.stars,
		}
	}

	for i := 1; i <= current.stars; i++ {
		current.paths *= float64(length+i) / float64(i)
	}

	return current.paths
}
