package admit

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// Baseline is the release that a change would replace. The ways in differ only in what they know of
// it: the webhook has the stored resource, the reconciler what it applied last, and the command
// another revision or the chart before.
type Baseline interface {
	// Plan returns its plan, rendered if that is possible. It is nil where its values are not known.
	Plan(ctx context.Context) *plan.Plan
	// Applied returns the objects that a plan would be applied over.
	Applied(ctx context.Context, next *plan.Plan) (plan.Applied, error)
	// Bindings returns where its data is known to be, given the version record. It is empty where only Plan can tell.
	Bindings(ctx context.Context, next *plan.Plan, record plan.History) (binding.Set, error)
}

// storedBaseline is the stored resource, and the cluster as far as the facts reach.
type storedBaseline struct{ of *subject }

func (b storedBaseline) Plan(ctx context.Context) *plan.Plan {
	previous := b.of.previous(ctx, rendered)
	if previous == nil {
		return nil
	}
	return &previous.plan
}

// Applied returns the live objects, not those of the stored spec, so that undoing a bad edit is never refused.
func (b storedBaseline) Applied(ctx context.Context, next *plan.Plan) (plan.Applied, error) {
	if b.of.before == nil {
		return plan.Applied{}, nil
	}
	live, err := plan.LiveOf(ctx, b.of.Facts, next.Release)
	return plan.Applied{
		Objects: live,
		Stored: func() *render.Result {
			if stored := b.Plan(ctx); stored != nil {
				return stored.Rendered
			}
			return nil
		},
	}, err
}

func (b storedBaseline) Bindings(_ context.Context, next *plan.Plan, record plan.History) (binding.Set, error) {
	if record.Of != next.Release.Name {
		return binding.Set{}, nil
	}
	return record.Bindings, nil
}

// Planned is the baseline of a release that is known only from files. The function returns its
// rendered plan, or nil for none.
type Planned func() *plan.Plan

// Plan calls the function.
func (p Planned) Plan(context.Context) *plan.Plan { return p() }

// Applied takes the rendered objects for live.
func (p Planned) Applied(context.Context, *plan.Plan) (plan.Applied, error) {
	if before := p(); before != nil && before.Rendered != nil {
		return plan.Applied{Objects: before.Rendered.Objects}, nil
	}
	return plan.Applied{}, nil
}

// Bindings is empty: a record among the files may be of any age.
func (Planned) Bindings(context.Context, *plan.Plan, plan.History) (binding.Set, error) {
	return binding.Set{}, nil
}
