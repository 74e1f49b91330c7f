package admit

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// checkBindings keeps an update from separating a GitLab that ran from its data. What it cannot see, the reconciler holds.
func (r *Reviewer) checkBindings(ctx context.Context, c *check, stored func() (check, error)) {
	if c.plan.Rendered == nil {
		return
	}
	core, ok := c.plan.Resource.Object().(*v2alpha1.GitLabCore)
	if !ok || core.Status.RanVersion() == "" {
		return
	}
	var recorded binding.Set
	// checkDatabase reports a record that cannot be read.
	if history, err := plan.ReadHistory(ctx, r.Facts, core); err == nil && history.Of == core.Name {
		recorded.Places = history.Bindings
	}
	next := c.plan.Bindings()
	changes := binding.Compare(recorded, next)
	if len(recorded.Places) > 0 && len(changes) == 0 && len(next.Unread) == 0 {
		return // Most updates, and they need no second render.
	}
	var old check
	if c.stored != nil {
		old, _ = stored() // After an error it has no render.
	}
	var found []finding.Fault
	if old.plan.Rendered != nil {
		// An edit that is held can be undone, and other edits stay possible beside it.
		before := old.plan.Bindings()
		changes = slices.DeleteFunc(binding.Compare(before, next), recorded.Restores)
		found = append(c.plan.BindingFaults(changes, &old.plan), binding.NotRead(before, next, "spec")...)
		if len(recorded.Places) == 0 {
			found = old.plan.WithoutCertainty(found)
		}
	} else if !c.plan.Incomplete() {
		found = c.plan.BindingFaults(changes, nil)
	}
	c.shown = append(c.shown, finding.Soften(found, "", func(finding.Fault) bool { return suspended(c.object) })...)
}
