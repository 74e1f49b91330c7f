package release

import (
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

// errResourceDeleted means that the resource was deleted during its reconcile, so nothing more may be applied.
var errResourceDeleted = errors.New("the resource is gone")

// Checkpoint holds the status fields that are written before an apply, so that they survive a crash in
// the middle of it. If that early write fails, the final status still gets the fields, unless the resource
// was edited. The zero value changes nothing.
type Checkpoint struct {
	// kinds lists the kinds of objects that the release may own. A prune searches only these kinds.
	kinds []string
	// attemptedVersion is the chart version about to be applied. No older version may follow it.
	attemptedVersion string
	// stored is the resource after the checkpoint was written, and nil before.
	stored plan.Object
	// unwritten is true if the write has failed, for example because the user has edited the resource.
	unwritten bool
}

// Overlay returns the status with the fields of the checkpoint set.
func (c Checkpoint) Overlay(status v2alpha1.ReleaseStatus) v2alpha1.ReleaseStatus {
	if c.kinds != nil {
		status.RenderedKinds = c.kinds
	}
	if c.attemptedVersion != "" {
		status.LastAttemptedVersion = c.attemptedVersion
	}
	return status
}

// Base returns the resource on which the next status write is based. It carries the status and the
// resource version of the checkpoint, so that the two writes do not conflict.
func (c Checkpoint) Base(inst Instance) plan.Object {
	if c.stored == nil {
		return inst.Object
	}
	return c.stored
}

// Prepare renders a plan again with the live Secrets that its chart looks up, and then records and
// watches the rendered kinds. After that, the caller may apply the objects that precede the hooks.
func (e *Engine) Prepare(
	ctx context.Context, inst Instance, planned plan.Plan,
) (Rendering, Checkpoint, decision.Ending) {
	if helmCheck := e.Reader().CheckHelm(ctx, inst, planned); helmCheck.Stops() {
		return Rendering{}, Checkpoint{}, decision.Planning.End(helmCheck)
	}

	rendering, renderOutcome := e.renderLive(ctx, inst.Owner, planned.Request(), *planned.Rendered)
	if renderOutcome.Stops() {
		return rendering, Checkpoint{}, decision.Planning.End(renderOutcome)
	}
	rendering.FixesForObject = planned.FixesForObject

	renderedKinds := e.Kinds(inst.Owner.Release, rendering.Result)
	checkpoint := Checkpoint{kinds: sortedUnion(inst.OldStatus.RenderedKinds, renderedKinds)}
	hasNewKinds := len(checkpoint.kinds) > len(inst.OldStatus.RenderedKinds)
	if hasNewKinds {
		if err := e.writeCheckpoint(ctx, inst, &checkpoint); err != nil {
			err = fmt.Errorf("record the kinds of %s before applying them: %w", inst.Owner.Release, err)
			return rendering, checkpoint, decision.Recording.Fail(v2alpha1.ReasonApplyFailed, err)
		}
	}

	if e.Drift != nil {
		if err := e.Drift.Watch(checkpoint.kinds); err != nil {
			return rendering, checkpoint, decision.Recording.Fail(v2alpha1.ReasonDiscoveryFailed, err)
		}
	}

	return rendering, checkpoint, decision.Ending{}
}

// AttemptRequest describes an apply that is about to begin.
type AttemptRequest struct {
	Target    Target
	Rendering Rendering
	Selection Selection
	// Checkpoint is the result of Prepare.
	Checkpoint Checkpoint
}

// RecordAttempt writes status.lastAttemptedVersion and the inventory of objects. It runs before the
// first migration can start, so that an older version is never applied to a migrated database.
func (e *Engine) RecordAttempt(ctx context.Context, inst Instance, req AttemptRequest) (Checkpoint, decision.Ending) {
	checkpoint := req.Checkpoint
	checkpoint.attemptedVersion = req.Target.Version()
	if inst.OldStatus.LastAttemptedVersion != checkpoint.attemptedVersion {
		if err := e.writeCheckpoint(ctx, inst, &checkpoint); err != nil {
			err = fmt.Errorf("record the version of %s before applying it: %w", inst.Owner.Release, err)
			return checkpoint, decision.Preparing.Fail(v2alpha1.ReasonApplyFailed, err)
		}
	}

	// Objects may have been taken over before an error, so their kinds are kept in either case.
	inheritedKinds, err := e.writeInventory(ctx, inst, req)
	checkpoint.kinds = sortedUnion(checkpoint.Overlay(inst.OldStatus).RenderedKinds, inheritedKinds)
	if err != nil {
		return checkpoint, decision.Preparing.Fail(v2alpha1.ReasonRecordFailed, err)
	}

	return checkpoint, decision.Preparing.End(outcome.Continue{})
}

// writeCheckpoint writes a checkpoint into the status, and notes the result in the checkpoint.
func (e *Engine) writeCheckpoint(ctx context.Context, inst Instance, checkpoint *Checkpoint) error {
	updated := inst.copyObject()
	status := updated.GetReleaseStatus()
	*status = checkpoint.Overlay(inst.OldStatus)

	// Announce may have withdrawn Ready since OldStatus was read, and this write must not bring it back.
	status.Conditions = slices.Clone(inst.Object.GetReleaseStatus().Conditions)

	written, err := reconciler.WriteIntent(ctx, e.Client, checkpoint.Base(inst), updated)
	if err != nil {
		checkpoint.unwritten = true
		return fmt.Errorf("write the status: %w", err)
	}
	if !written {
		return errResourceDeleted
	}

	checkpoint.stored = updated
	return nil
}

// sortedUnion returns the strings of both lists, sorted and without duplicates.
func sortedUnion(a, b []string) []string {
	all := append(slices.Clone(a), b...)
	slices.Sort(all)
	return slices.Compact(all)
}
