package kind

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
)

// This file evaluates single retention rules as Harbor does. A rule selects artifacts by repository and tag, and its
// template says which of those to retain: all of them, the newest N, or those pushed or pulled in the last N days.
// In a repository that some rule covers, a run deletes every artifact that no rule retains.

// These templates need special handling. All others, such as latestPushedK, go by the push time.
const (
	templateAlways        = "always"
	templateLatestPulled  = "latestPulledN"
	templateLatestActive  = "latestActiveK"
	templateDaysSincePull = "nDaysSinceLastPull"
)

const (
	// defaultRetainedDays is Harbor's value for an nDaysSince... rule without a valid number.
	defaultRetainedDays = 30
	// defaultRetainedCount is Harbor's value for any other rule without a valid number, including lastXDays.
	defaultRetainedCount = 10
	// maxRuleAmount caps the parameter of a rule, so that it converts safely from float64 to int64.
	maxRuleAmount = 1 << 53
)

// artifact is an image, a chart or another OCI artifact, as Harbor lists it.
type artifact struct {
	activity

	Digest string        `json:"digest"`
	Tags   []artifactTag `json:"tags"`
	// References are the children of an image index.
	References []artifactReference `json:"references"`
	// Accessories are listed only if the request asks for them.
	Accessories []accessory `json:"accessories"`
}

// artifactReference points from an image index to one of its children.
type artifactReference struct {
	Child string `json:"child_digest"`
	// Platform is set for an image. A child without a platform may be another index.
	Platform *struct{} `json:"platform"`
}

// accessory is an attachment such as a signature or an SBOM. Harbor deletes it together with its artifact.
type accessory struct {
	Type   string `json:"type"`
	Digest string `json:"digest"`
}

type artifactTag struct {
	activity

	Name string `json:"name"`
}

// activity holds the times of the last push and the last pull of an artifact or a tag.
type activity struct {
	Pushed time.Time `json:"push_time"`
	Pulled time.Time `json:"pull_time"`
}

func (a artifact) tagNames() []string {
	names := make([]string, 0, len(a.Tags))
	for _, tag := range a.Tags {
		names = append(names, tag.Name)
	}
	return names
}

// lastUse returns the Unix time by which a template ranks the artifact. Like Harbor, it uses whole seconds,
// and takes the latest time among the artifact and its tags.
func (a artifact) lastUse(template string) int64 {
	pushed := a.Pushed.Unix()
	pulled := a.Pulled.Unix()
	for _, tag := range a.Tags {
		pushed = max(pushed, tag.Pushed.Unix())
		pulled = max(pulled, tag.Pulled.Unix())
	}

	switch template {
	case templateLatestPulled, templateDaysSincePull:
		return pulled
	case templateLatestActive:
		return max(pushed, pulled)
	default:
		return pushed
	}
}

// matcher evaluates the selectors of rules. Repository names are passed without their project.
// Callers check Err, which returns the first failure to evaluate a pattern.
type matcher struct{ rules.Matcher }

// newMatcher returns a matcher that fails once the context has ended.
func newMatcher(ctx context.Context) *matcher {
	stopWithContext := func(float64) error {
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("match the patterns: %w", err)
		}
		return nil
	}

	return &matcher{Stop: stopWithContext}
}

// coversRepository reports whether a rule is enabled and the repository passes all of its scope selectors.
func (m *matcher) coversRepository(rule retentionRuleBody, name string) bool {
	if rule.Disabled {
		return false
	}

	for _, selector := range rule.Scope[repository] {
		if !m.PassesName(v1alpha1.Selector(selector), name) {
			return false
		}
	}
	return true
}

// selectsTags reports whether an artifact with these tags passes all tag selectors of a rule.
func (m *matcher) selectsTags(rule retentionRuleBody, tags []string) bool {
	for _, selector := range rule.Tags {
		if !m.PassesTags(v1alpha1.Selector(selector), tags) {
			return false
		}
	}
	return true
}

// protection returns the readings in which one of the immutable tag rules keeps a retention run from deleting an
// artifact with these tags.
func (m *matcher) protection(repositoryName string, tags []string, immutableRules ...tagRuleBody) rules.Readings {
	readings := rules.NoReading
	for _, rule := range immutableRules {
		if inScope := m.scopeReadings(rule, repositoryName); inScope != rules.NoReading {
			readings |= inScope & m.ReadingsOfTags(asSelectors(rule.Tags), tags)
		}
	}
	return readings
}

