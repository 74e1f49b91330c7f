//go:build bridge

package cases_test

import (
	"cmp"
	"context"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// operatorOutcome returns what the webhook or the reconciler makes of a change.
func (c gitLabChange) operatorOutcome(t *testing.T, way string) outcome.Outcome {
	t.Helper()

	caches := cmp.Or(c.caches, sharedCaches)
	facts := build.Facts{Charts: caches.catalogue(c.charts), Objects: map[string]plan.Content{}, Offline: true}
	facts.Reader = new(plan.AnyCaller)
	if way == byReconciler {
		facts.Reader = new(plan.ResourceReaders)
	}
	reviewer := build.Reviewer(t, facts, nil)
	reviewer.Tools = caches.tools
	review := func(request admit.Request) admit.Review {
		result, err := reviewer.Review(t.Context(), request)
		must(t, err)
		return result
	}

	var running lastApply
	var stored *unstructured.Unstructured
	if c.before.core != nil {
		stored = c.before.manifest(t, way, facts)
		running.review = new(review(admit.Request{New: stored}))
		stored.Object["status"] = map[string]any{
			"version":               running.review.Plan.Target,
			"effectiveValuesDigest": running.review.Plan.ValuesDigest(),
		}
		facts.Objects["ConfigMap "+version.RecordName(stored.GetName())] = running.record(t)
	}

	updated := c.after.manifest(t, way, facts)
	if way == byWebhook {
		return admit.Refusal(review(admit.Request{Old: stored, New: updated}).Verdict.Faults)
	}

	inputs := review(admit.Request{Old: stored, New: updated, NoRender: true}).Plan.Inputs
	reconciled := review(admit.Request{Inputs: &inputs, Baseline: running})
	return reconciled.Decide(t.Context(), admit.Terms{Last: running, HasRun: stored != nil}).Outcome
}

// manifest returns the GitLabCore of a revision. For the reconciler, it moves the values into a ConfigMap of the facts.
func (r gitLabRevision) manifest(t *testing.T, way string, facts build.Facts) *unstructured.Unstructured {
	t.Helper()

	core := r.core.DeepCopy()
	core.Annotations = r.annotations
	must(t, yaml.Unmarshal([]byte(r.upgrade), &core.Spec.Upgrade))

	if r.storageSecret != "" {
		facts.Objects["Secret registry-storage"] = plan.Content{
			Presence: plan.Present,
			Data:     map[string]string{"config": r.storageSecret},
		}
	}
	if way == byReconciler {
		facts.Objects["ConfigMap site"] = plan.Content{
			Presence: plan.Present,
			Labels:   map[string]string{object.LabelConfigSource: "true"},
			Data:     map[string]string{"values.yaml": string(core.Spec.Chart.Values.Raw)},
		}

		core.Spec.Chart.Values = nil
		must(t, yaml.Unmarshal([]byte("valuesFrom: [{kind: ConfigMap, name: site}]"), core.Spec.Chart))
	}

	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(core)
	must(t, err)
	delete(content, "status")

	manifest := &unstructured.Unstructured{Object: content}
	manifest.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabCore))
	return manifest
}

// lastApply is what the reconciler knows of the running release: its objects, its written values and its records.
type lastApply struct {
	// review is nil before the first install.
	review *admit.Review
}

func (lastApply) Plan(context.Context) *plan.Plan { return nil }

func (a lastApply) Applied(context.Context, *plan.Plan) (plan.Applied, error) {
	if a.review == nil {
		return plan.Applied{}, nil
	}
	return plan.Applied{Stored: func() *render.Result { return a.review.Plan.Rendered }}, nil
}

func (lastApply) Bindings(_ context.Context, _ *plan.Plan, record plan.History) (binding.Set, error) {
	return record.Bindings, nil
}

func (a lastApply) Written(context.Context) *plan.Written {
	if a.review == nil {
		return nil
	}
	return a.review.Plan.Written()
}

func (a lastApply) Tolerance(_ context.Context, next *plan.Plan) (plan.Tolerance, error) {
	if a.review == nil {
		return plan.Tolerance{}, nil
	}
	return a.review.Checked().Tolerance(next), nil
}

// record returns the version record of the release.
func (a lastApply) record(t *testing.T) plan.Content {
	t.Helper()

	applied := &a.review.Plan
	if applied.Rendered == nil {
		t.Fatalf("the running values do not render: %v", applied.RenderErr)
	}

	bindings, err := applied.Bindings().MarshalJSON()
	must(t, err)
	return plan.Content{Presence: plan.Present, Data: map[string]string{
		"version":               applied.Target,
		"migratedGitLabVersion": applied.Migrates(),
		"bindings":              string(bindings),
	}}
}
