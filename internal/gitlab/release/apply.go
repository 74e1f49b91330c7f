package release

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// Unchanged returns what an earlier pass with these inputs left. It reports false where the release has to be applied: the
// inputs or one of the objects are not what they were.
func (e *Engine) Unchanged(ctx context.Context, p *Pass, in plan.Inputs) (Rest, bool) {
	p.inputs = in
	p.digest = fmt.Sprintf("%d/%s/%s", p.Object.GetGeneration(), in.Digest(), p.Part)
	rest, unchanged := e.Memory.Unchanged(ctx, e.Metadata, p.Object.GetUID(), p.digest, p.Now)
	return rest, unchanged && p.HooksDone()
}

// CheckUnchanged ends a pass that has nothing to apply. Where the last one failed a moment ago, that is still the outcome.
func (e *Engine) CheckUnchanged(ctx context.Context, p *Pass, rest Rest) outcome.Outcome {
	p.excluded = rest.Excluded
	if rest.Failed != nil {
		p.Step = Applying
		return rest.Failed
	}
	if rest.PendingPrune != nil && e.prune(ctx, p, *rest.PendingPrune) {
		e.Memory.pruned(p.Object.GetUID())
	}
	return e.checkWorkloads(ctx, p, rest.Workloads)
}

// Prepare renders a plan again with the live Secrets that its chart looks up, and records the kinds of the release, so that a
// kind may apply what comes before it.
func (e *Engine) Prepare(ctx context.Context, p *Pass, pl plan.Plan) (Rendering, outcome.Outcome) {
	if o := e.CheckHelm(ctx, p, pl); o.Stops() {
		return Rendering{}, o
	}
	rendering, o := e.renderLive(ctx, p.Owner, pl.Request(), *pl.Rendered)
	if o.Stops() {
		return rendering, o
	}
	p.Step = Recording
	if o = e.record(ctx, p, rendering.Result); o.Stops() {
		return rendering, o
	}
	p.Step = Preparing
	return rendering, outcome.Continue{}
}

// Apply brings the cluster to a prepared release: run the hooks, apply, prune, check the workloads. Before is what the kind
// applied of it already.
func (e *Engine) Apply(ctx context.Context, p *Pass, rendering Rendering, before apply.ChangeSet) outcome.Outcome {
	if o := e.begin(ctx, p, rendering.Result); o.Stops() {
		return o
	}
	p.Step = Applying
	changes, o := e.applyRelease(ctx, p, rendering)
	if o.Stops() {
		e.remember(p, Applied{Changes: changes, Outcome: o})
		return o
	}
	p.NewStatus.Version, p.NewStatus.GitLabVersion = p.Version, rendering.AppVersion
	changes = slices.Concat(before, changes)
	applied := Applied{Changes: changes, Outcome: o, More: !p.HooksDone() || len(p.Keep) > 0}
	if wanted := e.wantedAfter(p, rendering.Result, changes); !e.prune(ctx, p, wanted) {
		applied.PendingPrune = &wanted
	}
	e.remember(p, applied)
	return e.checkWorkloads(ctx, p, Workloads(changes))
}

// ApplyPart applies what Pass.Pick chooses on the way to a version, with the hooks of the release before the first one. Nothing is pruned, and
// the version is not recorded as applied.
func (e *Engine) ApplyPart(ctx context.Context, p *Pass, rendering Rendering, before apply.ChangeSet) outcome.Outcome {
	if o := e.begin(ctx, p, rendering.Result); o.Stops() {
		return o
	}
	p.Step = Upgrading
	changes, o := e.applyRelease(ctx, p, rendering)
	e.remember(p, Applied{Changes: slices.Concat(before, changes), Outcome: o, More: !p.HooksDone()})
	return o
}

