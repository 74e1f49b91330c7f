package rules

import (
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

var (
	repeatCount = regexp.MustCompile(`[\]?]\{\d+,?\}`)
	repeatRange = regexp.MustCompile(`[\]?]\{\d+,\d+\}`)
	shellRange  = regexp.MustCompile(`\{(\d+\.\.\d+|[a-zA-Z]\.\.[a-zA-Z])(\.\.\d+)?\}`)
	// optionalSuffix is a star, followed by nothing but braces with an empty alternative up to the
	// end of a path segment.
	optionalSuffix = regexp.MustCompile(`\*(\{(,[^{}]*|[^{}]*,|[^{}]*,,[^{}]*)\})+($|[,}/])`)
)

// checkBraces reports braces that mean something else in a shell or a regular expression.
func checkBraces(field, pattern string) []finding.Fault {
	const count = `in %q, braces are alternatives, not a repeat count`
	const repeat = `repeat the character class, or follow it with "*"`
	switch {
	case repeatCount.MatchString(pattern):
		return advise(reject(finding.RuleMisread, field, count, pattern), repeat)
	case repeatRange.MatchString(pattern):
		return advise(warn(finding.RuleMisread, field, count, pattern), repeat)
	case shellRange.MatchString(pattern):
		return advise(
			reject(
				finding.RuleMisread,
				field,
				"in %q, Harbor matches %s literally",
				pattern,
				shellRange.FindString(pattern),
			),
			`write a character class such as "[1-9]", or list the alternatives`,
		)
	case optionalSuffix.MatchString(pattern):
		return advise(
			reject(
				finding.RuleMisread,
				field,
				"in %q, Harbor never matches an empty alternative after a star",
				pattern,
			),
			`write each alternative in full, as in "{v*,v*-alpine}"`,
		)
	}

	return nil
}

// checkSingleStar reports a star that stands for all repositories.
func checkSingleStar(field, pattern string, of subject) []finding.Fault {
	if of == tags || !slices.Contains(alternatives(pattern), "*") || strings.Contains(pattern, "/") {
		return nil
	}
	return advise(warn(finding.RuleMisread, field, `"*" does not match a repository with a slash, such as team/web`),
		`for all repositories write %q`, everything)
}

// PullOnlyField is the field of the warning that a retention policy retains only by pull, which is
// right for a proxy cache.
const PullOnlyField = "spec.rules"

func checkPullOnly(spec v1alpha1.RetentionPolicySpec) []finding.Fault {
	enabled := slices.DeleteFunc(slices.Clone(spec.Rules), func(r v1alpha1.RetentionRule) bool { return r.Disabled })
	if len(enabled) == 0 {
		return nil
	}
	if slices.ContainsFunc(enabled, func(r v1alpha1.RetentionRule) bool { return !byPull(r) }) {
		return checkPullOnlyTags(enabled)
	}
	return advise(
		warn(
			finding.RuleMisread,
			PullOnlyField,
			"every rule retains by pull, so Harbor deletes images that were just pushed and not yet pulled",
		),
		"unless the project is a proxy cache, add a rule with the template nDaysSinceLastPush",
	)
}

func byPull(r v1alpha1.RetentionRule) bool { return strings.Contains(r.Template, "Pull") }

// checkPullOnlyTags warns if a made-up tag shows that the other rules leave some tags to the rules by pull.
func checkPullOnlyTags(rules []v1alpha1.RetentionRule) []finding.Fault {
	if !slices.ContainsFunc(rules, byPull) {
		return nil
	}

	s := samplesOf(rules)
	s.tags = append(s.tags, "build-1") // The other rules often name latest and the releases.
	all := s.apply(rules)
	if s.matcher.Err() != nil {
		return nil
	}

	for i, repository := range s.repositories {
		covered := covering(all, i)
		for j, tag := range s.tags {
			selecting := slices.DeleteFunc(slices.Clone(covered), func(r sampledRule) bool { return !r.selects[j] })
			if tag != "" && len(selecting) > 0 && !slices.ContainsFunc(selecting, func(r sampledRule) bool {
				return !byPull(r.RetentionRule)
			}) {
				return advise(warn(
					finding.RuleMisread,
					PullOnlyField,
					"only a rule by pull retains images such as %q, so Harbor deletes those that were just pushed and not yet pulled",
					repository+":"+tag,
				),
					"unless the project is a proxy cache, add a rule for them with the template nDaysSinceLastPush")
			}
		}
	}

	return nil
}
