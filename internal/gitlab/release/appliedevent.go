package release

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// maxNamedRestarts is how many workloads the event Applied names. That is more than GitLab's chart usually has.
const maxNamedRestarts = 16

// unreportedChange collects the effects of one change of the values or the version. A change can take several
// applies, as an upgrade or a retry does, and still gets one event. A restart of the operator loses the collection.
type unreportedChange struct {
	// chart is the chart's name and version, such as "gitlab 10.3.0".
	chart string
	// wroteObjects is true if an object was created or changed.
	wroteObjects bool
	// restarts names the workloads that replace their pods.
	restarts []string
}

// collectChange adds the writes of an apply to the change that they belong to. Corrected drift is no change.
func (m *Memory) collectChange(inst Instance, req ApplyRequest, changes, drifted apply.ChangeSet) {
	hasNewInputs := req.Check.effectiveDigest != inst.OldStatus.EffectiveValuesDigest ||
		req.Target.Version() != inst.OldStatus.Version

	unreported := m.unreported.Load(inst.UID())
	if unreported == nil && !hasNewInputs {
		return
	}
	if unreported == nil {
		unreported = &unreportedChange{}
		m.unreported.Store(inst.UID(), unreported)
	}
	unreported.chart = plan.ChartOf(req.Target.Inputs.Resource) + " " + req.Target.Version()

	driftedRefs := drifted.Refs()
	for _, change := range slices.Concat(changes.Of(apply.Created), changes.Of(apply.Configured)) {
		if slices.Contains(driftedRefs, change.Ref) {
			continue
		}

		unreported.wroteObjects = true
		if change.ReplacesPods {
			unreported.restarts = sortedUnion(
				unreported.restarts,
				[]string{change.Ref.GVK.Kind + " " + change.Ref.Name},
			)
		}
	}
}

// sendAppliedEvent reports a change once the whole release is applied, unless no object has changed.
func (e *Engine) sendAppliedEvent(inst Instance, updated plan.Object, evidence Evidence) {
	applied := evidence.Result.Applied
	if applied.Version == "" {
		return
	}
	unreported := e.Memory.unreported.Load(inst.UID())
	if unreported == nil {
		return
	}

	e.Memory.unreported.Delete(inst.UID())
	hasPostponed := e.Reader().PostponesWorkloads(inst)
	if hasPostponed {
		// These workloads restart when their Secret arrives, which gets an event of its own.
		e.Memory.unreported.Store(inst.UID(), &unreportedChange{})
	}

	if !unreported.wroteObjects && !applied.pruned.deletedObjects {
		return
	}

	restarts := "no workload restarts"
	if len(unreported.restarts) > 0 {
		restarts = "restarts " + evidence.Secrets().Clean(finding.List(unreported.restarts, maxNamedRestarts))
	}

	if hasPostponed {
		restarts += " now, and some wait for a missing Secret or ConfigMap"
	}

	message := fmt.Sprintf(
		"applied generation %d with chart %s; %s",
		updated.GetGeneration(),
		unreported.chart,
		restarts,
	)
	e.Events.Eventf(updated, nil, corev1.EventTypeNormal, v2alpha1.EventApplied, "Apply", "%s", eventText(message))
}
