package release

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// Checkpoint has the fields of the status that are written ahead of an apply, so that a crash loses
// neither of them. If that write fails, the final status still gets them. The zero value changes
// nothing.
type Checkpoint struct {
	// kinds are those that the release may own, and attempted is the version floor.
	kinds     []string
	attempted string
	// resourceVersion is the version of the resource after the write.
	resourceVersion string
}

// Over returns a status with the fields of the checkpoint.
func (c Checkpoint) Over(status v2alpha1.ReleaseStatus) v2alpha1.ReleaseStatus {
	if c.kinds != nil {
		status.RenderedKinds = c.kinds
	}
	status.LastAttemptedVersion = cmp.Or(c.attempted, status.LastAttemptedVersion)
	return status
}

// Base returns the resource that the next write of the status is compared with.
func (c Checkpoint) Base(inst Instance) plan.Object {
	if c.resourceVersion == "" {
		return inst.Object
	}
	base := inst.copyObject()
	base.SetResourceVersion(c.resourceVersion)
	return base
}

// errGone says that a resource was deleted during its pass, so that nothing may be applied for it any more.
var errGone = errors.New("the resource is gone")

func (e *Engine) writeCheckpoint(ctx context.Context, inst Instance, c Checkpoint) (Checkpoint, error) {
	after := inst.copyObject()
	*after.GetReleaseStatus() = c.Over(inst.OldStatus)
	after.GetReleaseStatus().Conditions = slices.Clone(
		inst.Object.GetReleaseStatus().Conditions,
	) // Announce may have withdrawn Ready.
	written, err := reconciler.WriteStatus(ctx, e.Client, c.Base(inst), after)
	if err != nil {
		return c, fmt.Errorf("write the status: %w", err)
	}
	if !written {
		return c, errGone
	}
	c.resourceVersion = after.GetResourceVersion()
	return c, nil
}

// Prepare renders a plan again with the live Secrets that its chart looks up. It records and
// watches the kinds of the release, so that the caller may apply objects that come before the
// hooks.
func (e *Engine) Prepare(ctx context.Context, inst Instance, pl plan.Plan) (Rendering, Checkpoint, decision.Ending) {
	if o := e.Reader().CheckHelm(ctx, inst, pl); o.Stops() {
		return Rendering{}, Checkpoint{}, decision.Planning.End(o)
	}

	rendering, o := e.renderLive(ctx, inst.Owner, pl.Request(), *pl.Rendered)
	if o.Stops() {
		return rendering, Checkpoint{}, decision.Planning.End(o)
	}

	c := Checkpoint{kinds: union(inst.OldStatus.RenderedKinds, e.Kinds(inst.Owner.Release, rendering.Result))}
	if len(c.kinds) > len(inst.OldStatus.RenderedKinds) {
		var err error
		if c, err = e.writeCheckpoint(ctx, inst, c); err != nil {
			return rendering, c, decision.Recording.Fail(
				v2alpha1.ReasonApplyFailed,
				fmt.Errorf("record the kinds of %s before applying them: %w", inst.Owner.Release, err),
			)
		}
	}
	if e.Drift == nil {
		return rendering, c, decision.Ending{}
	}
	if err := e.Drift.Watch(c.kinds); err != nil {
		return rendering, c, decision.Recording.Fail(v2alpha1.ReasonDiscoveryFailed, err)
	}

	return rendering, c, decision.Ending{}
}

// AttemptRequest describes an apply that is about to begin.
type AttemptRequest struct {
	Target    Target
	Rendering Rendering
	Selection Selection
	// Checkpoint is the result of Prepare.
	Checkpoint Checkpoint
}

// RecordAttempt raises the version floor and writes the inventory, before the first migration of the version can start.
func (e *Engine) RecordAttempt(ctx context.Context, inst Instance, req AttemptRequest) (Checkpoint, decision.Ending) {
	c := req.Checkpoint
	c.attempted = req.Target.Version()
	if inst.OldStatus.LastAttemptedVersion != c.attempted {
		var err error
		if c, err = e.writeCheckpoint(ctx, inst, c); err != nil {
			return c, decision.Preparing.Fail(
				v2alpha1.ReasonApplyFailed,
				fmt.Errorf("record the version of %s before applying it: %w", inst.Owner.Release, err),
			)
		}
	}

	inherited, err := e.writeInventory(ctx, inst, req)
	c.kinds = union(c.Over(inst.OldStatus).RenderedKinds, inherited)
	if err != nil {
		return c, decision.Preparing.Fail(v2alpha1.ReasonRecordFailed, err)
	}

	return c, decision.Preparing.End(outcome.Continue{})
}