// begin does what comes before the first object of a version: its hooks, and the record that it is begun.
func (e *Engine) begin(ctx context.Context, p *Pass, rendered render.Result) outcome.Outcome {
	if o := e.hooks(ctx, p, rendered); o.Stops() {
		p.pending = rendered.Objects
		return o
	}
	if o := e.recordAttempt(ctx, p); o.Stops() {
		return o
	}
	err := e.writeInventory(ctx, p, rendered.Objects)
	if err == nil && p.BeforeApply != nil {
		err = p.BeforeApply(ctx)
	}
	if err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonRecordFailed, Err: err}
	}
	return outcome.Continue{}
}

// record writes the kinds the release may own before the first of them is applied, so that a crash leaks nothing, and
// watches them.
func (e *Engine) record(ctx context.Context, p *Pass, rendered render.Result) outcome.Outcome {
	kinds := union(p.OldStatus.RenderedKinds, e.Kinds(p.Owner.Release, rendered))
	p.NewStatus.RenderedKinds = kinds
	if len(kinds) > len(p.OldStatus.RenderedKinds) {
		p.OldStatus.RenderedKinds = kinds
		if err := e.recordStatus(ctx, p); err != nil {
			return outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: fmt.Errorf("record the kinds of %s before applying them: %w", p.Owner.Release, err)}
		}
	}
	if e.Drift != nil {
		if err := e.Drift.Watch(kinds); err != nil {
			return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
		}
	}
	return outcome.Continue{}
}

// ErrGone says that a resource was deleted during its pass, so that nothing may be applied for it any more.
var ErrGone = errors.New("the resource is gone")

// recordAttempt writes the version before the first migration of it can start.
func (e *Engine) recordAttempt(ctx context.Context, p *Pass) outcome.Outcome {
	p.NewStatus.LastAttemptedVersion = p.Version
	if p.OldStatus.LastAttemptedVersion == p.Version {
		return outcome.Continue{}
	}
	p.OldStatus.LastAttemptedVersion = p.Version
	if err := e.recordStatus(ctx, p); err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: fmt.Errorf("record the version of %s before applying it: %w", p.Owner.Release, err)}
	}
	return outcome.Continue{}
}

// recordStatus writes the old status, with what was added to it, ahead of the end of the pass.
func (e *Engine) recordStatus(ctx context.Context, p *Pass) error {
	after := p.Object.DeepCopyObject().(plan.Object) //nolint:forcetypeassert // the copy of an object is one
	*after.GetReleaseStatus() = *p.OldStatus.DeepCopy()
	written, err := reconciler.WriteStatus(ctx, e.Client, p.Object, after)
	if err != nil {
		return fmt.Errorf("write the status: %w", err)
	}
	if !written {
		return ErrGone
	}
	p.Object.SetResourceVersion(after.GetResourceVersion())
	return nil
}

// applyRelease applies a rendering, the Secrets it generates first.
func (e *Engine) applyRelease(ctx context.Context, p *Pass, rendering Rendering) (apply.ChangeSet, outcome.Outcome) {
	rendering, o := e.generateSecrets(ctx, p.Owner, rendering)
	if o.Stops() {
		return nil, o
	}
	p.NewStatus.CompletedJobs = completedAmong(p.NewStatus.CompletedJobs, rendering.Objects)
	rendering.CompletedJobs = p.NewStatus.CompletedJobs
	if p.Pick != nil {
		rendering.Objects = p.Pick(rendering.Objects)
	}
	e.saveLastApplied(ctx, p, rendering)
	rendering, changes := skipContested(rendering, p.Owner, e.Memory.Contested(p.Object.GetUID(), p.digest, p.Now))
	applied, o := e.ApplyObjects(ctx, p.Owner, rendering)
	changes = append(changes, applied...)
	p.excluded = excluded(changes)
	e.logChanges(ctx, p, changes, e.Memory.Drifted(p.Object.GetUID(), p.digest, changes))
	return changes, o
}

