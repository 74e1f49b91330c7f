package kind

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

func TestRetentionRulesAreEvaluatedAsInHarbor(t *testing.T) {
	now := time.Date(2026, 1, 31, 0, 0, 0, 0, time.UTC)
	pushedDaysAgo := func(days int) activity { return activity{Pushed: now.AddDate(0, 0, -days)} }

	// The artifacts of the repository team/web. Only "a" was ever pulled, and "c" has no tag.
	artifacts := []artifact{
		{Digest: "a", activity: pushedDaysAgo(20), Tags: []artifactTag{{Name: "v1.2.3"}}},
		{Digest: "b", activity: pushedDaysAgo(10), Tags: []artifactTag{{Name: "v1.2.3-alpine"}, {Name: "latest"}}},
		{Digest: "c", activity: pushedDaysAgo(1)},
	}
	artifacts[0].Tags[0].Pulled = now

	tests := []struct {
		name        string
		template    string
		count       float64
		tags        v1alpha1.Selector
		repository  string
		wantDeleted []string
	}{
		{
			name:        "an empty alternative after a star does not match",
			template:    "always",
			tags:        v1alpha1.Selector{Pattern: "v*.*.*{,-alpine}"},
			wantDeleted: []string{"a"},
		},
		{
			name:        "a range in braces is taken literally",
			template:    "always",
			tags:        v1alpha1.Selector{Pattern: "v{1..9}.*"},
			wantDeleted: []string{"a", "b"},
		},
		{
			name:        "untagged false lets an untagged artifact go",
			template:    "always",
			tags:        v1alpha1.Selector{Pattern: "v*", Extras: `{"untagged":false}`},
			wantDeleted: []string{"c"},
		},
		{
			name:        "an exclusion keeps an artifact that has another tag",
			template:    "always",
			tags:        v1alpha1.Selector{Pattern: "v*", Decoration: "excludes"},
			wantDeleted: []string{"a"},
		},
		{
			name:        "an exclusion inverts untagged true",
			template:    "always",
			tags:        v1alpha1.Selector{Pattern: "v*", Decoration: "excludes", Extras: `{"untagged":true}`},
			wantDeleted: []string{"a", "c"},
		},
		{
			name:       "one star does not cover a nested repository",
			template:   "latestPushedK",
			count:      1,
			repository: "*",
		},
		{
			name:        "keeps the latest push of a covered repository",
			template:    "latestPushedK",
			count:       1,
			repository:  "team/*",
			wantDeleted: []string{"a", "b"},
		},
		{
			name:        "keeps the latest pull",
			template:    "latestPulledN",
			count:       1,
			wantDeleted: []string{"b", "c"},
		},
		{
			name:        "keeps the latest pushes or pulls",
			template:    "latestActiveK",
			count:       2,
			wantDeleted: []string{"b"},
		},
		{
			name:        "keeps what was pushed in the last days",
			template:    "nDaysSinceLastPush",
			count:       15,
			wantDeleted: []string{"a"},
		},
		{
			name:        "keeps what was pulled in the last days",
			template:    "nDaysSinceLastPull",
			count:       90,
			wantDeleted: []string{"b", "c"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			scope := map[string][]v1alpha1.Selector{repository: {{Pattern: tt.repository}}}
			rule := retentionRuleBody{
				Template:      tt.template,
				Params:        map[string]any{tt.template: tt.count},
				selectorsBody: selectorsOf([]v1alpha1.Selector{tt.tags}, scope),
			}

			forecast := forecastFor(t, "team/web", artifacts, now, []retentionRuleBody{rule})

			var deleted []string
			for _, image := range artifacts {
				name := artifactName("team/web", image.Digest, strings.Join(image.tagNames(), ","))
				if slices.Contains(forecast.Artifacts, name) {
					deleted = append(deleted, image.Digest)
				}
			}
			if !slices.Equal(deleted, tt.wantDeleted) {
				t.Errorf("deleted digests = %q, want %q", deleted, tt.wantDeleted)
			}
		})
	}
}

// Harbor lets untagged artifacts pass any pattern, which must not hide a mistyped one.
func TestUntaggedArtifactDoesNotCountAsAMatchOfATagPattern(t *testing.T) {
	untagged := artifact{Digest: "a"}
	tagged := artifact{Digest: "b", Tags: []artifactTag{{Name: "latest"}}}

	tests := []struct {
		name        string
		tags        v1alpha1.Selector
		artifacts   []artifact
		wantMatched bool
	}{
		{
			name:      "pattern that no tag matches",
			tags:      v1alpha1.Selector{Pattern: "release-*"},
			artifacts: []artifact{untagged, tagged},
		},
		{
			name:      "the same with untagged true",
			tags:      v1alpha1.Selector{Pattern: "release-*", Extras: `{"untagged":true}`},
			artifacts: []artifact{untagged, tagged},
		},
		{
			name:        "pattern that a tag matches",
			tags:        v1alpha1.Selector{Pattern: "late*"},
			artifacts:   []artifact{untagged, tagged},
			wantMatched: true,
		},
		{
			name:        "pattern for everything",
			tags:        v1alpha1.Selector{Pattern: "**"},
			artifacts:   []artifact{untagged},
			wantMatched: true,
		},
		{
			name:        "rule for untagged artifacts only",
			tags:        v1alpha1.Selector{Pattern: "**", Decoration: "excludes"},
			artifacts:   []artifact{untagged, tagged},
			wantMatched: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			rule := retentionRuleBody{Template: "always", selectorsBody: selectorsOf([]v1alpha1.Selector{tt.tags}, nil)}

			forecast := forecastFor(t, "web", tt.artifacts, time.Time{}, []retentionRuleBody{rule})

			if got := len(forecast.UnmatchedRules) == 0; got != tt.wantMatched {
				t.Errorf("rule matched = %t, want %t", got, tt.wantMatched)
			}
		})
	}
}

func TestAPatternThatBacktracksForLongIsNotEvaluated(t *testing.T) {
	tests := []struct {
		name    string
		pattern string
		wantErr bool
	}{
		{name: "many stars", pattern: strings.Repeat("*a", 30) + "b", wantErr: true},
		{name: "many alternatives", pattern: strings.Repeat("{a,a}", 60) + "b", wantErr: true},
		{name: "realistic pattern", pattern: "{v*.*.*,v*.*.*-alpine,*-rc.*}"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			patterns := newMatcher(t.Context())

			patterns.PassesName(v1alpha1.Selector{Pattern: tt.pattern}, strings.Repeat("a", 128))

			if err := patterns.Err(); (err != nil) != tt.wantErr {
				t.Errorf("Err() = %v, want an error: %t", err, tt.wantErr)
			}
		})
	}
}

// forecastFor returns the forecast for the artifacts of one repository.
func forecastFor(
	t *testing.T,
	name string,
	artifacts []artifact,
	now time.Time,
	rules []retentionRuleBody,
) v1alpha1.RetentionForecast {
	t.Helper()

	count := newTally(newMatcher(t.Context()), now, rules)
	if count.enter(name) {
		for _, image := range artifacts {
			if !count.visit(image) {
				t.Fatal(count.matcher.Err())
			}
		}
	}
	return count.forecast()
}
