package admit

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// Baseline is the release that a change replaces. Checks compare the new plan with it, for example to find a changed
// immutable field.
//
// Each caller knows that release from a different source. The webhook has the stored resource, the reconciler has the
// objects that it last applied, and the CLI has another Git revision or the previous chart.
type Baseline interface {
	// Plan returns the release's plan, rendered if possible. It returns nil if the release's values are unknown.
	Plan(ctx context.Context) *plan.Plan
	// Applied returns the objects that the next plan would be applied over.
	Applied(ctx context.Context, next *plan.Plan) (plan.Applied, error)
	// Bindings returns the recorded locations of the release's data, such as its database and buckets.
	// The set is empty if the locations can only be derived from Plan.
	Bindings(ctx context.Context, next *plan.Plan, record plan.History) (binding.Set, error)
	// Written returns the values of a GitLabCore's last apply. Only the reconciler knows them, so it may return nil.
	Written(ctx context.Context) *plan.Written
}

// storedBaseline is the webhook's Baseline, and the default. It reads the stored resource and the live objects.
type storedBaseline struct {
	subject *subject
}

// Plan returns the plan of the stored resource, or nil if there is none.
func (b storedBaseline) Plan(ctx context.Context) *plan.Plan {
	stored := b.subject.storedSubject(ctx, rendered)
	if stored == nil {
		return nil
	}
	return &stored.plan
}

// Applied returns the live objects. Comparing with a render of the stored spec instead could refuse the edit that
// reverts a bad change.
func (b storedBaseline) Applied(ctx context.Context, next *plan.Plan) (plan.Applied, error) {
	if b.subject.oldResource == nil {
		return plan.Applied{}, nil
	}

	renderStoredSpec := func() *render.Result {
		storedPlan := b.Plan(ctx)
		if storedPlan == nil {
			return nil
		}
		return storedPlan.Rendered
	}

	liveObjects, err := b.subject.Facts.Live(ctx, next.Release)
	return plan.Applied{Objects: liveObjects, Stored: renderStoredSpec}, err
}

// Bindings returns the data locations in the version record, unless another GitLabCore wrote that record.
func (b storedBaseline) Bindings(_ context.Context, next *plan.Plan, record plan.History) (binding.Set, error) {
	if record.Owner != next.Release.Name {
		return binding.Set{}, nil
	}
	return record.Bindings, nil
}

// Written returns nil, because the webhook reads no Secret.
func (storedBaseline) Written(context.Context) *plan.Written { return nil }

// Planned is the CLI's Baseline, for a release that is known only from files.
// The function returns the release's rendered plan, or nil if there is none.
type Planned func() *plan.Plan

// Plan returns the plan that was made from the files.
func (p Planned) Plan(context.Context) *plan.Plan { return p() }

// Applied returns the rendered objects, which stand in for the live objects.
func (p Planned) Applied(context.Context, *plan.Plan) (plan.Applied, error) {
	previous := p()
	if previous == nil || previous.Rendered == nil {
		return plan.Applied{}, nil
	}
	return plan.Applied{Objects: previous.Rendered.Objects}, nil
}

// Written returns nil, because the files do not show what was applied.
func (Planned) Written(context.Context) *plan.Written { return nil }

// Bindings returns an empty set, because a version record among the files may be out of date.
func (Planned) Bindings(context.Context, *plan.Plan, plan.History) (binding.Set, error) {
	return binding.Set{}, nil
}