// excluded names the objects that a release may not apply, each with the reason.
func excluded(changes apply.ChangeSet) []string {
	left := changes.Of(apply.Excluded)
	out := make([]string, 0, len(left))
	for _, c := range left {
		out = append(out, c.Ref.String()+": "+c.Reason)
	}
	return out
}

// skipContested takes the objects that are left to another writer out of a rendering and says so of each.
func skipContested(rendering Rendering, owner apply.Owner, contested []object.Ref) (Rendering, apply.ChangeSet) {
	var left apply.ChangeSet
	rendering.Objects = slices.DeleteFunc(slices.Clone(rendering.Objects), func(o *unstructured.Unstructured) bool {
		ref := object.RefOf(o)
		inside := ref
		if inside.Namespace == "" {
			inside.Namespace = owner.Release.Namespace
		}
		at := slices.IndexFunc(contested, func(c object.Ref) bool { return c.Same(ref) || c.Same(inside) })
		if at >= 0 {
			left = append(left, apply.Change{Ref: contested[at], Action: apply.Skipped, Reason: "another controller keeps changing it"})
		}
		return at >= 0
	})
	return rendering, left
}

// union returns what is in one of the lists or both, sorted.
func union(a, b []string) []string {
	all := append(slices.Clone(a), b...)
	slices.Sort(all)
	return slices.Compact(all)
}

// remember lets the next passes be free, unless this one left something for the next to do.
func (e *Engine) remember(p *Pass, a Applied) {
	// The reconcile that repeats the outcome makes no plan, so it does not know the secrets.
	a.At, a.Digest, a.Outcome = p.Now, p.digest, p.withoutSecrets(a.Outcome)
	for _, ref := range e.Memory.Remember(p.Object.GetUID(), a) {
		e.Events.Eventf(p.Object, nil, corev1.EventTypeWarning, v2alpha1.EventDriftContested, "Apply",
			"another controller keeps changing %s; the operator leaves it alone for five minutes", ref)
	}
}

// checkWorkloads says whether the workloads are rolled out. Where the version of the instance moved and nothing that is
// rendered depends on it, what is applied is that of the new version too.
func (e *Engine) checkWorkloads(ctx context.Context, p *Pass, applied []object.Ref) outcome.Outcome {
	p.Step = CheckingWorkloads
	if p.GitLabVersion != "" {
		p.NewStatus.GitLabVersion = p.GitLabVersion
	}
	if p.Workloads != nil {
		applied = p.Workloads
	}
	if err := e.protectClaims(ctx, p); err != nil {
		logf.FromContext(ctx).Error(err, "a claim stays unprotected until the next reconcile")
	}
	p.rollout = e.CheckWorkloads(ctx, p.Object.GetUID(), applied)
	p.rollout.contested = e.ContestedDrift(ctx, p)
	return p.rollout.Available
}

// checkRunning checks the workloads of a running release in a pass that ended before it came to them, so that Available does
// not stay at what it was before a spec was refused or a hook began. It is nil where they cannot be listed; where there is
// none left, the release is not available.
func (e *Engine) checkRunning(ctx context.Context, p *Pass) outcome.Outcome {
	workloads := p.Workloads
	if workloads == nil {
		var err error
		if workloads, err = e.Running(ctx, p.Owner); err != nil {
			logf.FromContext(ctx).Error(err, "cannot list the workloads, condition Available is unchanged")
			return nil
		}
	}
	if len(workloads) == 0 {
		p.rollout = Rollout{Available: notReady("no Deployment and no StatefulSet of the release exists"), Down: true}
	} else {
		p.rollout = e.CheckWorkloads(ctx, p.Object.GetUID(), workloads)
	}
	if _, waits := p.rollout.Available.(outcome.Wait); waits && len(p.ClaimsAtRisk) > 0 {
		// The usual advice, to replace or start pods, would destroy the volume or create an empty one.
		p.rollout.Available = notReady("not every workload is rolled out; first restore PersistentVolumeClaim " + strings.Join(p.ClaimsAtRisk, ", "))
	}
	return p.rollout.Available
}
