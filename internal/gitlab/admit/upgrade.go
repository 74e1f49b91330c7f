package admit

import (
	"context"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// recoverVersion gives a GitLabCore the version that its namespace has on record, and returns what its transition is checked
// against: a resource that is created over an existing instance is checked like an update of it.
func (r *Reviewer) recoverVersion(ctx context.Context, c *check, next, stored plan.Object) (plan.Object, error) {
	core, ok := next.(*v2alpha1.GitLabCore)
	if !ok {
		return stored, nil
	}
	old, updates := stored.(*v2alpha1.GitLabCore)
	if !updates {
		// The status of a new resource, such as one from a backup, is dropped by the API server and hides no record.
		old = &v2alpha1.GitLabCore{ObjectMeta: core.ObjectMeta, Spec: core.Spec}
	}
	found, err := plan.Recover(ctx, r.Facts, old)
	if found.Problem != "" {
		c.ruled = append(c.ruled, chartcheck.Fault(finding.Error, finding.VersionInvalid, "spec.version", found.Problem))
	}
	if err != nil || found.Source == "" {
		return stored, err
	}
	found.Restore(&core.Status)
	found.Restore(&old.Status)
	return old, nil
}

// renderPath returns what the charts on the way to the target refuse, and what is wrong with the backup before them. It comes last,
// since it may use up the review's time.
func (c *check) renderPath(ctx context.Context, tools chartcheck.Tools, stored func() *plan.Plan) []finding.Fault {
	running := sync.OnceValue(func() *plan.Plan { return c.plan.Running(ctx, tools, c.reviewer.Facts, stored) })
	backup := c.plan.BackupFaults(running)
	if c.plan.Rendered == nil {
		return backup
	}
	before := sync.OnceValue(func() plan.Routes { return running().Routes() })
	return append(backup, c.plan.RenderPath(ctx, tools, slices.Concat(c.planned, c.shown), before)...)
}

// checkRoutes adds the routes that an upgrade would lose and the findings about its backup, for the reconciler. That asks each
// chart on the way about all else itself.
func (c *check) checkRoutes(ctx context.Context, tools chartcheck.Tools) {
	found := c.renderPath(ctx, tools, nil)
	kept := []finding.Code{finding.RouteRemoved, finding.BackupUnusable, finding.BackupIncomplete, finding.BackupThroughPooler}
	c.shown = append(c.shown, slices.DeleteFunc(found, func(f finding.Fault) bool { return !slices.Contains(kept, f.Code) })...)
}

// checkPath adds the findings of renderPath. Those that the stored object has as well are warnings.
func (c *check) checkPath(ctx context.Context, tools chartcheck.Tools, stored func() (check, error)) {
	var storedPlan func() *plan.Plan
	if c.stored != nil {
		storedPlan = func() *plan.Plan {
			old, _ := stored() // After an error it has no render.
			return &old.plan
		}
	}
	found := c.renderPath(ctx, tools, storedPlan)
	if c.stored != nil && finding.Refused(found) {
		if old, err := stored(); err == nil {
			found = finding.Ratchet(old.renderPath(ctx, tools, nil), found)
		}
	}
	c.shown = append(c.shown, found...)
}
