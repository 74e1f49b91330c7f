package kind

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// spec.acceptRules stays in Git, and is copied with its manifest. So its value names exactly what a person has seen.
// Each part narrows the parts before it, as in "sha-1f0c8d3e77a2.5be01c94.90d2a7f1.c41e07":
//
//	rules       silences the warning about a rule that matches nothing
//	project     applies these rules in this project, if that deletes nothing new
//	change      applies them in place of what Harbor has now, once
//	protection  lasts only while the same immutable tag rules are enabled; absent if there are none
const acceptanceSeparator = "."

// retentionChange is a write of retention rules, with the result of its forecast.
type retentionChange struct {
	// inEffect are the rules with which the change is compared. See rulesInEffect.
	inEffect []retentionRuleBody
	// live is the policy in Harbor, or the zero value.
	live retentionBody
	// want is the desired policy.
	want retentionBody
	// immutableRules are the project's immutable tag rules.
	immutableRules []tagRuleBody
	// oldestDeleted is the push time of the oldest artifact that a run would delete, or zero.
	oldestDeleted int64
}

// acceptance returns the value of spec.acceptRules that accepts the deletions of the change.
func (c retentionChange) acceptance() string {
	parts := []string{acceptanceOfRules(c.want), c.digest()}
	if protection := protectionDigest(c.immutableRules); protection != "" {
		parts = append(parts, protection)
	}
	return strings.Join(parts, acceptanceSeparator)
}

// digest identifies the state that the change replaces. It is the same however many artifacts are pushed while the
// change waits, because a busy project could otherwise never accept it.
func (c retentionChange) digest() string {
	// A deleted policy leaves no revision behind. But the run that was accepted has deleted the oldest artifact.
	var oldestDeleted int64
	if len(c.live.Rules) == 0 {
		oldestDeleted = c.oldestDeleted
	}

	return shortDigest(
		c.want.projectCreated,
		digestOf(c.inEffect),
		c.live.Trigger.Settings.Revision,
		oldestDeleted,
		c.want.hasSchedule(),
	)
}

// acceptanceOfRules returns the value of spec.acceptRules for a change that deletes nothing new so far.
// It needs only the name of the project, so a plan can give it for a project that does not exist yet.
func acceptanceOfRules(want retentionBody) string {
	return digestOf(want.Rules) + acceptanceSeparator + shortDigest(want.projectName)
}

// protectionDigest identifies the enabled immutable tag rules. It returns "" if there are none.
func protectionDigest(immutableRules []tagRuleBody) string {
	var enabled []string
	for _, rule := range immutableRules {
		if !rule.Disabled {
			enabled = append(enabled, fmt.Sprint(rule.selectorsBody))
		}
	}
	if len(enabled) == 0 {
		return ""
	}

	slices.Sort(enabled)
	return shortDigest(enabled)
}

func shortDigest(values ...any) string {
	return fmt.Sprintf("%.4x", sha256.Sum256(fmt.Appendln(nil, values...)))
}

// rulesPart returns the part of an acceptance, or of a forecast's digest, that identifies the retention rules.
func rulesPart(acceptance string) string {
	rulesDigest, _, _ := strings.Cut(acceptance, acceptanceSeparator)
	return rulesDigest
}

// acceptsChange reports whether spec.acceptRules accepts the change whose forecast is given.
func acceptsChange(policy *v1alpha1.RetentionPolicy, forecast *v1alpha1.RetentionForecast) bool {
	const partsWithoutProtection = 3

	accepted := strings.Split(policy.Spec.AcceptRules, acceptanceSeparator)
	needed := strings.Split(forecast.Digest, acceptanceSeparator)

	switch {
	case len(needed) < partsWithoutProtection:
		// The change deletes nothing new, so it does not matter which deletions were accepted with these rules.
		accepted = accepted[:min(len(accepted), len(needed))]
	case len(accepted) == partsWithoutProtection:
		// An acceptance that relies on no immutable tag rule holds beside any.
		needed = needed[:partsWithoutProtection]
	}

	return slices.Equal(accepted, needed)
}

// acceptsRules reports whether spec.acceptRules was given for the rules of a forecast, in whichever change.
func acceptsRules(policy *v1alpha1.RetentionPolicy, forecast *v1alpha1.RetentionForecast) bool {
	return rulesPart(policy.Spec.AcceptRules) == rulesPart(forecast.Digest)
}
