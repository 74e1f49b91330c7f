package release

import (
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

// DriftRequest asks to correct drift on the running version, in a reconcile that could not apply the spec.
type DriftRequest struct {
	// Upkeep says which objects may be applied again.
	Upkeep decision.Upkeep
	// Stopped is the reason why the spec was not applied.
	Stopped outcome.Outcome
	// Pending holds the objects of a change that waits for its hooks. It is nil until the change is rendered.
	Pending []*unstructured.Unstructured
	// AtRisk reports whether an object uses a deleted or lost PVC. Such an object is left alone.
	AtRisk func(*unstructured.Unstructured) bool
	// AwaitsCopy is true if a Secret with keys is deleted, and the workloads have yet to switch to its copy.
	AwaitsCopy bool
}

// CorrectDrift restores changed and deleted objects from the stored copy of the last apply. It prunes
// nothing. If drift remains, it returns the outcome for the Available condition, and otherwise nil.
func (e *Engine) CorrectDrift(ctx context.Context, inst Instance, req DriftRequest) outcome.Outcome {
	reportOnly := req.Upkeep == decision.ReportMissing
	lastDigest := e.Memory.recall(inst.UID()).digest

	if rest, unchanged := e.Reader().checkUnchanged(ctx, inst, lastDigest); unchanged {
		if reportOnly || onlyJobsFailed(rest.Failed) {
			return nil
		}
		return rest.Failed
	}
	if reportOnly {
		return req.explainMissing(e.Reader().describeMissingInventory(ctx, inst))
	}

	stored, err := e.Reader().loadLastApplied(ctx, inst)
	if err != nil {
		logf.FromContext(ctx).Error(err, "cannot correct drift on the running version")
	}
	if len(stored.Objects) > 0 {
		return e.reapply(ctx, inst, req, stored)
	}

	// Without a stored copy, deleted objects can only be reported.
	e.Memory.ForceFullPass(inst.UID())
	missing := e.Reader().describeMissingInventory(ctx, inst)
	if missing == "" {
		return nil
	}

	return outcome.Refuse{
		Reason: v2alpha1.ReasonObjectsMissing,
		Message: missing + "; the operator cannot re-create objects " +
			"while a change waits: set spec.version and the values back to those that ran",
	}
}

// KeepApplied replaces Apply while the chart of an unchanged release is not available. It corrects drift
// from the stored copy and checks the workloads. It reports false if it could not apply the whole copy.
func (e *Engine) KeepApplied(ctx context.Context, inst Instance) (result Result, kept bool) {
	result.RemainingDrift = e.CorrectDrift(ctx, inst, DriftRequest{Upkeep: decision.Repair})

	lastApply := e.Memory.recall(inst.UID())
	copyApplied := lastApply.digest == driftCorrectionDigest(inst) && lastApply.settled
	if !copyApplied || result.RemainingDrift != nil {
		return result, false
	}

	result.Applied.rollout, result.Ending = e.finishApply(ctx, inst, lastApply.workloads)
	return result, true
}

// reapply applies the objects of the stored copy, as far as the request allows.
func (e *Engine) reapply(
	ctx context.Context, inst Instance, req DriftRequest, stored lastApplied,
) (remainingDrift outcome.Outcome) {
	generators := e.Reader().sortGenerators(ctx, inst, req, stored.Generators)
	skipped := generators.skipped

	rendering := Rendering{CompletedJobs: inst.OldStatus.CompletedJobs,
		Objects: generators.deleted}
	for _, obj := range stored.Objects {
		if req.mustSkip(ctx, obj) {
			skipped = append(skipped, skippedCorrection(obj, inst.Owner.Release.Namespace))
		} else {
			rendering.Objects = append(rendering.Objects, obj)
		}
	}

	mounts := e.checkMounts(ctx, inst, stored.Objects, skipped.Refs())
	applied := e.applyUncontested(ctx, inst, rendering, mounts, driftCorrectionDigest(inst))
	applied.Changes = slices.Concat(applied.Changes, generators.present, skipped)
	applied.More = len(skipped) > 0

	lastDigest := e.Memory.recall(inst.UID()).digest
	drifted := e.Memory.Drifted(inst.UID(), lastDigest, applied.Changes)
	e.logChanges(ctx, inst, inst.OldStatus.RanVersion(), applied.Changes, drifted)

	failures := applied.Changes.Failed()
	if onlyJobsFailed(applied.Outcome) {
		// Jobs serve no requests, so the release stays available. The next reconcile tries again.
		logf.FromContext(ctx).Info("a Job of the running version cannot be created", "jobs", refs(failures))
		applied.Outcome = outcome.Continue{}
		applied.More = true
	}

	if applied.Outcome.Stops() {
		// The API server's errors are left out. They can quote earlier values, which this reconcile cannot mask.
		remainingDrift = outcome.Refuse{
			Reason:  v2alpha1.ReasonApplyFailed,
			Message: "drift on the running version cannot be corrected; not applied: " + named(failures),
		}
		applied.Outcome = remainingDrift
	} else {
		missing := e.Reader().describeMissing(ctx, Workloads(skipped))
		remainingDrift = req.explainMissing(missing)
	}

	e.rememberApply(inst, applied, values.Redactor{})
	return remainingDrift
}

func skippedCorrection(obj *unstructured.Unstructured, namespace string) apply.Change {
	ref := object.RefOf(obj)
	ref.Namespace = namespace
	return apply.Change{Ref: ref, Action: apply.Skipped, Reason: "its drift is not corrected for now"}
}

// driftCorrectionDigest identifies an apply of the stored copy in Memory, in place of a target's digest.
func driftCorrectionDigest(inst Instance) string { return "repair/" + inst.confirmedDigest() }

// mustSkip reports whether an object of the stored copy must not be applied again.
func (req DriftRequest) mustSkip(ctx context.Context, stored *unstructured.Unstructured) bool {
	if req.AtRisk != nil && req.AtRisk(stored) {
		return true
	}

	// The running pods may hold the last copy of lost encryption keys.
	if req.Upkeep == decision.RepairWithoutPods {
		_, hasPods := references.PodOf(stored)
		return hasPods
	}

	return req.Upkeep == decision.RepairUpdatable && req.blocksPendingChange(ctx, stored)
}

// blocksPendingChange reports whether the pending change could not update an object. A user deletes
// such an object on purpose, for example a StatefulSet whose volumes are to be enlarged.
func (req DriftRequest) blocksPendingChange(ctx context.Context, stored *unstructured.Unstructured) bool {
	if req.Pending == nil {
		return stored.GetKind() == "StatefulSet" // Until the change is rendered, it may affect any of them.
	}

	const serverSide = false
	for _, pending := range req.Pending {
		if object.RefOf(pending) == object.RefOf(stored) {
			return len(hazard.UpdateRefusals(ctx, stored, pending, serverSide)) > 0
		}
	}

	return false
}

// explainMissing extends a message about missing objects with the reason why they are not re-created.
// It returns nil if there is nothing to report.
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
	if wait, isWait := req.Stopped.(outcome.Wait); isWait {
		// A refusal would set status.phase to Failed, although the reconcile is only waiting.
		return outcome.Wait{Reason: v2alpha1.ReasonObjectsMissing, Message: message, After: wait.After}
	}

	return outcome.Refuse{Reason: v2alpha1.ReasonObjectsMissing, Message: message}
}

// describeMissingInventory calls describeMissing for the inventory. It returns "" if that cannot be read.
func (r Reader) describeMissingInventory(ctx context.Context, inst Instance) string {
	objects, err := r.Inventory(ctx, inst)
	if err != nil {
		return ""
	}
	return r.describeMissing(ctx, objects)
}

// describeMissing names the objects that are needed to serve requests and do not exist, or returns "".
func (r Reader) describeMissing(ctx context.Context, objects []object.Ref) string {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()

	var messages []string
	for _, ref := range objects {
		if !isNeededToServe(ref.GVK.Kind) {
			continue
		}

		live := &metav1.PartialObjectMetadata{}
		live.SetGroupVersionKind(ref.GVK)
		err := r.metadataReader().Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, live)
		if apierrors.IsNotFound(err) {
			messages = append(messages, ref.GVK.Kind+" "+ref.Name+" does not exist")
		}
	}

	return condition.Join(messages)
}

func isNeededToServe(kind string) bool {
	switch kind {
	case "Deployment", "StatefulSet", "ConfigMap",
		"Service", "Ingress", "Gateway", "HTTPRoute", "TCPRoute", "IngressRouteTCP":
		return true
	}
	return false
}
