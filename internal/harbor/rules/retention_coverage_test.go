package rules_test

import "testing"

// Harbor deletes whatever no rule retains. A lone rule that keeps five pull requests therefore deletes all releases.
func TestRulesThatLeaveSomeTagsUncoveredGetAWarningWhoseAdviceWorks(t *testing.T) {
	runSpecCases(t, "RetentionPolicy", "%s", []specCase{
		{
			name:      "advises a rule for the tags beside pull requests",
			input:     policySpec([]rule{{template: "latestPushedK", count: 5, tags: "pr-*"}}),
			want:      warned,
			wantField: "spec.rules[0].tagSelectors",
			wantText:  `[{decoration: excludes, pattern: "pr-*"}]}`,
		},
		{
			name: "accepts that advised rule",
			input: policySpec([]rule{
				{template: "latestPushedK", count: 5, tags: "pr-*"},
				{template: "always", exceptTags: "pr-*"},
			}),
		},
		{
			name: "advises one rule for the tags beside two patterns",
			input: policySpec([]rule{
				{template: "latestPushedK", count: 5, tags: "pr-*"},
				{template: "nDaysSinceLastPush", count: 7, tags: "dev-*"},
			}),
			want:     warned,
			wantText: `pattern: "{pr-*,dev-*}"`,
		},
		{
			name:  "advises a rule for excluded tags",
			input: policySpec([]rule{{template: "latestPushedK", count: 5, exceptTags: "v*"}}),
			want:  warned,
			wantText: `such as "v1", however new it is; to keep the others, ` +
				`add the rule {template: always, tagSelectors: [{pattern: "v*"}]}`,
		},
		{
			name: "accepts the advised rule for excluded tags",
			input: policySpec([]rule{
				{template: "latestPushedK", count: 5, exceptTags: "v*"},
				{template: "always", tags: "v*"},
			}),
		},
		{
			name: "warns if the other tags are kept in another repository",
			input: policySpec([]rule{
				{template: "latestPushedK", count: 5, tags: "pr-*", repositories: "web"},
				{template: "always", exceptTags: "pr-*", repositories: "api"},
			}),
			want:     warned,
			wantText: "with the same scopeSelectors",
		},
		{
			name: "accepts a rule by age for all tags",
			input: policySpec([]rule{
				{template: "latestPushedK", count: 5, tags: "pr-*"},
				{template: "nDaysSinceLastPush", count: 30},
			}),
		},
		{
			name: "accepts a count for the other tags",
			input: policySpec([]rule{
				{template: "latestPushedK", count: 5, tags: "pr-*"},
				{template: "latestPushedK", count: 50, exceptTags: "pr-*"},
			}),
		},
		{
			name: "accepts other tags that are kept in the same repository",
			input: policySpec([]rule{
				{template: "latestPushedK", count: 5, tags: "pr-*", repositories: "web"},
				{template: "always", exceptTags: "pr-*", repositories: "web"},
				{template: "always", tags: "v*"},
			}),
		},
	})
}
