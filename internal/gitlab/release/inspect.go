package release

import (
	"cmp"
	"context"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Inspection is the state of a release after the changes of a reconcile. It keeps the status up to date
// even if the reconcile ended early, for example because a new spec was refused.
type Inspection struct {
	// completedJobs is the new status.completedJobs.
	completedJobs []v2alpha1.CompletedJob
	// running is the health of the running workloads. It is nil if the reconcile has already checked
	// them, or if the release has never been applied.
	running *Rollout
	// secretsUnchanged is true if the health check found the Secrets unchanged, so that RestartPods
	// does not have to check them again.
	secretsUnchanged bool
	// adopted is the new Adopted condition, or nil to leave it unchanged.
	adopted *metav1.Condition
	// claimsAtRisk names the PVCs that are deleted or lost.
	claimsAtRisk []string
}

// Inspect reads the facts that the status needs, regardless of how the reconcile has ended.
// The claimsAtRisk argument names the PVCs that are deleted or lost.
func (r Reader) Inspect(ctx context.Context, inst Instance, result Result, claimsAtRisk []string) Inspection {
	completedJobs, err := r.collectCompletedJobs(ctx, inst, result.Progress(inst))
	if err != nil {
		logf.FromContext(ctx).Error(err, "a Job that has succeeded is not on record until the next reconcile")
	}

	var running *Rollout
	alreadyChecked := result.Applied.rollout.Available != nil
	if inst.Ran() && !alreadyChecked {
		running = r.inspectWorkloads(ctx, inst, completedJobs)
		running.Available = withoutHarmfulAdvice(running.Available, inst, claimsAtRisk)
	}

	return Inspection{
		completedJobs:    completedJobs,
		running:          running,
		secretsUnchanged: result.Applied.rollout.secretsUnchanged,
		adopted:          r.checkAdoption(ctx, inst, result.Stage),
		claimsAtRisk:     claimsAtRisk,
	}
}

// inspectWorkloads checks the workloads of the last apply, and any others with the labels of the release.
func (r Reader) inspectWorkloads(ctx context.Context, inst Instance, completedJobs []v2alpha1.CompletedJob) *Rollout {
	workloads := inst.Workloads
	if workloads == nil {
		applied, appliedErr := r.Expected(ctx, inst)
		running, runningErr := r.Running(ctx, inst.Owner)
		if err := cmp.Or(appliedErr, runningErr); err != nil {
			return &Rollout{Available: unknownHealth(err)}
		}
		workloads = slices.Concat(applied, running)
	}

	if len(workloads) == 0 {
		return &Rollout{
			Available:   notReady("no Deployment and no StatefulSet of the release exists"),
			unreachable: true,
		}
	}

	rollout := r.CheckWorkloads(ctx, inst, HealthQuery{Expected: workloads, CompletedJobs: completedJobs})
	rollout.unreachable = r.hasLostRoute(ctx, inst)
	return &rollout
}

// hasLostRoute reports whether a Service, Ingress, Gateway or route of the release has been deleted.
// It assumes so if it cannot find out which objects the release had.
func (r Reader) hasLostRoute(ctx context.Context, inst Instance) bool {
	var objects []object.Ref
	for ref, existed := range r.memory.recall(inst.UID()).existed {
		if existed {
			objects = append(objects, ref)
		}
	}

	// The memory is empty after a restart of the operator.
	if len(objects) == 0 {
		recorded, err := r.Inventory(ctx, inst)
		if err != nil {
			return true
		}
		objects = recorded
	}

	// Apart from workloads and ConfigMaps, describeMissing looks only for the kinds that route traffic.
	objects = slices.DeleteFunc(objects, func(ref object.Ref) bool {
		return ref.GVK.Group == "apps" || ref.GVK.Kind == "ConfigMap"
	})
	return r.describeMissing(ctx, objects) != ""
}

// existedAfter returns for each object of an apply whether it has ever existed. A deleted object can be
// an outage, whereas a new object that could not be created is not.
func existedAfter(previous *remembered, applied Applied) map[object.Ref]bool {
	existed := map[object.Ref]bool{}
	for _, change := range applied.Changes {
		if change.Action == apply.Excluded {
			continue
		}

		// An object that failed early has not been given its namespace yet.
		ref := change.Ref
		if ref.Namespace == "" {
			ref.Namespace = applied.Namespace
		}

		if previous != nil {
			existed[ref] = change.Live != nil || previous.existed[ref]
			continue
		}

		// After a restart of the operator, only the status can tell. In doubt, the object counts as deleted.
		neverCreated := change.Absent && applied.ServedWhileRefused
		existed[ref] = !neverCreated
	}

	return existed
}

// withoutHarmfulAdvice replaces a message that may advise starting or replacing pods, if following
// that advice would damage data.
func withoutHarmfulAdvice(available outcome.Outcome, inst Instance, claimsAtRisk []string) outcome.Outcome {
	wait, isWait := available.(outcome.Wait)
	if !isWait {
		return available
	}

	// Replacing a pod would destroy its volume, or create an empty one.
	if len(claimsAtRisk) > 0 {
		claims := strings.Join(claimsAtRisk, ", ")
		return notReady("not every workload is rolled out; first restore PersistentVolumeClaim " + claims)
	}

	// Scaling up could start GitLab in the middle of a restore.
	if wait.Reason == v2alpha1.ReasonScaledToZero && inst.Suspended() {
		wait.Message = "workloads are scaled to zero replicas while the resource is suspended"
	}

	return wait
}

// ContestedDrift returns the objects whose drift is not corrected for now, because another controller
// keeps changing them. A contested object that cannot be read counts as drifted.
func (r Reader) ContestedDrift(ctx context.Context, inst Instance) []object.Ref {
	lastApply := r.memory.recall(inst.UID())

	var drifted []object.Ref
	for _, ref := range r.memory.Contested(inst.UID(), lastApply.digest, inst.Now) {
		live, err := r.getLiveMetadata(ctx, ref)
		if err != nil || object.Fingerprint(live) != lastApply.prints[ref] {
			drifted = append(drifted, ref)
		}
	}

	slices.SortFunc(drifted, func(a, b object.Ref) int { return cmp.Compare(a.String(), b.String()) })
	return drifted
}
