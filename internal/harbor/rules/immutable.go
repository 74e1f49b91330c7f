package rules

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// unprotectedTagsFormat is the warning about a rule that is "disabled" or "deleted in Harbor".
const unprotectedTagsFormat = "the rule is %s, so the tags that only it protects can be overwritten, " +
	"and deleted by people and retention policies"

// checkImmutableTagRule reports selectors that do not protect the tags that they appear to protect.
func checkImmutableTagRule(spec v1alpha1.ImmutableTagRuleSpec) []finding.Fault {
	tags := newTagSelectors("spec", spec.TagSelectors)
	repositories := newRepositorySelectors("spec", spec.ScopeSelectors)

	findings := slices.Concat(
		tags.checkPatterns(spec.ProjectRef.Name),
		checkSingleSelector(tags),
		tags.checkNoExtras(),
		repositories.checkPatterns(spec.ProjectRef.Name),
		checkSingleSelector(repositories),
		repositories.checkNoExtras(),
	)
	if spec.Disabled {
		return softenForDisabledRule(findings)
	}

	return findings
}

// checkSingleSelector rejects a list of several selectors. Harbor stores them all, but evaluates only the first.
func checkSingleSelector(selectors selectorList) []finding.Fault {
	if len(selectors.items) <= 1 {
		return nil
	}

	rejection := reject(finding.RuleMisread, selectors.itemField(1),
		"Harbor ignores every %s selector of an immutable tag rule but the first", selectors.kind)

	matching, excluding := partitionPatterns(selectors.items)
	if len(matching) > 0 && len(excluding) > 0 {
		return withRemedy(rejection, "one rule cannot both match %q and exclude %q, so write one narrower pattern",
			joinPatterns(matching...), joinPatterns(excluding...))
	}

	patterns := slices.Concat(matching, excluding)
	return withRemedy(rejection, "write one selector with pattern %q", joinPatterns(patterns...))
}

// checkImmutableTagRuleChange warns when an update disables a rule or narrows its selectors.
func checkImmutableTagRuleChange(before, after *unstructured.Unstructured) []finding.Fault {
	if specBool(after, "disabled") && !specBool(before, "disabled") {
		warning := warn(finding.ImmutabilityRemoved, "spec.disabled", unprotectedTagsFormat, "disabled")
		return withRemedy(warning,
			"set spec.disabled back to false as soon as nobody needs to overwrite or delete these tags")
	}

	var oldSpec, newSpec v1alpha1.ImmutableTagRuleSpec
	if !decodeSpec(before, &oldSpec) || !decodeSpec(after, &newSpec) {
		return nil // Validation against the CRD reports the cause.
	}

	return checkProtectsLess(oldSpec, newSpec)
}

// checkProtectsLess tries both versions of a rule on sample names, and warns about the first image that loses its
// protection. For example, changing the pattern "v*" to "v9*" leaves app:v1 unprotected.
func checkProtectsLess(before, after v1alpha1.ImmutableTagRuleSpec) []finding.Fault {
	if before.Disabled || after.Disabled {
		return nil
	}

	// Samples are evaluated on retention rules, which have the same selectors.
	versions := []v1alpha1.RetentionRule{
		{TagSelectors: before.TagSelectors, ScopeSelectors: before.ScopeSelectors},
		{TagSelectors: after.TagSelectors, ScopeSelectors: after.ScopeSelectors},
	}
	samples := newSampleSet(versions)
	evaluated := samples.evaluate(versions)
	if samples.isInconclusive() {
		return nil
	}

	oldRule := evaluated[0]
	newRule := evaluated[1]
	for i, repository := range samples.repositories {
		for j, tag := range samples.tags {
			wasProtected := tag != untagged && oldRule.selectsRepository[i] && oldRule.selectsTag[j]
			if !wasProtected {
				continue
			}

			if !newRule.selectsTag[j] {
				return warnNoLongerProtected("spec.tagSelectors", repository, tag)
			}
			if !newRule.selectsRepository[i] {
				return warnNoLongerProtected("spec.scopeSelectors", repository, tag)
			}
		}
	}

	return nil
}

func warnNoLongerProtected(field, repository, tag string) []finding.Fault {
	warning := warn(finding.ImmutabilityRemoved, field,
		"the rule no longer protects tags such as %q, so they can be overwritten and deleted unless another rule does",
		repository+":"+tag)
	return withFixes(warning, finding.Fix{
		When: "if they must stay protected",
		Do:   "keep this rule as it was and add another one",
	})
}
