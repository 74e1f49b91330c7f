package release

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Inspection is the observation of a release after the changes of a reconcile.
type Inspection struct {
	completedJobs []v2alpha1.CompletedJob
	// running is nil if the reconcile has checked the workloads itself, or they cannot be listed.
	running *Rollout
	// adopted is nil if that condition stays as it is.
	adopted *metav1.Condition
}

// Inspect reads the facts that the status needs however the reconcile has ended. ClaimsAtRisk names the deleted or lost claims.
func (r Reader) Inspect(ctx context.Context, inst Instance, result Result, claimsAtRisk []string) Inspection {
	completed, err := r.completedJobs(ctx, inst, result.Progress(inst))
	if err != nil {
		logf.FromContext(ctx).Error(err, "a Job that has succeeded is not on record until the next reconcile")
	}
	out := Inspection{completedJobs: completed}
	if inst.Ran() && !result.decidesAvailable(inst) {
		out.running = r.checkRunning(ctx, inst, claimsAtRisk)
	}
	out.adopted = r.checkAdoption(ctx, inst, result.Stage)
	return out
}

// checkRunning keeps Available up to date while a spec is refused or a hook runs.
func (r Reader) checkRunning(ctx context.Context, inst Instance, claimsAtRisk []string) *Rollout {
	workloads := inst.Workloads
	if workloads == nil {
		var err error
		if workloads, err = r.Running(ctx, inst.Owner); err != nil {
			logf.FromContext(ctx).Error(err, "cannot list the workloads, condition Available is unchanged")
			return nil
		}
	}
	rollout := Rollout{Available: notReady("no Deployment and no StatefulSet of the release exists"), Down: true}
	if len(workloads) > 0 {
		rollout = r.CheckWorkloads(ctx, inst.UID(), workloads)
	}
	if wait, waits := rollout.Available.(outcome.Wait); waits && wait.Reason == v2alpha1.ReasonScaledToZero && inst.Suspended() {
		// The usual advice would start GitLab in the middle of a restore.
		wait.Message = "workloads are scaled to zero replicas while the resource is suspended"
		rollout.Available = wait
	}
	if _, waits := rollout.Available.(outcome.Wait); waits && len(claimsAtRisk) > 0 {
		// The usual advice, to replace or start pods, would destroy the volume or create an empty one.
		rollout.Available = notReady("not every workload is rolled out; first restore PersistentVolumeClaim " + strings.Join(claimsAtRisk, ", "))
	}
	return &rollout
}

// ContestedDrift returns the objects that are left to another controller for now, and that are not as they were applied.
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

// DescribeContested gives the cause and the next step for an object of ContestedDrift.
func DescribeContested(ref object.Ref) string {
	return fmt.Sprintf("another controller keeps changing %s %s; stop it, and the operator corrects the object within five minutes", ref.GVK.Kind, ref.Name)
}
