package rules

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

const (
	// maxSamples limits the tag names that are derived from a policy's patterns, and likewise the repository names.
	maxSamples = 48
	// sampleBudget limits the total steps of matching the samples. A policy that needs more gets no finding.
	sampleBudget = 2e7

	// untagged is the sample tag that stands for an artifact without tags.
	untagged = ""
)

var (
	// innermostBraces matches braces that contain no other braces, such as {a,b} in {{a,b},c}.
	innermostBraces = regexp.MustCompile(`\{[^{}]*\}`)
	// characterClass matches a class with its brackets, such as [0-9].
	characterClass = regexp.MustCompile(`\[[^\]]*\]`)
	// plausibleName matches up to 128 characters without a dot, slash or dash at either end, such as rc-1.
	plausibleName = regexp.MustCompile(`^\w([\w./-]{0,126}\w)?$`)

	errOverBudget = errors.New("the patterns take too long to match")
)

// sampleSet holds made-up repository and tag names on which retention rules are tried.
//
// Instead of comparing glob patterns with each other, the checks derive names from them, such as "v1" from "v*",
// and see which rules select each name. This can miss a difference between two rules, but any difference that it
// finds also holds for a real artifact of that name.
type sampleSet struct {
	matcher      Matcher
	repositories []string
	tags         []string
	// hasScopedRule is true once evaluate has seen a rule that does not select all sample repositories.
	hasScopedRule bool
}

// newSampleSet derives names from the patterns of the rules, and adds a few common names.
func newSampleSet(rules []v1alpha1.RetentionRule) *sampleSet {
	var repositories, tags []string
	for _, rule := range rules {
		repositories = appendSamples(repositories, rule.ScopeSelectors["repository"], repositoryName)
		tags = appendSamples(tags, rule.TagSelectors, tagName)
	}

	return &sampleSet{
		matcher:      newBudgetedMatcher(),
		repositories: append(repositories, "app", "team/app"),
		tags:         append(tags, "latest", "v1.0.0", untagged),
	}
}

// newBudgetedMatcher returns a Matcher that fails once its matches add up to more than sampleBudget steps.
func newBudgetedMatcher() Matcher {
	totalSteps := 0.0
	return Matcher{Stop: func(steps float64) error {
		totalSteps += steps
		if totalSteps > sampleBudget {
			return errOverBudget
		}
		return nil
	}}
}

// appendSamples appends the valid names that can be derived from the selectors, without duplicates.
func appendSamples(names []string, selectors []v1alpha1.Selector, kind nameKind) []string {
	for _, selector := range selectors {
		if strings.Trim(selector.Pattern, "*") == "" {
			continue // The common names cover a pattern that has only stars.
		}

		for _, glob := range expandBraces(selector.Pattern) {
			for _, name := range fillWildcards(glob) {
				if isValidSample(name, kind) && len(names) < maxSamples && !slices.Contains(names, name) {
					names = append(names, name)
				}
			}
		}
	}

	return names
}

// expandBraces expands "{pr,rc}-*" to "pr-*" and "rc-*". It stops after maxSamples results.
func expandBraces(pattern string) []string {
	var expanded []string
	pending := []string{pattern}

	for len(pending) > 0 && len(expanded) < maxSamples {
		current := pending[0]
		pending = pending[1:]

		braces := innermostBraces.FindStringIndex(current)
		if braces == nil {
			expanded = append(expanded, current)
			continue
		}

		start, end := braces[0], braces[1]
		variants := strings.Split(current[start+1:end-1], ",")
		for i, alternative := range variants {
			variants[i] = current[:start] + alternative + current[end:]
		}

		// Go depth first and drop the surplus, because the number of expansions can be exponential.
		pending = pending[:min(len(pending), maxSamples)]
		pending = slices.Concat(variants, pending)
	}

	return expanded
}

// fillWildcards turns a glob without braces into a flat and a nested name. "team/**" gives "team/1" and "team/1/1".
func fillWildcards(glob string) []string {
	glob = characterClass.ReplaceAllStringFunc(glob, pickClassMember)

	fill := func(doubleStar string) string {
		return strings.NewReplacer(matchAll, doubleStar, "*", "1", "?", "1", `\`, "").Replace(glob)
	}
	return []string{fill("1"), fill("1/1")}
}

// pickClassMember returns a character that a class matches, such as "a" for [a-f], or else the class itself.
func pickClassMember(class string) string {
	const candidates = "1234567890abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_.-"

	matcher := Matcher{Stop: func(float64) error { return nil }}
	for _, char := range candidates {
		if matcher.match(class, string(char)) {
			return string(char)
		}
	}

	return class
}

func isValidSample(name string, kind nameKind) bool {
	isForbidden := func(char rune) bool { return !kind.allows(char) }
	return plausibleName.MatchString(name) && !strings.ContainsFunc(name, isForbidden)
}

// sampledRule is an enabled retention rule, together with the samples that it selects.
type sampledRule struct {
	v1alpha1.RetentionRule

	// index is the rule's position in the list that was evaluated.
	index int
	// selectsRepository has one entry for each name in sampleSet.repositories.
	selectsRepository []bool
	// selectsTag has one entry for each name in sampleSet.tags.
	selectsTag []bool
}

// isScoped reports whether the rule leaves out any sample repository.
func (r sampledRule) isScoped() bool {
	return slices.Contains(r.selectsRepository, false)
}

// evaluate matches the enabled rules against all samples. Callers must check isInconclusive afterwards.
func (s *sampleSet) evaluate(rules []v1alpha1.RetentionRule) []sampledRule {
	var evaluated []sampledRule
	for i, rule := range rules {
		if rule.Disabled {
			continue
		}

		sampled := sampledRule{RetentionRule: rule, index: i}
		for _, repository := range s.repositories {
			sampled.selectsRepository = append(sampled.selectsRepository, s.matchRepository(rule, repository))
		}
		for _, tag := range s.tags {
			sampled.selectsTag = append(sampled.selectsTag, s.matchTag(rule, tag))
		}

		if sampled.isScoped() {
			s.hasScopedRule = true
		}
		evaluated = append(evaluated, sampled)
	}

	return evaluated
}

// isInconclusive reports whether a pattern was malformed or too expensive, so that the results prove nothing.
func (s *sampleSet) isInconclusive() bool {
	return s.matcher.Err() != nil
}

func (s *sampleSet) matchRepository(rule v1alpha1.RetentionRule, repository string) bool {
	for _, selector := range rule.ScopeSelectors["repository"] {
		if !s.matcher.PassesName(selector, repository) {
			return false
		}
	}
	return true
}

func (s *sampleSet) matchTag(rule v1alpha1.RetentionRule, tag string) bool {
	var artifactTags []string
	if tag != untagged {
		artifactTags = []string{tag}
	}

	for _, selector := range rule.TagSelectors {
		if !s.matcher.PassesTags(selector, artifactTags) {
			return false
		}
	}
	return true
}

// rulesForRepository returns the rules that select the sample repository with the given index.
func rulesForRepository(rules []sampledRule, index int) []sampledRule {
	return slices.DeleteFunc(slices.Clone(rules), func(r sampledRule) bool { return !r.selectsRepository[index] })
}

// rulesForTag returns the rules that select the sample tag with the given index.
func rulesForTag(rules []sampledRule, index int) []sampledRule {
	return slices.DeleteFunc(slices.Clone(rules), func(r sampledRule) bool { return !r.selectsTag[index] })
}
