package rules_test

import "testing"

// Harbor silently uses a default in place of a parameter that it cannot read.
func TestRetentionParameterThatHarborMisreadsIsReported(t *testing.T) {
	runSpecCases(t, "RetentionPolicy", "{projectRef: {name: apps}, rules: [{template: %s}]}", []specCase{
		// Valid parameters get no finding.
		{input: "always"},
		{input: "latestPushedK, params: {latestPushedK: 50}"},
		{input: "latestPushedK, params: {latestPushedK: {value: 50}}"},
		{input: "latestPushedK, params: {latestPushedK: 999999}"},
		{input: "nDaysSinceLastPush, params: {nDaysSinceLastPush: 106751}"},

		{
			name:      "quoted count",
			input:     "latestPushedK, params: {latestPushedK: '50'}",
			want:      refused,
			wantField: "spec.rules[0].params.latestPushedK",
			wantText:  "10 artifacts; write 50,",
		},
		{
			name:     "quoted count in an object",
			input:    "latestPushedK, params: {latestPushedK: {value: '50'}}",
			want:     refused,
			wantText: "write 50,",
		},
		{
			name:     "quoted count in a disabled rule",
			input:    "latestPushedK, params: {latestPushedK: '50'}, disabled: true",
			want:     warned,
			wantText: "write 50,",
		},
		{
			name:     "boolean count",
			input:    "latestPushedK, params: {latestPushedK: true}",
			want:     refused,
			wantText: "not a number",
		},
		{
			name:     "negative count",
			input:    "latestPushedK, params: {latestPushedK: -1}",
			want:     refused,
			wantText: "negative",
		},
		{
			name:     "count of zero",
			input:    "latestPushedK, params: {latestPushedK: 0}",
			want:     warned,
			wantText: "retains nothing",
		},
		{
			name:     "days with a unit",
			input:    "nDaysSinceLastPush, params: {nDaysSinceLastPush: 365d}",
			want:     refused,
			wantText: "30 days; write 365,",
		},
		{
			name:     "weeks",
			input:    "nDaysSinceLastPush, params: {nDaysSinceLastPush: 2 weeks}",
			want:     refused,
			wantText: "write 14,",
		},
		{
			name:     "hours",
			input:    "nDaysSinceLastPush, params: {nDaysSinceLastPush: 720h}",
			want:     refused,
			wantText: "a whole number of days",
		},
		{
			name:     "fraction of a day",
			input:    "nDaysSinceLastPush, params: {nDaysSinceLastPush: 0.5}",
			want:     refused,
			wantText: "down to 0",
		},
		{
			name:     "more days than a duration holds",
			input:    "nDaysSinceLastPush, params: {nDaysSinceLastPush: 106752}",
			want:     refused,
			wantText: "overflow",
		},
		{
			name:      "missing parameter",
			input:     "lastXDays",
			want:      refused,
			wantField: "spec.rules[0].params",
			wantText:  "{lastXDays: 10}",
		},
		{
			name:      "parameter with the wrong key",
			input:     "lastXDays, params: {days: 5}",
			want:      refused,
			wantField: "spec.rules[0].params",
			wantText:  `the key "lastXDays"`,
		},
		{
			name:     "parameter for a template without one",
			input:    "always, params: {days: 5}",
			want:     refused,
			wantText: "takes no parameter",
		},
	})
}

// A rule by pull may delete an image that was just pushed, unless a second rule retains it.
func TestImagesThatOnlyARuleByPullRetainsGetAWarning(t *testing.T) {
	const spec = `{projectRef: {name: apps}, rules: [{template: latestPulledN, params: {latestPulledN: 30}}, %s]}`
	runSpecCases(t, "RetentionPolicy", spec, []specCase{
		{
			name:      "second rule keeps only versions",
			input:     `{template: always, tagSelectors: [{pattern: 'v*'}]}`,
			want:      warned,
			wantField: "spec.rules",
			wantStart: `only a rule by pull retains images such as "app:latest"`,
		},
		{
			name:      "second rule keeps only versions and latest",
			input:     `{template: always, tagSelectors: [{pattern: '{v*,latest}'}]}`,
			want:      warned,
			wantField: "spec.rules",
			wantStart: `only a rule by pull retains images such as "app:build-1"`,
		},
		{
			name:      "second rule keeps only one repository",
			input:     `{template: always, scopeSelectors: {repository: [{pattern: web}]}}`,
			want:      warned,
			wantField: "spec.rules",
			wantStart: `only a rule by pull retains images such as "app:latest"`,
		},
		{
			name:      "second rule is disabled",
			input:     `{template: always, disabled: true}`,
			want:      warned,
			wantField: "spec.rules",
			wantStart: "every rule retains by pull",
		},
		{
			name:  "second rule keeps recent pushes",
			input: `{template: nDaysSinceLastPush, params: {nDaysSinceLastPush: 7}}`,
		},
		{
			name:  "second rule keeps recent activity",
			input: `{template: latestActiveK, params: {latestActiveK: 7}}`,
		},
	})
}
