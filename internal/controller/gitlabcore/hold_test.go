package gitlabcore

import (
	"maps"
	"testing"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestValuesThatDetachDataAreHeldBeforeTheStatusHasThem(t *testing.T) {
	objects := map[string]plan.Content{}
	facts := build.Facts{Charts: build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.4.1")), Objects: objects}
	r := &Reconciler{Reviewer: build.Reviewer(t, facts, render.Render), Engine: &release.Engine{}}
	gather := func(values string) (*v2alpha1.GitLabCore, plan.Inputs) {
		core := build.GitLabCore(func(c *v2alpha1.GitLabCore) {
			c.Spec.Chart = &v2alpha1.Chart{Values: build.Values(values)}
			c.Status.Version, c.Status.EffectiveValuesDigest = "10.4.1", "as applied"
		})
		in, err := plan.Gather(t.Context(), facts, plan.OfGitLabCore(core), r.Reviewer.Settings)
		if err != nil {
			t.Fatal(err)
		}
		return core, in
	}
	core, in := gather("{}")
	ran, err := r.Reviewer.Review(t.Context(), admit.Request{Inputs: &in})
	if err != nil {
		t.Fatal(err)
	}
	record := version.RecordOf(&core.Status).Data()
	maps.Copy(record, plan.Database{Bindings: ran.Plan.Bindings()}.Data())
	objects["ConfigMap "+version.RecordName(core.Name)] = plan.Content{Presence: plan.Present, Data: record}

	for values, want := range map[string]outcome.Reason{
		`{"global":{"time_zone":"UTC"}}`:                 "",
		`{"global":{"railsSecrets":{"secret":"other"}}}`: v2alpha1.ReasonDataDetached,
	} {
		core, in := gather(values)
		req := deployRequest{target: release.NewTarget(in, ""), upgradeable: outcome.Continue{}}
		_, out := r.observer().review(t.Context(), instanceOf(core), req)
		if want != "" {
			out, _ = r.prepare(t.Context(), instanceOf(core), req)
		}
		if digest := out.status("").EffectiveValuesDigest; out.result.Reason() != want || digest != "as applied" {
			t.Errorf("%s: %v with the digest %q, want the reason %q", values, out.result.Outcome, digest, want)
		}
	}
}
