package kind

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// tallied is the forecast for one repository.
func tallied(t *testing.T, name string, artifacts []artifact, now time.Time, rules []retentionRuleBody) v1alpha1.RetentionForecast {
	t.Helper()
	count := newTally(newMatcher(t.Context()), now, rules)
	if count.enter(name) {
		for _, a := range artifacts {
			if !count.visit(a) {
				t.Fatal(count.matcher.Err())
			}
		}
	}
	return count.forecast()
}

func TestRetentionRulesAreEvaluatedAsInHarbor(t *testing.T) {
	now := time.Date(2026, 1, 31, 0, 0, 0, 0, time.UTC)
	image := func(digest string, age int, tags ...string) artifact {
		a := artifact{Digest: digest, activity: activity{Pushed: now.AddDate(0, 0, -age)}}
		for _, tag := range tags {
			a.Tags = append(a.Tags, artifactTag{Name: tag})
		}
		return a
	}
	artifacts := []artifact{image("a", 20, "v1.2.3"), image("b", 10, "v1.2.3-alpine", "latest"), image("c", 1)}
	artifacts[0].Tags[0].Pulled = now
	for _, c := range []struct {
		template   string
		n          float64
		tags       v1alpha1.Selector
		repository string
		deleted    string
	}{
		{template: "always", tags: v1alpha1.Selector{Pattern: "v*.*.*{,-alpine}"}, deleted: "a"},
		{template: "always", tags: v1alpha1.Selector{Pattern: "v{1..9}.*"}, deleted: "ab"},
		{template: "always", tags: v1alpha1.Selector{Pattern: "v*", Extras: `{"untagged":false}`}, deleted: "c"},
		{template: "always", tags: v1alpha1.Selector{Pattern: "v*", Decoration: "excludes"}, deleted: "a"},
		{template: "always", tags: v1alpha1.Selector{Pattern: "v*", Decoration: "excludes", Extras: `{"untagged":true}`}, deleted: "ac"},
		{template: "latestPushedK", n: 1, repository: "*"},
		{template: "latestPushedK", n: 1, repository: "team/*", deleted: "ab"},
		{template: "latestPulledN", n: 1, deleted: "bc"},
		{template: "latestActiveK", n: 2, deleted: "b"},
		{template: "nDaysSinceLastPush", n: 15, deleted: "a"},
		{template: "nDaysSinceLastPull", n: 90, deleted: "bc"},
	} {
		rule := retentionRuleBody{
			Template: c.template, Params: map[string]any{c.template: c.n},
			selectorsBody: selectorsOf([]v1alpha1.Selector{c.tags}, map[string][]v1alpha1.Selector{repository: {{Pattern: c.repository}}}),
		}
		f := tallied(t, "team/web", artifacts, now, []retentionRuleBody{rule})
		var deleted []string
		for _, a := range artifacts {
			if slices.Contains(f.Artifacts, artifactName("team/web", a.Digest, strings.Join(a.tagNames(), ","))) {
				deleted = append(deleted, a.Digest)
			}
		}
		if got := strings.Join(deleted, ""); got != c.deleted {
			t.Errorf("%+v: deletes %q", c, got)
		}
	}
}

func TestAnUntaggedArtifactDoesNotProveAPattern(t *testing.T) {
	untagged, tagged := artifact{Digest: "a"}, artifact{Digest: "b", Tags: []artifactTag{{Name: "latest"}}}
	for _, c := range []struct {
		tags      v1alpha1.Selector
		artifacts []artifact
		matches   bool
	}{
		{v1alpha1.Selector{Pattern: "release-*"}, []artifact{untagged, tagged}, false},
		{v1alpha1.Selector{Pattern: "release-*", Extras: `{"untagged":true}`}, []artifact{untagged, tagged}, false},
		{v1alpha1.Selector{Pattern: "late*"}, []artifact{untagged, tagged}, true},
		{v1alpha1.Selector{Pattern: "**"}, []artifact{untagged}, true},
		{v1alpha1.Selector{Pattern: "**", Decoration: "excludes"}, []artifact{untagged, tagged}, true},
	} {
		rule := retentionRuleBody{Template: "always", selectorsBody: selectorsOf([]v1alpha1.Selector{c.tags}, nil)}
		if f := tallied(t, "web", c.artifacts, time.Time{}, []retentionRuleBody{rule}); (len(f.UnmatchedRules) == 0) != c.matches {
			t.Errorf("%+v: unmatched rules %v", c.tags, f.UnmatchedRules)
		}
	}
}

func TestAPatternThatBacktracksForLongIsNotEvaluated(t *testing.T) {
	for pattern, refused := range map[string]bool{
		strings.Repeat("*a", 30) + "b": true, strings.Repeat("{a,a}", 60) + "b": true, "{v*.*.*,v*.*.*-alpine,*-rc.*}": false,
	} {
		m := newMatcher(t.Context())
		if m.PassesName(v1alpha1.Selector{Pattern: pattern}, strings.Repeat("a", 128)); (m.Err() != nil) != refused {
			t.Errorf("%s: error %v", pattern, m.Err())
		}
	}
}
