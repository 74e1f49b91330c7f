package rules

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// implicitRuleIndex stands in for the position in spec.rules of a rule that the policy does not have.
const implicitRuleIndex = -1

// RetentionChange warns if an update lets a RetentionPolicy delete artifacts that it retained before, for example by
// lowering latestPushedK from 20 to 19. It tries the old and new rules on sample names, and reads no real artifacts.
// It returns nil for other kinds.
func RetentionChange(before, after *unstructured.Unstructured) []finding.Fault {
	if after.GetKind() != "RetentionPolicy" {
		return nil
	}

	var oldSpec, newSpec v1alpha1.RetentionPolicySpec
	if !decodeSpec(before, &oldSpec) || !decodeSpec(after, &newSpec) {
		return nil // Validation against the CRD reports the cause.
	}
	if oldSpec.DryRun || newSpec.DryRun {
		return nil // The rules of a dry run are not in effect in Harbor.
	}

	return checkRetainsLess(oldSpec.Rules, newSpec.Rules)
}

// checkRetainsLess returns one warning for each old rule whose artifacts are no longer safe, and one for the
// repositories to which no old rule applied.
func checkRetainsLess(before, after []v1alpha1.RetentionRule) []finding.Fault {
	samples := newSampleSet(slices.Concat(before, after))
	oldPolicy := samples.evaluate(before)
	newPolicy := samples.evaluate(after)
	if samples.isInconclusive() {
		return nil
	}

	var findings []finding.Fault
	reportedRules := map[int]bool{}
	for repositoryIndex, repository := range samples.repositories {
		// Harbor deletes nothing in a repository to which no rule applies.
		newRules := rulesForRepository(newPolicy, repositoryIndex)
		if len(newRules) == 0 {
			continue
		}
		oldRules := rulesForRepository(oldPolicy, repositoryIndex)
		if len(oldRules) == 0 {
			oldRules = []sampledRule{samples.implicitRetainAll()}
		}

		for _, oldRule := range oldRules {
			tagIndex, isLost := findLostTag(oldRule, newRules)
			if !isLost || reportedRules[oldRule.index] {
				continue
			}

			reportedRules[oldRule.index] = true
			loss := samples.describeLoss(oldRule, repository, samples.tags[tagIndex])
			findings = append(findings, warnRetainsLess(loss, oldRule, rulesForTag(newRules, tagIndex))...)
		}
	}

	return findings
}

// implicitRetainAll returns a rule that has the same effect on a repository as having no rule.
func (s *sampleSet) implicitRetainAll() sampledRule {
	return sampledRule{
		Template:   templateAlways,
		index:      implicitRuleIndex,
		selectsTag: slices.Repeat([]bool{true}, len(s.tags)),
	}
}

// findLostTag returns the first sample tag that the old rule retains and that no new rule is sure to retain.
func findLostTag(oldRule sampledRule, newRules []sampledRule) (tagIndex int, found bool) {
	if oldRule.isCountBased() && oldRule.number() == 0 {
		return 0, false // The old rule retained nothing.
	}

	for i, wasSelected := range oldRule.selectsTag {
		if !wasSelected {
			continue
		}

		isStillRetained := slices.ContainsFunc(newRules, func(newRule sampledRule) bool {
			return newRule.selectsTag[i] && newRule.retainsAsMuchAs(oldRule)
		})
		if !isStillRetained {
			return i, true
		}
	}

	return 0, false
}

// retainsAsMuchAs reports whether r retains every artifact that the other rule retains, among those that both select.
func (r sampledRule) retainsAsMuchAs(other sampledRule) bool {
	if r.Template == templateAlways {
		return true
	}
	if r.canonicalTemplate() != other.canonicalTemplate() || r.number() < other.number() {
		return false
	}
	if !r.isCountBased() {
		return true
	}

	// Additional tags compete for the same places: the latest 9 of all tags need not include the latest 5 of "v*".
	for i, isSelected := range r.selectsTag {
		if isSelected && !other.selectsTag[i] {
			return false
		}
	}

	return true
}

// canonicalTemplate returns the rule's template, with lastXDays replaced by its synonym.
func (r sampledRule) canonicalTemplate() string {
	return strings.Replace(r.Template, "lastXDays", "nDaysSinceLastPush", 1)
}

// isCountBased reports whether the rule retains a fixed number of artifacts, as latestPushedK does.
func (r sampledRule) isCountBased() bool {
	return strings.HasPrefix(r.Template, "latest")
}

// number returns the number of artifacts or days that Harbor uses for the rule.
func (r sampledRule) number() float64 {
	number, isNumber := decodeParameter(r.Params[r.Template].Raw).(float64)
	if isNumber && number >= 0 {
		return number
	}

	parameter, _ := parameterOf(r.Template)
	return float64(parameter.fallback)
}

// String describes the rule for a message, such as "latestPushedK 20".
func (r sampledRule) String() string {
	if r.Template == templateAlways {
		return templateAlways
	}
	return fmt.Sprintf("%s %.0f", r.Template, r.number())
}

// describeLoss says which artifacts were safe under the old rule, with a sample as the example.
func (s *sampleSet) describeLoss(oldRule sampledRule, repository, tag string) string {
	isImplicit := oldRule.index == implicitRuleIndex

	artifacts := "untagged artifacts"
	if tag != untagged {
		artifacts = fmt.Sprintf("tags such as %q", tag)
	}
	if s.hasScopedRule || isImplicit {
		artifacts += fmt.Sprintf(" in a repository such as %q", repository)
	}

	if isImplicit {
		return "no earlier rule applied to " + artifacts
	}
	return fmt.Sprintf("the earlier rules[%d] (%s) retained %s", oldRule.index, oldRule, artifacts)
}

// warnRetainsLess returns the warning for a loss. newRules are the rules that now select the affected artifacts.
func warnRetainsLess(loss string, oldRule sampledRule, newRules []sampledRule) []finding.Fault {
	field := "spec.rules"
	note := "no rule retains them now"
	if len(newRules) > 0 {
		edited := guessEditedRule(oldRule, newRules)
		field = fmt.Sprintf("spec.rules[%d]", edited.index)
		note = fmt.Sprintf("now %s decides", edited)
		if edited.Template == oldRule.Template && edited.number() >= oldRule.number() {
			note += ", and counts other artifacts too"
		}
	}

	warning := warn(finding.RetentionKeepsLess, field, "the next run can delete more: %s", loss)
	warning = withNote(warning, note)
	return withFixes(warning,
		finding.Fix{Do: "keep a rule that retains them"},
		finding.Fix{When: "if you intend this", Do: "first set dryRun: true, which lists what would be deleted"})
}

// guessEditedRule returns the new rule that most likely replaced the old one. It prefers the same template.
func guessEditedRule(oldRule sampledRule, newRules []sampledRule) sampledRule {
	for _, rule := range newRules {
		if rule.Template == oldRule.Template {
			return rule
		}
	}
	return newRules[0]
}
