package admit

import (
	"context"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// checkDatabase keeps a GitLabCore from running the wrong migrations, or running on the database of another one. What the stored
// object does as well is a warning. The reconciler makes both checks itself, since they stop a release that ran too.
func (r *Reviewer) checkDatabase(ctx context.Context, c *check) {
	if c.plan.Audience == plan.ResourceReaders {
		return
	}
	found := r.databaseFaults(ctx, &c.plan)
	if c.stored != nil && finding.Refused(found) {
		if old, err := r.check(ctx, Request{NoRender: true}, c.stored, nil); err == nil && old.plan.Resource != nil {
			found = finding.Ratchet(r.databaseFaults(ctx, &old.plan), found)
		}
	}
	c.shown = append(c.shown, found...)
}

func (r *Reviewer) databaseFaults(ctx context.Context, p *plan.Plan) []finding.Fault {
	core, ok := p.Resource.Object().(*v2alpha1.GitLabCore)
	if !ok {
		return nil
	}
	var found []finding.Fault
	history, err := plan.ReadHistory(ctx, r.Facts, core)
	if err == nil {
		found, err = p.DatabaseFaults(ctx, r.Facts, history)
	}
	if err != nil {
		found = append(found, finding.Fault{
			Severity: finding.Warning, Code: finding.NotCompared, Message: "the version records could not be read, so the operator checks the database later",
		})
	}
	return append(found, p.GitLabVersionFaults(history.Migrated)...)
}
