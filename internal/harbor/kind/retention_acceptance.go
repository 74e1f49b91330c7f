package kind

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// A person accepts the deletions that a forecast shows, and immutable tag rules make those fewer. So the digest of a
// forecast names those rules too, and its acceptance ends if one of them goes before the policy is written.

// protectionSeparator follows the digest of the retention rules, if immutable tag rules are in force.
const protectionSeparator = "."

// withProtection extends the digest of retention rules by the enabled immutable tag rules, if there are any.
func withProtection(rulesDigest string, immutableRules []tagRuleBody) string {
	var enabled []string
	for _, rule := range immutableRules {
		if !rule.Disabled {
			enabled = append(enabled, fmt.Sprint(rule.selectorsBody))
		}
	}
	if len(enabled) == 0 {
		return rulesDigest
	}

	slices.Sort(enabled)
	sum := sha256.Sum256(fmt.Append(nil, enabled))
	return fmt.Sprintf("%s%s%.3x", rulesDigest, protectionSeparator, sum)
}

// withoutProtection returns the part of a digest that identifies the retention rules.
func withoutProtection(digest string) string {
	rulesDigest, _, _ := strings.Cut(digest, protectionSeparator)
	return rulesDigest
}

// acceptsForecast reports whether spec.acceptRules accepts the deletions of a forecast.
// An acceptance that relies on no immutable tag rule holds beside any.
func acceptsForecast(policy *v1alpha1.RetentionPolicy, forecast *v1alpha1.RetentionForecast) bool {
	accepted := policy.Spec.AcceptRules
	return accepted == forecast.Digest || accepted == withoutProtection(forecast.Digest)
}
