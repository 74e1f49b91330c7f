package kind

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/bmatcuk/doublestar" // The version that Harbor uses. Later ones match differently.
)

// artifact is an image, a chart or the like, as Harbor lists it.
type artifact struct {
	activity

	Digest string        `json:"digest"`
	Tags   []artifactTag `json:"tags"`
}

type artifactTag struct {
	activity

	Name string `json:"name"`
}

type activity struct {
	Pushed time.Time `json:"push_time"`
	Pulled time.Time `json:"pull_time"`
}

func (a artifact) tagNames() []string {
	names := make([]string, 0, len(a.Tags))
	for _, tag := range a.Tags {
		names = append(names, tag.Name)
	}
	return names
}

// lastUse is the time by which a template ranks an artifact, in seconds.
func (a artifact) lastUse(template string) int64 {
	pushed, pulled := a.Pushed.Unix(), a.Pulled.Unix()
	for _, tag := range a.Tags {
		pushed, pulled = max(pushed, tag.Pushed.Unix()), max(pulled, tag.Pulled.Unix())
	}
	switch template {
	case "latestPulledN", "nDaysSinceLastPull":
		return pulled
	case "latestActiveK":
		return max(pushed, pulled)
	}
	return pushed
}

// matcher evaluates selectors as Harbor's retention job does. It keeps the first error, and matches nothing after it.
type matcher struct {
	stopped func() error
	err     error
}

func newMatcher(ctx context.Context) *matcher { return &matcher{stopped: ctx.Err} }

// maxMatchSteps bounds the backtracking of one match, which cannot be interrupted.
const maxMatchSteps = 1e8

// matchSteps is an upper bound for the steps that matching a name of a length takes.
func matchSteps(pattern string, length int) float64 {
	// A part is the text since an opening brace or a comma. Its group has the alternatives before it.
	type part struct {
		paths float64
		stars int
	}
	type group struct{ before, closed part }
	current, open := part{paths: 1}, []group{}
	for _, r := range pattern {
		switch last := len(open) - 1; {
		case r == '*':
			current.stars++
		case r == '{':
			open, current = append(open, group{before: current}), part{paths: 1}
		case (r == ',' || r == '}') && last >= 0:
			g := &open[last]
			g.closed, current = part{g.closed.paths + current.paths, max(g.closed.stars, current.stars)}, part{paths: 1}
			if r == '}' {
				open, current = open[:last], part{g.before.paths * g.closed.paths, g.before.stars + g.closed.stars}
			}
		}
	}
	for _, g := range open {
		current = part{current.paths * g.before.paths * (g.closed.paths + 1), current.stars + g.before.stars + g.closed.stars}
	}
	for i := 1; i <= current.stars; i++ {
		current.paths *= float64(length+i) / float64(i)
	}
	return current.paths
}

func (m *matcher) match(pattern, name string) bool {
	if m.err = cmp.Or(m.err, m.stopped()); m.err != nil {
		return false
	}
	if matchSteps(pattern, len(name)) > maxMatchSteps {
		m.err = fmt.Errorf("the pattern %.80q has too many stars and alternatives", pattern)
		return false
	}
	matched, err := doublestar.Match(pattern, name)
	if err != nil {
		m.err = fmt.Errorf("match %.80q: %w", pattern, err)
	}
	return matched || pattern == ""
}

// covers reports whether a rule applies to a repository, which is named without its project.
func (m *matcher) covers(rule retentionRuleBody, name string) bool {
	return !rule.Disabled && !slices.ContainsFunc(rule.Scope[repository], func(s selectorBody) bool {
		return m.match(s.Pattern, name) == (s.Decoration == "repoExcludes")
	})
}

// selects reports whether a tag selector passes an artifact. One tag that passes is enough.
func (m *matcher) selects(s selectorBody, a artifact) bool {
	excludes := s.Decoration == "excludes"
	if len(a.Tags) > 0 {
		return slices.ContainsFunc(a.Tags, func(tag artifactTag) bool { return m.match(s.Pattern, tag.Name) != excludes })
	}
	var extras struct {
		Untagged bool `json:"untagged"`
	}
	return json.Unmarshal([]byte(s.Extras), &extras) != nil || extras.Untagged != excludes
}

// selected returns the artifacts that pass every tag selector of a rule.
func (m *matcher) selected(rule retentionRuleBody, artifacts []artifact) []artifact {
	return slices.DeleteFunc(slices.Clone(artifacts), func(a artifact) bool {
		return slices.ContainsFunc(rule.Tags, func(s selectorBody) bool { return !m.selects(s, a) })
	})
}

// provenBy reports whether a selected artifact shows that the patterns of a rule match. By default Harbor selects an artifact without tags
// whatever the pattern is, so such an artifact says nothing about a pattern that asks for certain tags.
func (r retentionRuleBody) provenBy(selected artifact) bool {
	return len(selected.Tags) > 0 || !slices.ContainsFunc(r.Tags, func(s selectorBody) bool {
		return s.Decoration != "excludes" && strings.Trim(s.Pattern, "*") != ""
	})
}

// deleted returns the artifacts of a repository that rules would delete, and sets matched for each rule whose patterns match any.
func (m *matcher) deleted(rules []retentionRuleBody, name string, artifacts []artifact, now time.Time, matched []bool) []artifact {
	covered, kept := false, map[string]bool{}
	for i, rule := range rules {
		if !m.covers(rule, name) {
			continue
		}
		selected := m.selected(rule, artifacts)
		covered, matched[i] = true, matched[i] || slices.ContainsFunc(selected, rule.provenBy)
		for _, a := range rule.retained(selected, now) {
			kept[a.Digest] = true
		}
	}
	if !covered {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(artifacts), func(a artifact) bool { return kept[a.Digest] })
}

// retained applies the template of a rule to the artifacts that it selects.
func (r retentionRuleBody) retained(selected []artifact, now time.Time) []artifact {
	n, isNumber := r.Params[r.Template].(float64)
	if !isNumber || n < 0 {
		if n = 10; strings.HasPrefix(r.Template, "nDays") {
			n = 30
		}
	}
	switch r.Template {
	case "latestPushedK", "latestPulledN", "latestActiveK":
		slices.SortStableFunc(selected, func(a, b artifact) int { return cmp.Compare(b.lastUse(r.Template), a.lastUse(r.Template)) })
		return selected[:int(min(n, float64(len(selected))))]
	case "nDaysSinceLastPush", "nDaysSinceLastPull", "lastXDays":
		cutoff := now.Add(-24 * time.Hour * time.Duration(n)).Unix()
		return slices.DeleteFunc(selected, func(a artifact) bool { return a.lastUse(r.Template) < cutoff })
	}
	return selected
}
