package rules

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/finding/accept"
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

// checkSingleSelector warns about a list of several selectors, because its meaning depends on Harbor's version.
func checkSingleSelector(selectors selectorList) []finding.Fault {
	if len(selectors.items) <= 1 {
		return nil
	}

	field := selectors.itemField(1)
	warning := warn(finding.RuleMisread, field,
		"Harbor before 2.13.6, 2.14.5 and 2.15.3 reads only the first %s selector of an immutable tag rule, "+
			"and later versions read all", selectors.kind)

	matching, excluding := partitionPatterns(selectors.items)
	if len(matching) == 0 || len(excluding) == 0 {
		patterns := slices.Concat(matching, excluding)
		return withRemedy(warning, "write one selector with pattern %q", joinPatterns(patterns...))
	}

	acceptance := fmt.Sprintf("%s %s", finding.RuleMisread, field)
	return withFixes(warning,
		finding.Fix{When: "on an older Harbor", Do: "write one narrower pattern"},
		finding.Fix{
			When: "on a later Harbor",
			Do:   fmt.Sprintf("add %q to the annotation %s", acceptance, accept.Annotation),
		})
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
// protection on any Harbor. For example, changing the pattern "v*" to "v9*" leaves app:v1 unprotected.
func checkProtectsLess(before, after v1alpha1.ImmutableTagRuleSpec) []finding.Fault {
	if before.Disabled || after.Disabled {
		return nil
	}

	// Samples are derived from retention rules, which have the same selectors.
	samples := newSampleSet([]v1alpha1.RetentionRule{
		{TagSelectors: before.TagSelectors, ScopeSelectors: before.ScopeSelectors},
		{TagSelectors: after.TagSelectors, ScopeSelectors: after.ScopeSelectors},
	})
	oldTags := samples.readingsOf(before.TagSelectors, samples.tags)
	newTags := samples.readingsOf(after.TagSelectors, samples.tags)
	oldRepositories := samples.readingsOf(before.ScopeSelectors["repository"], samples.repositories)
	newRepositories := samples.readingsOf(after.ScopeSelectors["repository"], samples.repositories)
	if samples.isInconclusive() {
		return nil
	}

	for i, repository := range samples.repositories {
		for j, tag := range samples.tags {
			if tag == untagged {
				continue
			}

			protected := oldRepositories[i] & oldTags[j]
			if protected.Without(newTags[j]) != NoReading {
				return warnNoLongerProtected("spec.tagSelectors", repository, tag)
			}
			if protected.Without(newRepositories[i]) != NoReading {
				return warnNoLongerProtected("spec.scopeSelectors", repository, tag)
			}
		}
	}

	return nil
}

// readingsOf returns, for each name, the readings in which a list in the spec of an immutable tag rule accepts it.
func (s *sampleSet) readingsOf(selectors []v1alpha1.Selector, names []string) []Readings {
	if len(selectors) == 0 {
		selectors = []v1alpha1.Selector{{Pattern: matchAll}}
	}

	readings := make([]Readings, 0, len(names))
	for _, name := range names {
		readings = append(readings, s.matcher.ReadingsOfName(selectors, name))
	}
	return readings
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
