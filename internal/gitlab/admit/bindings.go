package admit

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
)

// checkBindings keeps a change from separating a GitLab that ran from its data.
func checkBindings(ctx context.Context, s *subject) ([]finding.Fault, error) {
	core := s.core()
	if core == nil || s.plan.Rendered == nil {
		return nil, nil
	}
	history, _ := s.record(ctx) // checkDatabase reports a record that cannot be read.
	recorded, err := s.baseline.Bindings(ctx, &s.plan, history)
	if err != nil {
		return s.notRead(err, "the live objects could not be read, so changes to databases, stores and keys are not checked"), nil
	}
	next, known := s.plan.Bindings(), len(recorded.Places) > 0
	changes := binding.Compare(recorded, next)
	if known && len(changes) == 0 && len(next.Unread) == 0 {
		return nil, nil // Most updates, and they need no second render.
	}
	var old *plan.Plan
	if core.Status.RanVersion() != "" {
		old = s.baseline.Plan(ctx)
	}
	var found []finding.Fault
	switch {
	case old != nil && old.Rendered != nil:
		// An edit that is held can be undone, and other edits stay possible beside it.
		before := old.Bindings()
		changes = slices.DeleteFunc(binding.Compare(before, next), recorded.Restores)
		found = append(s.plan.BindingFaults(changes, old), binding.NotRead(before, next, "spec")...)
		if !known {
			found = old.WithoutCertainty(found)
		}
	case known && !s.plan.Incomplete():
		found = append(s.plan.BindingFaults(changes, nil), binding.NotRead(recorded, next, "spec")...)
	}
	return s.storedSuspended(found), nil
}
