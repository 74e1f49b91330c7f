package rules_test

import "testing"

func TestReplicationFieldsThatHarborRejectsOrIgnoresAreReported(t *testing.T) {
	runSpecCases(t, "ReplicationPolicy", "{sourceRegistryRef: {name: hub}, %s}", []specCase{
		{
			name:  "accepts a nested destination",
			input: "destNamespace: team_a/mirror",
		},
		{
			name:      "destination with capitals and a space",
			input:     "destNamespace: Team A",
			want:      refused,
			wantField: "spec.destNamespace",
		},
		{
			name:      "destination with a trailing slash",
			input:     "destNamespace: team/",
			want:      refused,
			wantField: "spec.destNamespace",
		},
		{
			name:     "event trigger on a policy that pulls",
			input:    "trigger: {type: event_based}",
			want:     warned,
			wantText: "never triggers",
		},
		{
			name:     "schedule on a manual trigger",
			input:    "trigger: {type: manual, settings: {cron: '0 0 3 * * *'}}",
			want:     warned,
			wantText: "no effect",
		},
		{
			name:  "accepts a list of labels beside a name",
			input: "filters: [{type: label, value: [a, b]}, {type: name, value: 'Team/**'}]",
		},
		{
			name:  "accepts a tag pattern with an exclusion",
			input: "filters: [{type: tag, value: 'v*'}, {type: tag, value: v1, decoration: excludes}]",
		},
		{
			name:      "label outside a list",
			input:     "filters: [{type: label, value: prod}]",
			want:      refused,
			wantField: "spec.filters[0].value",
			wantText:  `["prod"]`,
		},
		{
			name:     "label that is a number",
			input:    "filters: [{type: label, value: [1]}]",
			want:     refused,
			wantText: "list of strings",
		},
		{
			name:     "exclusion of several labels at once",
			input:    "filters: [{type: label, value: [a, b], decoration: excludes}]",
			want:     warned,
			wantText: "one filter per label",
		},
		{
			name:     "tag that YAML reads as a number",
			input:    "filters: [{type: tag, value: 1.10}]",
			want:     refused,
			wantText: "one string",
		},
		{
			name:     "unknown resource type",
			input:    "filters: [{type: resource, value: chart}]",
			want:     refused,
			wantText: "image or artifact",
		},
		{
			name:      "two name filters that exclude each other",
			input:     "filters: [{type: name, value: a/b}, {type: name, value: a/c}]",
			want:      refused,
			wantField: "spec.filters[1]",
			wantText:  `"{a/b,a/c}"`,
		},
	})
}
