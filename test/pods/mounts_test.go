package pods_test

import (
	"context"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestReviewReportsAMountedSecretThatTheClusterLacks(t *testing.T) {
	const (
		registryWithSecret     = `{registry: {enabled: true, storage: {secret: images}}}`
		redisWithDefaultSecret = `{global: {redis: {auth: {secret: ""}}}}`
		atRegistrySecret       = "ReferenceMissing spec.chart.values.registry.storage.secret: "
	)

	tests := []struct {
		name     string
		values   string
		secret   string
		presence plan.Presence
		want     []string
	}{
		{
			name:     "accepts a Secret that exists",
			values:   registryWithSecret,
			secret:   "images",
			presence: plan.Present,
		},
		{
			name:     "is silent if the Secret was not looked up",
			values:   registryWithSecret,
			secret:   "images",
			presence: plan.Deferred,
		},
		{
			name:     "reports a missing Secret",
			values:   registryWithSecret,
			secret:   "images",
			presence: plan.Missing,
			want: []string{
				atRegistrySecret +
					`registry mounts Secret "images", which does not exist; create it, or correct the name`,
			},
		},
		{
			name:     "reports a missing key",
			values:   registryWithSecret,
			secret:   "images",
			presence: plan.WithoutKey,
			want: []string{
				atRegistrySecret +
					`registry mounts Secret "images", which has no key config; add it, or correct the key`,
			},
		},
		{
			name:     "accepts a missing Secret that the chart's hook creates",
			values:   registryWithSecret,
			secret:   "gitlab-rails-secret",
			presence: plan.Missing,
		},
		{
			name:     "accepts a Secret that the user created under the default name",
			values:   redisWithDefaultSecret,
			secret:   "gitlab-redis-secret",
			presence: plan.Present,
		},
	}
	reviewer := standInReviewer(t, "10.3.0")
	facts, _ := reviewer.Facts.(build.Facts)
	facts.Reader = new(plan.ResourceReaders)
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			facts.Named = map[string]plan.Presence{"Secret " + tt.secret: tt.presence}
			reviewer.Facts = facts

			review, err := reviewer.Review(t.Context(), admit.Request{New: exampleWithValues(t, tt.values)})
			must(t, err)

			var got []string
			for _, fault := range review.Verdict.Faults {
				if fault.Code == finding.ReferenceMissing || fault.Code == finding.NotProvided {
					got = append(got, string(fault.Code)+" "+fault.Field+": "+fault.Text())
				}
			}
			if !slices.Equal(got, tt.want) {
				t.Errorf("findings = %q, want %q", got, tt.want)
			}
		})
	}
}

// Several components mount the Secret of the database, but only the registry needs the missing key.
func TestAMissingKeyIsBlamedOnTheComponentAndTheValueThatUseIt(t *testing.T) {
	const (
		sharedSecret = `{registry: {enabled: true, storage: {secret: gitlab-postgresql, key: images}}}`
		wantField    = "spec.chart.values.registry.storage.secret"
		wantText     = `registry mounts Secret "gitlab-postgresql", which has no key images; add it, or correct the key`
	)
	facts := build.Facts{
		Charts: build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.3.0")),
		Reader: new(plan.ResourceReaders),
	}
	reviewer := build.Reviewer(t, factsWithoutKey{Facts: facts, key: "images"}, render.NewInProcess().Render)

	review, err := reviewer.Review(t.Context(), admit.Request{New: exampleWithValues(t, sharedSecret)})
	must(t, err)

	isWanted := func(fault finding.Fault) bool { return fault.Field == wantField && fault.Text() == wantText }
	if !slices.ContainsFunc(review.Verdict.Faults, isWanted) {
		t.Errorf("findings = %v, want %q at %s", review.Verdict.Faults, wantText, wantField)
	}
}

// exampleWithValues returns the manual's example for chart 10.3.0, with further chart values.
func exampleWithValues(t *testing.T, chartValues ...string) *unstructured.Unstructured {
	t.Helper()

	return environment{version: "10.3.0"}.loadCore(t, exampleFile, chartValues...)
}

// factsWithoutKey is a cluster in which no Secret has a certain key.
type factsWithoutKey struct {
	build.Facts

	key string
}

func (f factsWithoutKey) Exists(_ context.Context, _ string, obj plan.NamedObject) plan.Presence {
	if obj.Key == f.key {
		return plan.WithoutKey
	}
	return plan.Present
}