// scopeReadings returns the readings in which an immutable tag rule applies to a repository.
func (m *matcher) scopeReadings(rule tagRuleBody, repositoryName string) rules.Readings {
	if rule.Disabled {
		return rules.NoReading
	}
	return m.ReadingsOfName(asSelectors(rule.Scope[repository]), repositoryName)
}

// asSelectors converts the selectors of an immutable tag rule. Like Harbor, it skips a null in the list.
func asSelectors(stored []selectorBody) []v1alpha1.Selector {
	selectors := make([]v1alpha1.Selector, 0, len(stored))
	for _, selector := range stored {
		if selector != (selectorBody{}) {
			selectors = append(selectors, v1alpha1.Selector(selector))
		}
	}
	return selectors
}

// isProvenBy reports whether a selected artifact shows that the rule's patterns match something. By default, Harbor
// selects an untagged artifact whatever the pattern is. Such an artifact proves "**", but not "release-*".
func (r retentionRuleBody) isProvenBy(selected artifact) bool {
	if len(selected.Tags) > 0 {
		return true
	}

	asksForCertainTags := slices.ContainsFunc(r.Tags, func(selector selectorBody) bool {
		return selector.Decoration != "excludes" && strings.Trim(selector.Pattern, "*") != ""
	})
	return !asksForCertainTags
}

// canMatchNothing reports whether the rule is enabled and its selectors could miss every artifact of a project.
func (r retentionRuleBody) canMatchNothing() bool {
	return !r.Disabled && !r.selectorsBody.same(selectEverything())
}

// amount returns the rule's parameter, which is a number of artifacts or of days.
func (r retentionRuleBody) amount() int64 {
	value, isNumber := r.Params[r.Template].(float64)

	switch {
	case isNumber && value >= 0:
		return int64(min(value, maxRuleAmount))
	case strings.HasPrefix(r.Template, "nDays"):
		return defaultRetainedDays
	default:
		return defaultRetainedCount
	}
}

// isCountBased reports whether the rule retains the newest N artifacts, as latestPushedK does.
func (r retentionRuleBody) isCountBased() bool { return strings.HasPrefix(r.Template, "latest") }

// isAgeBased reports whether the rule retains the artifacts of the last N days, as nDaysSinceLastPush does.
func (r retentionRuleBody) isAgeBased() bool { return strings.Contains(r.Template, "Days") }

// retains reports whether a rule that is not count-based retains an artifact that it selects.
func (r retentionRuleBody) retains(selected artifact, now time.Time) bool {
	if !r.isAgeBased() {
		return true
	}

	maxAge := 24 * time.Hour * time.Duration(r.amount())
	return selected.lastUse(r.Template) >= now.Add(-maxAge).Unix()
}

// includes reports whether this rule retains every artifact that the other rule retains, in a repository
// that both cover. That also holds for ties, because Harbor sorts the same artifacts in the same way for both.
func (r retentionRuleBody) includes(other retentionRuleBody) bool {
	return r.Template == other.Template && r.amount() >= other.amount() && slices.Equal(r.Tags, other.Tags)
}

// deletesNothingNew reports whether the rules alone prove that newRules keep every artifact that oldRules keep,
// as when latestPushedK grows from 10 to 20. If it returns false, only a scan of the project can tell.
func deletesNothingNew(oldRules, newRules []retentionRuleBody) bool {
	for _, rule := range newRules {
		if !rule.Disabled && rule.mayExposeRepositories(oldRules) {
			return false
		}
	}

	for _, rule := range oldRules {
		if !rule.Disabled && !slices.ContainsFunc(newRules, rule.isPreservedBy) {
			return false
		}
	}

	return true
}

// mayExposeRepositories reports whether the rule may cause deletions in repositories that no old rule covered.
func (r retentionRuleBody) mayExposeRepositories(oldRules []retentionRuleBody) bool {
	everything := selectEverything()
	retainsAllTags := r.Template == templateAlways && slices.Equal(r.Tags, everything.Tags)
	if retainsAllTags {
		return false
	}

	for _, old := range oldRules {
		coversScope := sameScope(old.Scope, r.Scope) || sameScope(old.Scope, everything.Scope)
		if !old.Disabled && coversScope {
			return false
		}
	}
	return true
}

// isPreservedBy reports whether a new rule has the same selectors as this rule and retains at least as much.
func (r retentionRuleBody) isPreservedBy(newRule retentionRuleBody) bool {
	if newRule.Disabled || !newRule.selectorsBody.same(r.selectorsBody) {
		return false
	}
	return newRule.Template == templateAlways || newRule.includes(r)
}

// selectEverything returns the selectors for all tags in all repositories.
func selectEverything() selectorsBody { return selectorsOf(nil, nil) }
