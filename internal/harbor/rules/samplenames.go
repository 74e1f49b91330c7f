package rules

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

const (
	// maxSamples bounds the names that stand for the tags of a policy, and those for its repositories.
	maxSamples = 48
	// sampleBudget bounds the steps of matching them. A policy that needs more gets no finding.
	sampleBudget = 2e7
)

var (
	innermostBraces = regexp.MustCompile(`\{[^{}]*\}`)
	bracketClass    = regexp.MustCompile(`\[[^\]]*\]`)
	sampleName      = regexp.MustCompile(`^\w([\w./-]{0,126}\w)?$`)
	errOverBudget   = errors.New("the patterns take too long to match")
)

// samples are made-up artifacts that tell the selectors of retention rules apart. What holds for
// one is certain for an artifact of its name.
type samples struct {
	matcher      Matcher
	repositories []string
	// tags has an empty name for an artifact without tags.
	tags []string
	// scoped says that a rule leaves out some of the repositories.
	scoped bool
}

func samplesOf(rules []v1alpha1.RetentionRule) *samples {
	s := &samples{}
	spent := 0.0
	s.matcher.Stop = func(steps float64) error {
		spent += steps
		if spent > sampleBudget {
			return errOverBudget
		}
		return nil
	}
	for _, rule := range rules {
		s.repositories = addSamples(s.repositories, rule.ScopeSelectors["repository"], repositories)
		s.tags = addSamples(s.tags, rule.TagSelectors, tags)
	}

	s.repositories, s.tags = append(s.repositories, "app", "team/app"), append(s.tags, "latest", "v1.0.0", "")
	return s
}

// addSamples adds names that the alternatives of the patterns match.
func addSamples(names []string, selectors []v1alpha1.Selector, of subject) []string {
	for _, selector := range selectors {
		if strings.Trim(selector.Pattern, "*") == "" {
			continue
		}

		for _, glob := range expandBraces(selector.Pattern) {
			glob = bracketClass.ReplaceAllStringFunc(glob, memberOf)
			for _, deep := range []string{"1", "1/1"} {
				name := strings.NewReplacer(everything, deep, "*", "1", "?", "1", `\`, "").Replace(glob)
				valid := sampleName.MatchString(name) && !strings.ContainsFunc(name, func(r rune) bool {
					return !of.allows(r)
				})
				if valid && len(names) < maxSamples && !slices.Contains(names, name) {
					names = append(names, name)
				}
			}
		}
	}

	return names
}

// expandBraces returns the first patterns without braces that a pattern stands for.
func expandBraces(pattern string) []string {
	var done []string
	for open := []string{pattern}; len(open) > 0 && len(done) < maxSamples; {
		next := open[0]
		open = open[1:]
		at := innermostBraces.FindStringIndex(next)
		if at == nil {
			done = append(done, next)
			continue
		}
		parts := strings.Split(next[at[0]+1:at[1]-1], ",")
		for i, part := range parts {
			parts[i] = next[:at[0]] + part + next[at[1]:]
		}
		open = slices.Concat(parts, open[:min(len(open), maxSamples)])
	}

	return done
}

// memberOf returns a character of a class such as [a-f].
func memberOf(class string) string {
	m := Matcher{Stop: func(float64) error { return nil }}
	for _, r := range "1234567890abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_.-" {
		if m.match(class, string(r)) {
			return string(r)
		}
	}
	return class
}

// sampledRule is an enabled retention rule with the samples that it applies to.
type sampledRule struct {
	v1alpha1.RetentionRule

	index int
	// covers and selects have an entry for each sample repository and tag.
	covers, selects []bool
}

func (s *samples) apply(rules []v1alpha1.RetentionRule) []sampledRule {
	var out []sampledRule
	for i, rule := range rules {
		if rule.Disabled {
			continue
		}

		r := sampledRule{RetentionRule: rule, index: i}
		for _, name := range s.repositories {
			r.covers = append(
				r.covers,
				!slices.ContainsFunc(rule.ScopeSelectors["repository"], func(selector v1alpha1.Selector) bool {
					return !s.matcher.PassesName(selector, name)
				}),
			)
		}

		for _, name := range s.tags {
			r.selects = append(
				r.selects,
				!slices.ContainsFunc(rule.TagSelectors, func(selector v1alpha1.Selector) bool {
					return !s.matcher.PassesTags(selector, strings.Fields(name))
				}),
			)
		}

		out, s.scoped = append(out, r), s.scoped || slices.Contains(r.covers, false)
	}

	return out
}

// covering returns the rules that apply to a sample repository.
func covering(rules []sampledRule, repository int) []sampledRule {
	return slices.DeleteFunc(slices.Clone(rules), func(r sampledRule) bool { return !r.covers[repository] })
}
