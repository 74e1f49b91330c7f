package rules_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestAnUpdateThatKeepsLessGetsAWarning(t *testing.T) {
	tests := []struct {
		name        string
		before      []rule
		after       []rule
		wantWarning string // A part of the warning, or empty for none.
	}{
		{
			name:        "a rule is removed",
			before:      []rule{{template: "latestPushedK", count: 20}, {template: "always", tags: "v*"}},
			after:       []rule{{template: "latestPushedK", count: 20}},
			wantWarning: `the earlier rules[1] (always) retained tags such as "v1"; now latestPushedK 20 decides`,
		},
		{
			name:        "a count is lowered",
			before:      []rule{{template: "latestPushedK", count: 20}},
			after:       []rule{{template: "latestPushedK", count: 19}},
			wantWarning: "(latestPushedK 20)",
		},
		{
			name:   "days since the pull replace days since the push",
			before: []rule{{template: "nDaysSinceLastPush", count: 30}},
			after: []rule{
				{template: "nDaysSinceLastPull", count: 30},
				{template: "nDaysSinceLastPush", count: 1},
			},
			wantWarning: "now nDaysSinceLastPush 1 decides",
		},
		{
			name:        "an alternative is removed from a pattern",
			before:      []rule{{template: "always", tags: "{v*,latest}"}},
			after:       []rule{{template: "always", tags: "v*"}},
			wantWarning: `"latest"; no rule retains them now`,
		},
		{
			name:        "a pattern is narrowed",
			before:      []rule{{template: "always", tags: "v[0-9]*"}},
			after:       []rule{{template: "always", tags: "v[1-9].*"}},
			wantWarning: `"v11"`,
		},
		{
			name:        "an exclusion is widened",
			before:      []rule{{template: "always", exceptTags: "pr-*"}},
			after:       []rule{{template: "always", exceptTags: "{pr,rc}-*"}},
			wantWarning: `"rc-1"`,
		},
		{
			name: "a higher count is shared with more tags",
			before: []rule{
				{template: "latestPushedK", count: 5, tags: "v*"},
				{template: "always", tags: "main"},
			},
			after:       []rule{{template: "latestPushedK", count: 9}, {template: "always", tags: "main"}},
			wantWarning: "counts other artifacts too",
		},
		{
			name:        "the policy reaches further repositories",
			before:      []rule{{template: "latestPushedK", count: 5, repositories: "web"}},
			after:       []rule{{template: "latestPushedK", count: 5}},
			wantWarning: `no earlier rule applied to tags such as "latest" in a repository such as "app"`,
		},
		{
			name:   "a rule is limited to some repositories",
			before: []rule{{template: "latestPushedK", count: 5}, {template: "always", tags: "v*"}},
			after: []rule{
				{template: "latestPushedK", count: 5},
				{template: "always", tags: "v*", repositories: "team/**"},
			},
			wantWarning: `in a repository such as "app"`,
		},

		// These updates keep at least as much.
		{
			name:   "a count is raised and a rule added",
			before: []rule{{template: "latestPushedK", count: 20}},
			after:  []rule{{template: "latestPushedK", count: 50}, {template: "always", tags: "v*"}},
		},
		{
			name:   "the rules are reordered",
			before: []rule{{template: "latestPushedK", count: 20}, {template: "always", tags: "v*"}},
			after:  []rule{{template: "always", tags: "v*"}, {template: "latestPushedK", count: 20}},
		},
		{
			name:   "two patterns are merged into a wider one",
			before: []rule{{template: "always", tags: "v1*"}, {template: "always", tags: "v2*"}},
			after:  []rule{{template: "always", tags: "v*"}},
		},
		{
			name:   "a pattern is split into two rules",
			before: []rule{{template: "always", tags: "{v*,latest}"}},
			after:  []rule{{template: "always", tags: "v*"}, {template: "always", tags: "latest"}},
		},
		{
			name:   "a count is split by tags",
			before: []rule{{template: "latestPushedK", count: 5}},
			after: []rule{
				{template: "latestPushedK", count: 5, tags: "v*"},
				{template: "latestPushedK", count: 5, exceptTags: "v*"},
			},
		},
		{
			name:   "a redundant rule is removed",
			before: []rule{{template: "latestPushedK", count: 5}, {template: "latestPushedK", count: 3}},
			after:  []rule{{template: "latestPushedK", count: 5}},
		},
		{
			name:   "an equivalent template covers more tags",
			before: []rule{{template: "lastXDays", count: 7, tags: "v*"}},
			after:  []rule{{template: "nDaysSinceLastPush", count: 7}},
		},
		{
			name: "a repository leaves the policy",
			before: []rule{
				{template: "latestPushedK", count: 5, repositories: "web"},
				{template: "latestPushedK", count: 5, repositories: "api"},
			},
			after: []rule{{template: "latestPushedK", count: 5, repositories: "web"}},
		},
		{
			name:   "a further repository keeps everything",
			before: []rule{{template: "latestPushedK", count: 5, repositories: "web"}},
			after: []rule{
				{template: "latestPushedK", count: 5, repositories: "web"},
				{template: "always", repositories: "api"},
			},
		},

		// This update keeps less, but is too costly to check.
		{
			name:   "a pattern with too many alternatives is not compared",
			before: []rule{{template: "always", tags: strings.Repeat("{a,b}", 200)}},
			after:  []rule{{template: "always", tags: "x"}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			stored := resource(t, "RetentionPolicy", policySpec(tt.before))
			updated := resource(t, "RetentionPolicy", policySpec(tt.after))

			got := keepsLessWarnings(review(t, updated, stored))

			if tt.wantWarning == "" && got != "" {
				t.Errorf("warnings = %q, want none", got)
			}
			if !strings.Contains(got, tt.wantWarning) {
				t.Errorf("warnings = %q, want them to contain %q", got, tt.wantWarning)
			}
		})
	}
}

// keepsLessWarnings returns the text of the RetentionKeepsLess warnings.
func keepsLessWarnings(verdict finding.Verdict) string {
	var texts []string
	for _, fault := range verdict.Faults {
		if fault.Code == finding.RetentionKeepsLess && fault.Severity == finding.Warning {
			texts = append(texts, fault.Text())
		}
	}
	return strings.Join(texts, "\n")
}

// rule is a retention rule. Without patterns, it applies to all tags and repositories.
type rule struct {
	template     string
	count        int // The template's number of artifacts or days.
	tags         string
	exceptTags   string
	repositories string
}

// policySpec returns the spec of a RetentionPolicy in YAML.
func policySpec(list []rule) string {
	var spec strings.Builder
	fmt.Fprint(&spec, "\n  projectRef: {name: shop}\n  rules:")
	for _, r := range list {
		decoration := "matches"
		if r.exceptTags != "" {
			decoration = "excludes"
		}
		fmt.Fprintf(&spec, `
  - template: %s
    tagSelectors: [{decoration: %s, pattern: %q}]
    scopeSelectors: {repository: [{pattern: %q}]}`,
			r.template, decoration, cmp.Or(r.exceptTags, r.tags, "**"), cmp.Or(r.repositories, "**"))
		if r.count != 0 {
			fmt.Fprintf(&spec, "\n    params: {%s: %d}", r.template, r.count)
		}
	}
	return spec.String()
}
