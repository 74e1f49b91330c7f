package harbor_test

import (
	"context"
	"encoding/json"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// Schedules so rare that none runs during a test. Harbor's cron format begins with the seconds.
const (
	noSchedule = ""
	yearly     = "0 0 0 1 1 *"
	midsummer  = "0 0 0 24 6 *"
)

// cronLayout formats a time as the schedule that runs in that minute.
const cronLayout = "0 4 15 2 1 *"

// keepRule is a retention rule as Harbor stores it.
type keepRule struct {
	Disabled bool                           `json:"disabled"`
	Action   string                         `json:"action"`
	Template string                         `json:"template"`
	Params   map[string]int                 `json:"params"`
	Tags     []v1alpha1.Selector            `json:"tag_selectors"`
	Scope    map[string][]v1alpha1.Selector `json:"scope_selectors"`
}

// keepNewest returns a rule that retains the most recently pushed images of each repository.
func keepNewest(count int) keepRule { return keep("latestPushedK", count, "**", "**") }

// keepNewestOf is like keepNewest, but retains only among the tags that match a pattern.
func keepNewestOf(count int, pattern string) keepRule {
	return keep("latestPushedK", count, pattern, "**")
}

// keepTags returns a rule that always retains the tags that match a pattern.
func keepTags(pattern string) keepRule { return keep("always", 0, pattern, "**") }

// keep returns a rule with one of Harbor's templates, whose count is a number of images or days.
// A pattern that begins with "!" excludes.
func keep(template string, count int, tags, repositories string) keepRule {
	selector := func(pattern, matches, excludes string) []v1alpha1.Selector {
		if rest, negated := strings.CutPrefix(pattern, "!"); negated {
			pattern, matches = rest, excludes
		}
		return []v1alpha1.Selector{{Kind: "doublestar", Decoration: matches, Pattern: pattern}}
	}

	rule := keepRule{
		Action: "retain", Template: template, Params: map[string]int{}, Tags: selector(tags, "matches", "excludes"),
		Scope: map[string][]v1alpha1.Selector{"repository": selector(repositories, "repoMatches", "repoExcludes")},
	}
	if template != "always" {
		rule.Params[template] = count
	}
	return rule
}

// retentionSpec returns the fields rules and trigger of a spec.
func retentionSpec(cron string, rules ...keepRule) string {
	trigger := "null"
	if cron != "" {
		trigger = `{"settings":{"cron":"` + cron + `"}}`
	}
	toSpecNames := strings.NewReplacer("tag_selectors", "tagSelectors", "scope_selectors", "scopeSelectors")
	return `"trigger":` + trigger + `,"rules":` + toSpecNames.Replace(asJSON(rules))
}

// retentionPolicy returns a policy of the project alpha with the given spec fields.
func (s *stage) retentionPolicy(fields string) *v1alpha1.RetentionPolicy {
	policy := &v1alpha1.RetentionPolicy{ObjectMeta: s.at("images")}
	policy.Spec.SettingsSpec = settings()
	policy.Spec.ProjectRef.Name = "alpha"
	withSpec(policy, fields)
	return policy
}

// makeImmutable adds an immutable tag rule. A pattern that begins with "!" excludes.
func (s *stage) makeImmutable(ctx context.Context, pattern string) {
	GinkgoHelper()

	s.createReady(ctx, s.sampleWith("ImmutableTagRule", `"tagSelectors":`+asJSON(keepTags(pattern).Tags)))
}

// retentionInHarbor returns the rules and the schedule in Harbor.
func (s *stage) retentionInHarbor() (rules []keepRule, cron string) {
	GinkgoHelper()

	var policies []struct {
		Rules   []keepRule
		Trigger v1alpha1.RetentionTrigger
	}
	Expect(json.Unmarshal([]byte(asJSON(s.harbor.Objects("retentions"))), &policies)).To(Succeed())
	if len(policies) == 0 {
		return nil, ""
	}

	// Make a rule without parameters equal to what keep returns.
	for i, rule := range policies[0].Rules {
		if rule.Params == nil {
			policies[0].Rules[i].Params = map[string]int{}
		}
	}
	return policies[0].Rules, policies[0].Trigger.Settings.Cron
}

// scheduleInHarbor returns the schedule in Harbor.
func (s *stage) scheduleInHarbor() string {
	_, cron := s.retentionInHarbor()
	return cron
}

// expectStatusShowsHarborSchedule expects status.schedule to be the schedule in Harbor.
func (s *stage) expectStatusShowsHarborSchedule(policy *v1alpha1.RetentionPolicy) {
	GinkgoHelper()

	_, cron := s.retentionInHarbor()
	if policy.GetRemoteID() == "" {
		cron = "" // The policy in Harbor is not that of the resource.
	}
	Expect(policy.Status.Schedule).To(Equal(cron), "status.schedule against Harbor")
}
