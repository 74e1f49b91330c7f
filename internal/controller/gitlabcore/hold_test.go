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

// appliedDigest is status.effectiveValuesDigest before the edit. It must stay until new values are applied.
const appliedDigest = "as applied"

func TestValuesThatDetachDataAreHeldAndStayOutOfTheStatus(t *testing.T) {
	reconciler := reconcilerWithRecordedBindings(t)

	t.Run("a harmless value passes the review", func(t *testing.T) {
		core, inputs := gatherWithValues(t, reconciler.Reviewer, `{"global":{"time_zone":"UTC"}}`)
		request := deployRequest{target: release.NewTarget(inputs, ""), upgradeable: outcome.Continue{}}

		_, reviewed := reconciler.observer().review(t.Context(), instanceOf(core), request)

		if got := reviewed.result.Reason(); got != "" {
			t.Errorf("reason = %q, want none; outcome: %v", got, reviewed.result.Outcome)
		}
		if got := reviewed.status("").EffectiveValuesDigest; got != appliedDigest {
			t.Errorf("digest in the status = %q, want %q", got, appliedDigest)
		}
	})

	t.Run("another Rails secret stops the preparation", func(t *testing.T) {
		core, inputs := gatherWithValues(t, reconciler.Reviewer, `{"global":{"railsSecrets":{"secret":"other"}}}`)
		request := deployRequest{target: release.NewTarget(inputs, ""), upgradeable: outcome.Continue{}}

		prepared, _ := reconciler.prepare(t.Context(), instanceOf(core), request)

		if got := prepared.result.Reason(); got != v2alpha1.ReasonDataDetached {
			t.Errorf("reason = %q, want DataDetached; outcome: %v", got, prepared.result.Outcome)
		}
		if got := prepared.status("").EffectiveValuesDigest; got != appliedDigest {
			t.Errorf("digest in the status = %q, want %q", got, appliedDigest)
		}
	})
}

// reconcilerWithRecordedBindings returns a reconciler whose cluster records where the default values keep the data.
func reconcilerWithRecordedBindings(t *testing.T) *Reconciler {
	t.Helper()

	facts := build.Facts{
		Charts:  build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.4.1")),
		Objects: map[string]plan.Content{},
	}
	reviewer := build.Reviewer(t, facts, render.Render)
	core, inputs := gatherWithValues(t, reviewer, "{}")
	review, err := reviewer.Review(t.Context(), admit.Request{Inputs: &inputs})
	if err != nil {
		t.Fatalf("Review() error = %v", err)
	}

	record := version.RecordOf(&core.Status).Data()
	maps.Copy(record, plan.Database{Bindings: review.Plan.Bindings()}.Data())
	facts.Objects["ConfigMap "+version.RecordName(core.Name)] = plan.Content{Presence: plan.Present, Data: record}

	return &Reconciler{Reviewer: reviewer, Engine: &release.Engine{}}
}

// gatherWithValues returns a running GitLabCore with the given values in its spec, and the inputs of its reconcile.
func gatherWithValues(t *testing.T, reviewer *admit.Reviewer, values string) (*v2alpha1.GitLabCore, plan.Inputs) {
	t.Helper()

	core := build.GitLabCore()
	core.Spec.Chart = &v2alpha1.Chart{Values: build.Values(values)}
	core.Status.Version = "10.4.1"
	core.Status.EffectiveValuesDigest = appliedDigest

	inputs, err := plan.Gather(t.Context(), reviewer.Facts, plan.OfGitLabCore(core), reviewer.Settings)
	if err != nil {
		t.Fatalf("Gather() error = %v", err)
	}

	return core, inputs
}
