package release

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
)

const (
	// failureGrace is how long a workload may be down while it shows a failure. In an ordinary restart, the new pod
	// often waits a moment for the node or the volume of the old pod.
	failureGrace = 45 * time.Second
	// restartGrace is how long a workload may be down without showing a failure. It equals the default progress
	// deadline of a Deployment.
	restartGrace = 10 * time.Minute
)

// trackInterruption returns status.interruption. Its presence records that the release has served, so a first
// installation has no outage, however long it takes.
func trackInterruption(inst Instance, evidence Evidence) *v2alpha1.Interruption {
	previous := inst.OldStatus.Interruption
	rollout := evidence.rollout()

	hasServed := inst.OldStatus.Serving || previous != nil
	if !hasServed || rollout.isServing() {
		return nil
	}

	// A restore scales the workloads of a suspended release to zero on purpose.
	down := rollout.DownWorkloads()
	if inst.Suspended() {
		down = down.Where(func(row health.Row) bool { return row.Live == nil || readiness.Replicas(row.Live) > 0 })
	}

	if len(down) == 0 && !rollout.unreachable {
		isHealthUnknown := !rollout.hasOutage()
		if isHealthUnknown && previous != nil {
			return previous
		}
		return &v2alpha1.Interruption{}
	}

	interruption := &v2alpha1.Interruption{Since: new(metav1.NewTime(inst.Now.Truncate(time.Second)))}
	if previous != nil && previous.Since != nil {
		interruption.Since = previous.Since
	}

	grace := restartGrace
	if rollout.unreachable || slices.ContainsFunc(down, func(row health.Row) bool { return row.Stuck }) {
		grace = failureGrace
	}

	// An outage lasts until the release serves again, even if its pods show no failure for a moment.
	if outageOf(&inst.OldStatus) != "" || inst.Now.Sub(interruption.Since.Time) >= grace {
		interruption.Outage = describeOutage(down, evidence)
	}
	return interruption
}

// describeOutage names the worst of the workloads that are down, followed by the cause.
func describeOutage(down health.Report, evidence Evidence) string {
	if len(down) == 0 {
		return "the release is down: its workloads, a Service or a route were deleted"
	}

	worst := slices.MinFunc(down, func(a, b health.Row) int { return readiness.CompareFindings(a.Finding, b.Finding) })
	message := worst.Name + " is down: " + describeCause(worst, evidence.Inspection.claimsAtRisk)
	return condition.Headline(evidence.Secrets().Clean(message))
}

// describeCause says why one workload is down. Other workloads may fail for reasons that harm no user.
func describeCause(workload health.Row, claimsAtRisk []string) string {
	switch {
	case len(claimsAtRisk) > 0: // Any other text may advise replacing a pod, which would destroy its volume.
		return "first restore PersistentVolumeClaim " + strings.Join(claimsAtRisk, ", ")
	case workload.Live == nil:
		return "it does not exist"
	case readiness.Replicas(workload.Live) == 0:
		return "it is scaled to zero replicas"
	case workload.Stuck && workload.Cause != "":
		return workload.Cause
	default:
		return workload.Message
	}
}

// outageOf returns the outage that a status reports, or "".
func outageOf(status *v2alpha1.ReleaseStatus) string {
	if status.Interruption == nil {
		return ""
	}
	return status.Interruption.Outage
}

// mayBecomeOutage reports whether a release is down, and its grace period has not ended.
func mayBecomeOutage(status *v2alpha1.ReleaseStatus) bool {
	return status.Interruption != nil && status.Interruption.Since != nil && status.Interruption.Outage == ""
}

// sendOutageEvent sends one event when an outage begins. The status follows its cause from then on.
func (e *Engine) sendOutageEvent(inst Instance, updated plan.Object) {
	if outage := outageOf(updated.GetReleaseStatus()); outage != "" && outageOf(&inst.OldStatus) == "" {
		e.Events.Eventf(updated, nil, corev1.EventTypeWarning, v2alpha1.EventOutage, "Reconcile", "%s", outage)
	}
}
