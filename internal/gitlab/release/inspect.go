package release

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Inspection is the observation of a release after the changes of a reconcile.
type Inspection struct {
	completedJobs []v2alpha1.CompletedJob
	// running is nil if the reconcile has checked the workloads itself.
	running *Rollout
	// secretsUnchanged spares the restart check a second look at the Secrets.
	secretsUnchanged bool
	// adopted is nil if that condition stays as it is.
	adopted *metav1.Condition
}

// Inspect reads the facts that the status needs however the reconcile has ended. ClaimsAtRisk names
// the deleted or lost claims.
func (r Reader) Inspect(ctx context.Context, inst Instance, result Result, claimsAtRisk []string) Inspection {
	completed, err := r.completedJobs(ctx, inst, result.Progress(inst))
	if err != nil {
		logf.FromContext(ctx).Error(err, "a Job that has succeeded is not on record until the next reconcile")
	}
	out := Inspection{completedJobs: completed, secretsUnchanged: result.Applied.rollout.secretsUnchanged}
	if inst.Ran() && result.Applied.rollout.Available == nil {
		out.running = r.inspectWorkloads(ctx, inst, completed)
		out.running.Available = withoutHarmfulAdvice(out.running.Available, inst, claimsAtRisk)
	}
	out.adopted = r.checkAdoption(ctx, inst, result.Stage)
	return out
}

// inspectWorkloads checks the workloads of the last apply, and any others of the release, in a
// reconcile that ended before them.
func (r Reader) inspectWorkloads(ctx context.Context, inst Instance, completed []v2alpha1.CompletedJob) *Rollout {
	q := HealthQuery{Expected: inst.Workloads, CompletedJobs: completed}
	if q.Expected == nil {
		applied, unread := r.Expected(ctx, inst)
		running, unlisted := r.Running(ctx, inst.Owner)
		if err := cmp.Or(unread, unlisted); err != nil {
			return &Rollout{Available: unknown(err)}
		}
		q.Expected = slices.Concat(applied, running)
	}
	if len(q.Expected) == 0 {
		return &Rollout{
			Available:   notReady("no Deployment and no StatefulSet of the release exists"),
			unreachable: true,
		}
	}

	rollout := r.CheckWorkloads(ctx, inst, q)
	rollout.unreachable = r.lostRoute(ctx, inst)
	return &rollout
}

// lostRoute reports whether a Service or a route that the release had is gone.
func (r Reader) lostRoute(ctx context.Context, inst Instance) bool {
	existed := r.memory.recall(inst.UID()).existed
	had := slices.DeleteFunc(slices.Collect(maps.Keys(existed)), func(ref object.Ref) bool { return !existed[ref] })
	if len(had) == 0 {
		var err error
		if had, err = r.Inventory(ctx, inst); err != nil {
			return true
		}
	}
	routes := slices.DeleteFunc(had, func(ref object.Ref) bool {
		return ref.GVK.Group == "apps" || ref.GVK.Kind == "ConfigMap"
	})
	return r.missingOf(ctx, routes) != ""
}

// existedAfter tells an object that the release has lost from one that it never had, whose absence
// is no outage. After a restart of the operator only the status can tell, and in doubt an object
// counts as lost.
func existedAfter(before *remembered, a Applied) map[object.Ref]bool {
	existed := map[object.Ref]bool{}
	for _, c := range a.Changes {
		c.Ref.Namespace = cmp.Or(
			c.Ref.Namespace,
			a.Namespace,
		) // An object that failed early is named as it was rendered.
		switch {
		case c.Action == apply.Excluded:
		case before != nil:
			existed[c.Ref] = c.Live != nil || before.existed[c.Ref]
		default:
			existed[c.Ref] = !c.Absent || !a.ServedWhileRefused
		}
	}
	return existed
}

// withoutHarmfulAdvice replaces the advice to start or replace pods where that would damage data.
func withoutHarmfulAdvice(available outcome.Outcome, inst Instance, claimsAtRisk []string) outcome.Outcome {
	wait, waits := available.(outcome.Wait)
	switch {
	case !waits:
		return available
	case len(claimsAtRisk) > 0: // It would destroy the volume or create an empty one.
		return notReady(
			"not every workload is rolled out; first restore PersistentVolumeClaim " + strings.Join(claimsAtRisk, ", "),
		)
	case wait.Reason == v2alpha1.ReasonScaledToZero && inst.Suspended(): // It would start GitLab in the middle of a restore.
		wait.Message = "workloads are scaled to zero replicas while the resource is suspended"
	}
	return wait
}

// ContestedDrift returns the objects that are left to another controller for now, and that are not
// as they were applied.
func (r Reader) ContestedDrift(ctx context.Context, inst Instance) []object.Ref {
	var drifted []object.Ref
	known := r.memory.recall(inst.UID())
	for _, ref := range r.memory.Contested(inst.UID(), known.digest, inst.Now) {
		if live, err := r.metadataOf(ctx, ref); err != nil || object.Fingerprint(live) != known.prints[ref] {
			drifted = append(drifted, ref)
		}
	}
	slices.SortFunc(drifted, func(a, b object.Ref) int { return cmp.Compare(a.String(), b.String()) })
	return drifted
}
