package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// The checks in this file look at the rules of a retention policy together. They find images that Harbor would
// delete right after their push, because no rule retains them.

// PullOnlyField is the field of the warning that a policy retains images only by their pull time.
// WithReferences uses it to drop that warning for a proxy cache, where such a policy is correct.
const PullOnlyField = "spec.rules"

// checkPullOnly warns if only rules such as latestPulledN retain an image, because a new image has no pull time yet.
func checkPullOnly(spec v1alpha1.RetentionPolicySpec) []finding.Fault {
	var enabled []v1alpha1.RetentionRule
	pullRules := 0
	for _, rule := range spec.Rules {
		if rule.Disabled {
			continue
		}

		enabled = append(enabled, rule)
		if isPullTemplate(rule.Template) {
			pullRules++
		}
	}

	if pullRules == 0 {
		return nil
	}
	if pullRules < len(enabled) {
		return checkPullOnlyTags(enabled)
	}

	warning := warn(finding.RuleMisread, PullOnlyField,
		"every rule retains by pull, so Harbor deletes images that were just pushed and not yet pulled")
	return withRemedy(warning, "unless the project is a proxy cache, add a rule with the template nDaysSinceLastPush")
}

// checkPullOnlyTags tries a mixed policy on sample names, and warns about the first image that only pull-based rules
// select. For example, latestPulledN for all tags and always for "v*" leave app:latest at risk.
func checkPullOnlyTags(rules []v1alpha1.RetentionRule) []finding.Fault {
	samples := newSampleSet(rules)
	// The other rules often cover the default samples, which are "latest" and a release.
	samples.tags = append(samples.tags, "build-1")

	policy := samples.evaluate(rules)
	if samples.isInconclusive() {
		return nil
	}

	for repositoryIndex, repository := range samples.repositories {
		repositoryRules := rulesForRepository(policy, repositoryIndex)
		for tagIndex, tag := range samples.tags {
			if tag == untagged || !isPullOnly(rulesForTag(repositoryRules, tagIndex)) {
				continue
			}

			warning := warn(finding.RuleMisread, PullOnlyField,
				"only a rule by pull retains images such as %q, "+
					"so Harbor deletes those that were just pushed and not yet pulled", repository+":"+tag)
			return withRemedy(warning,
				"unless the project is a proxy cache, add a rule for them with the template nDaysSinceLastPush")
		}
	}

	return nil
}

// isPullOnly reports whether there is at least one rule, and all rules retain by pull time.
func isPullOnly(rules []sampledRule) bool {
	for _, rule := range rules {
		if !isPullTemplate(rule.Template) {
			return false
		}
	}
	return len(rules) > 0
}

// isPullTemplate is true for latestPulledN and nDaysSinceLastPull.
func isPullTemplate(template string) bool {
	return strings.Contains(template, "Pull")
}

// checkUnselectedTags warns about rules that seem to clean up only some tags, such as latestPushedK for "pr-*".
// Harbor also deletes all other tags of the repository, because no rule retains them.
func checkUnselectedTags(spec v1alpha1.RetentionPolicySpec) []finding.Fault {
	if len(checkRetention(spec)) > 0 {
		return nil // The rules do not mean what they appear to mean, and have to be corrected first.
	}

	samples := newSampleSet(spec.Rules)
	policy := samples.evaluate(spec.Rules)
	if samples.isInconclusive() {
		return nil
	}

	for repositoryIndex := range samples.repositories {
		rules := rulesForRepository(policy, repositoryIndex)
		hasAlwaysRule := slices.ContainsFunc(rules, func(r sampledRule) bool { return r.Template == templateAlways })
		if len(rules) == 0 || hasAlwaysRule {
			continue
		}

		for tagIndex, tag := range samples.tags {
			isSelected := slices.ContainsFunc(rules, func(r sampledRule) bool { return r.selectsTag[tagIndex] })
			if tag == untagged || isSelected {
				continue
			}

			warning := warn(finding.RuleMisread, fmt.Sprintf("spec.rules[%d].tagSelectors", rules[0].index),
				"Harbor deletes every tag that no rule selects, such as %q, however new it is", tag)
			return withFixes(warning, suggestRuleForOtherTags(rules))
		}
	}

	return nil
}

// suggestRuleForOtherTags returns a fix with a rule that retains the tags that the given rules do not select.
func suggestRuleForOtherTags(rules []sampledRule) finding.Fix {
	selectors := make([]v1alpha1.Selector, 0, len(rules))
	for _, rule := range rules {
		selectors = append(selectors, rule.TagSelectors...)
	}

	matching, excluding := partitionPatterns(selectors)
	inverse := fmt.Sprintf("{decoration: excludes, pattern: %q}", joinPatterns(matching...))
	if len(excluding) > 0 {
		inverse = fmt.Sprintf("{pattern: %q}", joinPatterns(excluding...))
	}

	fix := finding.Fix{
		When: "to keep the others",
		Do:   "add the rule",
		Copy: "{template: always, tagSelectors: [" + inverse + "]}",
	}
	if rules[0].isScoped() {
		fix.Do = "add this rule with the same scopeSelectors:"
	}

	return fix
}
