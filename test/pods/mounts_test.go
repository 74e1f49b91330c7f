package pods_test

import (
	"context"
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestAClusterIsAskedForTheSecretsThatPodsMount(t *testing.T) {
	const (
		registry = `{registry: {enabled: true, storage: {secret: images}}}`
		redis    = `{global: {redis: {auth: {secret: ""}}}}`
		field    = "ReferenceMissing spec.chart.values.registry.storage.secret: "
	)
	catalogue, reader := build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.3.0")), plan.ResourceReaders
	gate := build.Reviewer(t, nil, render.NewInProcess().Render)
	for name, c := range map[string]struct {
		values, secret string
		presence       plan.Presence
		want           []string
	}{
		"it exists":                        {registry, "images", plan.Present, nil},
		"it is not read":                   {registry, "images", plan.Deferred, nil},
		"it is missing":                    {registry, "images", plan.Missing, []string{field + `registry mounts Secret "images", which does not exist; create it, or correct the name`}},
		"it has no key":                    {registry, "images", plan.WithoutKey, []string{field + `registry mounts Secret "images", which has no key config; add it, or correct the key`}},
		"the hook makes it later":          {registry, "gitlab-rails-secret", plan.Missing, nil},
		"the user made the default Secret": {redis, "gitlab-redis-secret", plan.Present, nil},
	} {
		gate.Facts = build.Facts{Charts: catalogue, Reader: &reader, Named: map[string]plan.Presence{"Secret " + c.secret: c.presence}}
		review, err := gate.Review(t.Context(), admit.Request{New: trial{version: "10.3.0"}.instance(t, example, c.values)})
		var got []string
		for _, f := range review.Verdict.Faults {
			if f.Code == finding.ReferenceMissing || f.Code == finding.NotProvided {
				got = append(got, string(f.Code)+" "+f.Field+": "+f.Text())
			}
		}
		if err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q (%v)", name, got, err)
		}
	}
}

// withoutKey is a cluster in which no Secret has a certain key.
type withoutKey struct {
	build.Facts

	key string
}

func (f withoutKey) Exists(_ context.Context, _ string, o plan.NamedObject) plan.Presence {
	if o.Key == f.key {
		return plan.WithoutKey
	}
	return plan.Present
}

func TestAMissingKeyIsBlamedOnTheComponentAndTheValueThatUseIt(t *testing.T) {
	const (
		field   = "spec.chart.values.registry.storage.secret"
		shared  = `{registry: {enabled: true, storage: {secret: gitlab-postgresql, key: images}}}`
		message = `registry mounts Secret "gitlab-postgresql", which has no key images; add it, or correct the key`
	)
	facts := build.Facts{
		Charts: build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.3.0")),
		Reader: new(plan.ResourceReaders),
	}
	gate := build.Reviewer(t, withoutKey{facts, "images"}, render.NewInProcess().Render)

	review, err := gate.Review(t.Context(), admit.Request{New: trial{version: "10.3.0"}.instance(t, example, shared)})
	found := slices.ContainsFunc(review.Verdict.Faults, func(f finding.Fault) bool {
		return f.Field == field && f.Text() == message
	})
	if err != nil || !found {
		t.Errorf("got %v (%v)", review.Verdict.Faults, err)
	}
}

func TestTheChartsIssuerNeedsCertManager(t *testing.T) {
	const issued = `{certmanager-issuer: {email: admin@example.com}, global: {gatewayApi: {enabled: true, configureCertmanager: true}}}`
	catalogue := build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.3.0"))
	gate := build.Reviewer(t, nil, render.NewInProcess().Render)
	for name, c := range map[string]struct {
		served []string
		warned bool
	}{
		"the cluster lacks it":     {[]string{"example.com/v1"}, true},
		"the cluster serves it":    {[]string{"cert-manager.io/v1", "cert-manager.io/v1/Issuer"}, false},
		"the cluster is not known": {nil, false},
	} {
		gate.Facts = build.Facts{Charts: catalogue, Served: c.served}
		review, err := gate.Review(t.Context(), admit.Request{New: trial{version: "10.3.0"}.instance(t, example, issued)})
		warned := slices.ContainsFunc(review.Verdict.Faults, func(f finding.Fault) bool {
			return f.Code == finding.NotProvided && f.Field == "spec.chart.values.certmanager-issuer.email"
		})
		if err != nil || warned != c.warned {
			t.Errorf("%s: got %v (%v)", name, review.Verdict.Faults, err)
		}
	}
}

func TestANewRuleOnlyWarnsOfWhatAnInstanceHas(t *testing.T) {
	const pages = `{global: {pages: {enabled: true, objectStore: {enabled: false}}}}`
	tr := trial{version: "10.3.0"}
	gate := build.Reviewer(t, build.Facts{Charts: build.Catalogue(t, build.Archives(t, charts.GitLab(), tr.version))}, render.NewInProcess().Render)
	for before, want := range map[string]finding.Severity{"{}": finding.Error, pages: finding.Warning} {
		review, err := gate.Review(t.Context(), admit.Request{Old: tr.instance(t, example, before), New: tr.instance(t, example, pages, `{global: {time_zone: Europe/Berlin}}`)})
		if err != nil || !slices.ContainsFunc(review.Verdict.Faults, func(f finding.Fault) bool { return f.Code == finding.NotProvided && f.Severity == want }) {
			t.Errorf("from %s: want a %s, got %v (%v)", before, want, review.Verdict.Faults, err)
		}
	}
}
