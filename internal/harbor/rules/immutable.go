package rules

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

func checkImmutable(spec v1alpha1.ImmutableTagRuleSpec) []finding.Fault {
	ofTags, ofRepositories := selectorLists("spec", spec.TagSelectors, spec.ScopeSelectors)
	var out []finding.Fault
	for _, l := range []selectorList{ofTags, ofRepositories} {
		out = slices.Concat(out, l.checkEach(spec.ProjectRef.Name), checkSingleSelector(l), l.checkNoExtras())
	}
	if spec.Disabled {
		return ofDisabledRule(out)
	}
	return out
}

// checkSingleSelector reports the selectors after the first, which Harbor stores and never evaluates.
func checkSingleSelector(l selectorList) []finding.Fault {
	if len(l.items) <= 1 {
		return nil
	}
	matching, excluding := l.patterns()
	fix := fmt.Sprintf("write one selector with pattern %q", union(slices.Concat(matching, excluding)...))
	if len(matching) > 0 && len(excluding) > 0 {
		fix = fmt.Sprintf(
			"one rule cannot both match %q and exclude %q, so write one narrower pattern",
			union(matching...),
			union(excluding...),
		)
	}
	return advise(
		reject(
			finding.RuleMisread,
			l.at(1),
			"Harbor ignores every %s selector of an immutable tag rule but the first",
			l.of,
		),
		"%s",
		fix,
	)
}

// checkProtectsLess warns if a made-up tag shows that a rule no longer protects all that it did.
func checkProtectsLess(before, after v1alpha1.ImmutableTagRuleSpec) []finding.Fault {
	if before.Disabled || after.Disabled {
		return nil
	}

	both := []v1alpha1.RetentionRule{
		{TagSelectors: before.TagSelectors, ScopeSelectors: before.ScopeSelectors},
		{TagSelectors: after.TagSelectors, ScopeSelectors: after.ScopeSelectors},
	}
	s := samplesOf(both)
	sampled := s.apply(both)
	if s.matcher.Err() != nil {
		return nil
	}

	was := sampled[0]
	is := sampled[1]
	for i, repository := range s.repositories {
		for j, tag := range s.tags {
			if tag == "" || !was.covers[i] || !was.selects[j] || (is.covers[i] && is.selects[j]) {
				continue
			}
			field := "spec.tagSelectors"
			if is.selects[j] {
				field = "spec.scopeSelectors"
			}
			return withFixes(warn(
				finding.ImmutabilityRemoved,
				field,
				"the rule no longer protects tags such as %q, so they can be overwritten and deleted unless another rule does",
				repository+":"+tag,
			),
				finding.Fix{
					When: "if they must stay protected",
					Do:   "keep this rule as it was and add another one",
				})
		}
	}

	return nil
}
