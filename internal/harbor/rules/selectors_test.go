package rules_test

import (
	"slices"
	"testing"
)

const (
	twoTagPatterns    = "tagSelectors: [{pattern: '{v*,main}'}, {pattern: latest}]"
	matchAndExclusion = "tagSelectors: [{pattern: 'v*'}, {pattern: '*-rc', decoration: excludes}]"
	twoRepositories   = "scopeSelectors: {repository: [{pattern: a}, {pattern: b}]}"
	untagged          = `tagSelectors: [{extras: '{"untagged":true}'}]`
)

// In a retention rule, an artifact must pass all selectors, where people expect any one to be enough.
func TestRetentionSelectorsThatRetainLessThanTheySeemToAreReported(t *testing.T) {
	runSpecCases(t, "RetentionPolicy", "{projectRef: {name: apps}, rules: [{template: always, %s}]}", []specCase{
		{
			name:      "two tag patterns",
			input:     twoTagPatterns,
			want:      refused,
			wantField: "spec.rules[0].tagSelectors",
			wantText:  `"{v*,main,latest}"`,
		},
		{
			name:     "a match and an exclusion",
			input:    matchAndExclusion,
			want:     warned,
			wantText: `matches "v*" and does not match "*-rc"`,
		},
		{
			name:      "two repository patterns",
			input:     twoRepositories,
			want:      refused,
			wantField: "spec.rules[0].scopeSelectors.repository",
			wantText:  `"{a,b}"`,
		},
		{
			name:  "accepts the option untagged",
			input: untagged,
		},
		{
			name:     "a pattern and its own exclusion",
			input:    "tagSelectors: [{pattern: a}, {pattern: a, decoration: excludes}]",
			want:     refused,
			wantText: "retains nothing",
		},
		{
			name:     "an exclusion without a pattern",
			input:    "tagSelectors: [{decoration: excludes}]",
			want:     refused,
			wantText: "excludes every tag",
		},
		{
			name:     "an explicit exclusion of everything",
			input:    "tagSelectors: [{decoration: excludes, pattern: '**'}]",
			want:     warned,
			wantText: "excludes every tag",
		},
		{
			name:      "misspelled key in extras",
			input:     `tagSelectors: [{extras: '{"untaged":true}'}]`,
			want:      refused,
			wantField: "spec.rules[0].tagSelectors[0].extras",
		},
		{
			name:      "extras that are not JSON",
			input:     `tagSelectors: [{extras: 'untagged: true'}]`,
			want:      refused,
			wantField: "spec.rules[0].tagSelectors[0].extras",
		},
	})
}

// In an immutable tag rule, an older Harbor reads only the first selector of each list.
func TestImmutableRuleSelectorsThatHarborIgnoresAreReported(t *testing.T) {
	runSpecCases(t, "ImmutableTagRule", "{projectRef: {name: apps}, %s}", []specCase{
		{
			name:      "two tag patterns",
			input:     twoTagPatterns,
			want:      warned,
			wantField: "spec.tagSelectors[1]",
			wantText:  `"{v*,main,latest}"`,
		},
		{
			name:     "two exclusions",
			input:    "tagSelectors: [{pattern: a, decoration: excludes}, {pattern: b, decoration: excludes}]",
			want:     warned,
			wantText: `"{a,b}"`,
		},
		{
			name:      "a match and an exclusion",
			input:     matchAndExclusion,
			want:      warned,
			wantField: "spec.tagSelectors[1]",
			wantText:  "2.15.3",
		},
		{
			name:      "two repository patterns",
			input:     twoRepositories,
			want:      warned,
			wantField: "spec.scopeSelectors.repository[1]",
		},
		{
			name:     "the option untagged",
			input:    untagged,
			want:     warned,
			wantText: "no effect",
		},
	})
}

func TestExplanationLabelsAFixWithItsPurpose(t *testing.T) {
	const rule = "{template: always, tagSelectors: [{pattern: a}, {pattern: b}]}"
	const want = `  To retain what matches any: write one selector with pattern "{a,b}"`
	policy := resource(t, "RetentionPolicy", "{projectRef: {name: apps}, rules: ["+rule+"]}")

	got := onlyFinding(t, review(t, policy, nil).Errors())

	if lines := got.Explanation().Layout(); !slices.Contains(lines, want) {
		t.Errorf("explanation = %q, want the line %q", lines, want)
	}
}
