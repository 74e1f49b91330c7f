package release

import (
	"cmp"
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// DriftRequest asks to look after the running version in a reconcile that applies no change.
type DriftRequest struct {
	Upkeep decision.Upkeep
	// Stopped is the reason why no change is applied.
	Stopped outcome.Outcome
	// Pending are the objects of a change that waits for its hooks. They are nil before the change is rendered.
	Pending []*unstructured.Unstructured
	// AtRisk reports whether an object uses a deleted or lost claim. Such an object is left alone.
	AtRisk func(*unstructured.Unstructured) bool
}

// leavesOut reports whether an object of the last apply must not be applied again.
func (req DriftRequest) leavesOut(ctx context.Context, old *unstructured.Unstructured) bool {
	switch {
	case req.AtRisk != nil && req.AtRisk(old):
		return true
	case req.Upkeep == decision.RepairWithoutPods:
		_, hasPods := references.PodOf(old)
		return hasPods
	case req.Upkeep != decision.RepairUpdatable:
		return false
	case req.Pending == nil:
		return old.GetKind() == "StatefulSet" // A person deletes it to enlarge its volumes.
	}

	at := slices.IndexFunc(req.Pending, func(o *unstructured.Unstructured) bool {
		return object.RefOf(o) == object.RefOf(old)
	})
	return at >= 0 && len(hazard.Refusals(ctx, old, req.Pending[at], false)) > 0
}

// explainMissing says why deleted objects are not created again. It is nil if there is nothing to report.
func (req DriftRequest) explainMissing(missing string) outcome.Outcome {
	switch {
	case missing == "" || req.Upkeep == decision.Repair:
		return nil
	case req.Upkeep == decision.RepairWithoutPods:
		return outcome.Wait{
			Reason:  v2alpha1.ReasonObjectsMissing,
			Message: missing + "; the operator creates no pods until the keys are back",
			After:   reconciler.Interval,
		}
	case req.Upkeep == decision.RepairUpdatable && req.Pending == nil:
		return notReady(missing + "; the operator creates it when the chart is rendered")
	case req.Upkeep == decision.RepairUpdatable:
		return notReady(missing + "; the operator creates the changed object when the hooks are done")
	}

	message := "drift is not corrected until you fix the cause in the condition Ready: " + missing
	if wait, waits := req.Stopped.(outcome.Wait); waits { // The phase stays that of the wait.
		return outcome.Wait{Reason: v2alpha1.ReasonObjectsMissing, Message: message, After: wait.After}
	}

	return outcome.Refuse{Reason: v2alpha1.ReasonObjectsMissing, Message: message}
}

// CorrectDrift applies the stored copy of the last apply again, and prunes nothing. If drift
// remains, it returns the outcome for the condition Available, and otherwise nil.
func (e *Engine) CorrectDrift(ctx context.Context, inst Instance, req DriftRequest) outcome.Outcome {
	rest, intact := e.Reader().unchanged(ctx, inst, e.Memory.recall(inst.UID()).digest)
	switch onlyReports := req.Upkeep == decision.ReportMissing; {
	case intact && (onlyReports || onlyJobsFailed(rest.Failed)):
		return nil
	case intact:
		return rest.Failed
	case onlyReports:
		return req.explainMissing(e.Reader().missingObjects(ctx, inst))
	}

	objects, err := e.Reader().LastApplied(ctx, inst)
	if err != nil {
		logf.FromContext(ctx).Error(err, "cannot correct drift on the running version")
	}
	if len(objects) > 0 {
		return e.applyAgain(ctx, inst, req, objects)
	}

	e.Memory.ForceFullPass(inst.UID())
	if missing := e.Reader().missingObjects(ctx, inst); missing != "" {
		return outcome.Refuse{
			Reason: v2alpha1.ReasonObjectsMissing,
			Message: missing + "; the operator cannot re-create objects " +
				"while a change waits: set spec.version and the values back to those that ran",
		}
	}

	return nil
}

func (e *Engine) applyAgain(
	ctx context.Context,
	inst Instance,
	req DriftRequest,
	objects []*unstructured.Unstructured,
) (remaining outcome.Outcome) {
	rendering := Rendering{CompletedJobs: inst.OldStatus.CompletedJobs}
	var left apply.ChangeSet
	for _, o := range objects {
		if !req.leavesOut(ctx, o) {
			rendering.Objects = append(rendering.Objects, o)
			continue
		}
		ref := object.RefOf(o)
		ref.Namespace = inst.Owner.Release.Namespace
		left = append(left, apply.Change{Ref: ref, Action: apply.Skipped, Reason: "its drift is not corrected for now"})
	}

	applied := e.applyUncontested(ctx, inst, rendering, repairDigest(inst))
	applied.Changes = append(applied.Changes, left...)
	applied.More = len(left) > 0
	e.logChanges(
		ctx,
		inst,
		inst.OldStatus.RanVersion(),
		applied.Changes,
		e.Memory.Drifted(inst.UID(), e.Memory.recall(inst.UID()).digest, applied.Changes),
	)
	if onlyJobsFailed(applied.Outcome) {
		logf.FromContext(ctx).
			Info("a Job of the running version cannot be created", "jobs", refs(applied.Changes.Failed()))
		applied.Outcome = outcome.Continue{}
		applied.More = true
	}
	if applied.Outcome.Stops() {
		// The API server's words can quote values of that earlier render, which this reconcile cannot mask.
		remaining = outcome.Refuse{
			Reason: v2alpha1.ReasonApplyFailed,
			Message: "drift on the running version cannot be corrected; not applied: " + named(
				applied.Changes.Failed(),
			),
		}
		applied.Outcome = remaining
	} else {
		remaining = req.explainMissing(e.Reader().missingOf(ctx, Workloads(left)))
	}

	e.remember(inst, applied, values.Redactor{})
	return remaining
}

func repairDigest(inst Instance) string { return "repair/" + inst.confirmedDigest() }

// KeepApplied stands in for Apply while the chart of an unchanged release is not available. It
// corrects drift from the stored copy and checks the workloads. It reports false if it could not
// apply that copy whole.
func (e *Engine) KeepApplied(ctx context.Context, inst Instance) (out Result, kept bool) {
	out.RemainingDrift = e.CorrectDrift(ctx, inst, DriftRequest{Upkeep: decision.Repair})
	known := e.Memory.recall(inst.UID())
	if known.digest != repairDigest(inst) || !known.settled || out.RemainingDrift != nil {
		return out, false
	}
	out.Applied.rollout, out.Ending = e.checkApplied(ctx, inst, known.workloads)
	return out, true
}

// missingObjects names the deleted objects that the release cannot serve without. It is empty if no
// such object is known.
func (r Reader) missingObjects(ctx context.Context, inst Instance) string {
	inventory, err := r.Inventory(ctx, inst)
	if err != nil {
		return ""
	}
	return r.missingOf(ctx, inventory)
}

func (r Reader) missingOf(ctx context.Context, objects []object.Ref) string {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	reader := cmp.Or[client.Reader](r.metadata, r.Live)
	needed := []string{
		"Deployment",
		"StatefulSet",
		"Service",
		"ConfigMap",
		"Ingress",
		"Gateway",
		"HTTPRoute",
		"TCPRoute",
		"IngressRouteTCP",
	}
	var missing []string
	for _, ref := range objects {
		live := &metav1.PartialObjectMetadata{}
		live.SetGroupVersionKind(ref.GVK)
		if slices.Contains(needed, ref.GVK.Kind) && apierrors.IsNotFound(reader.Get(ctx, client.ObjectKey{
			Namespace: ref.Namespace,
			Name:      ref.Name,
		}, live)) {
			missing = append(missing, ref.GVK.Kind+" "+ref.Name+" does not exist")
		}
	}

	return condition.Join(missing)
}
