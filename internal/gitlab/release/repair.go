package release

import (
	"cmp"
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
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
)

// Repair is for a reconcile that applies nothing because a change waits or is refused. It puts back what was applied last and prunes
// nothing.
func (e *Engine) Repair(ctx context.Context, p *Pass) {
	e.repair(ctx, p, func(*unstructured.Unstructured) bool { return false })
}

// KeepApplied stands in for Apply while the chart of an unchanged release cannot be had. It corrects drift from the stored copy and checks
// the workloads. It reports false if it could not apply that copy whole.
func (e *Engine) KeepApplied(ctx context.Context, p *Pass) (outcome.Outcome, bool) {
	e.Repair(ctx, p)
	workloads, whole := e.Memory.settledAt(p.Object.GetUID(), repairDigest(p))
	if !whole || p.unrepaired != nil {
		return nil, false
	}
	return e.checkWorkloads(ctx, p, workloads), true
}

func repairDigest(p *Pass) string { return "repair/" + *p.LastApplied }

// settledAt returns the workloads of the last full pass, if it had these inputs and left nothing to do.
func (m *Memory) settledAt(owner types.UID, digest string) ([]object.Ref, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if known := m.owners[owner]; known != nil && known.digest == digest && known.settled {
		return known.workloads, true
	}
	return nil, false
}

// RepairUpdatable is Repair while a change waits for its hooks. It leaves out the objects that the change could not update. Before
// the change is rendered, it leaves out the StatefulSets, which a person deletes to enlarge their volumes.
func (e *Engine) RepairUpdatable(ctx context.Context, p *Pass) {
	next := "the operator creates the changed object when the hooks are done"
	if p.pending == nil {
		next = "the operator creates it when the chart is rendered"
	}
	inTheWay := func(old *unstructured.Unstructured) bool {
		if p.pending == nil {
			return old.GetKind() == "StatefulSet"
		}
		at := slices.IndexFunc(p.pending, func(o *unstructured.Unstructured) bool { return object.RefOf(o) == object.RefOf(old) })
		return at >= 0 && len(hazard.Refusals(ctx, old, p.pending[at], false)) > 0
	}
	if missing := e.repair(ctx, p, inTheWay); missing != "" {
		p.unrepaired = notReady(missing + "; " + next)
	}
}

// RepairWithoutPods is Repair while keys are lost. It changes no object that has pods.
func (e *Engine) RepairWithoutPods(ctx context.Context, p *Pass) {
	hasPods := func(o *unstructured.Unstructured) bool {
		_, found := references.PodOf(o)
		return found
	}
	if missing := e.repair(ctx, p, hasPods); missing != "" {
		p.unrepaired = outcome.Wait{
			Reason: v2alpha1.ReasonObjectsMissing, Message: missing + "; the operator creates no pods until the keys are back", After: reconciler.Interval,
		}
	}
}

// repair names the objects that it has left out and that do not exist. What it fails to put back, the condition Available reports.
func (e *Engine) repair(ctx context.Context, p *Pass, leaveOut func(*unstructured.Unstructured) bool) (missing string) {
	uid := p.Object.GetUID()
	last, _ := e.Memory.Last(uid)
	if rest, intact := e.Memory.Unchanged(ctx, e.Metadata, uid, last, p.Now); intact {
		if !onlyJobsFailed(rest.Failed) {
			p.unrepaired = rest.Failed
		}
		return ""
	}
	objects, err := e.LastApplied(ctx, p)
	if err != nil {
		logf.FromContext(ctx).Error(err, "cannot correct drift on the running version")
	}
	if len(objects) == 0 {
		e.Memory.ForceFullPass(uid)
		if missing := e.missingObjects(ctx, p); missing != "" {
			p.unrepaired = outcome.Refuse{Reason: v2alpha1.ReasonObjectsMissing, Message: missing + "; the operator cannot re-create objects " +
				"while a change waits: set spec.version and the values back to those that ran"}
		}
		return ""
	}
	p.digest = repairDigest(p)
	rendering := Rendering{CompletedJobs: p.NewStatus.CompletedJobs}
	var left apply.ChangeSet
	for _, o := range objects {
		if !leaveOut(o) && !decision.TouchesClaim(o, p.ClaimsAtRisk) {
			rendering.Objects = append(rendering.Objects, o)
			continue
		}
		ref := object.RefOf(o)
		ref.Namespace = p.Owner.Release.Namespace
		left = append(left, apply.Change{Ref: ref, Action: apply.Skipped, Reason: "its drift is not corrected for now"})
	}
	rendering, changes := skipContested(rendering, p.Owner, e.Memory.Contested(uid, p.digest, p.Now))
	applied, o := e.ApplyObjects(ctx, p.Owner, rendering)
	changes = slices.Concat(changes, applied, left)
	e.logChanges(ctx, p, changes, e.Memory.Drifted(uid, last, changes))
	more := len(left) > 0
	if onlyJobsFailed(o) {
		logf.FromContext(ctx).Info("a Job of the running version cannot be created", "jobs", refs(changes.Failed()))
		o = outcome.Continue{}
		more = true
	}
	if o.Stops() {
		// The API server's words can quote values of that earlier render, which this reconcile cannot mask.
		o = outcome.Refuse{Reason: v2alpha1.ReasonApplyFailed, Message: "drift on the running version cannot be corrected; not applied: " + named(changes.Failed())}
		p.unrepaired = o
	} else {
		missing = e.missingOf(ctx, Workloads(left))
	}
	e.remember(p, Applied{Changes: changes, Outcome: o, More: more})
	return missing
}

// ReportMissing is for a pass that may not repair because of the outcome that stopped it. The condition Available names what is gone.
func (e *Engine) ReportMissing(ctx context.Context, p *Pass, stopped outcome.Outcome) {
	uid := p.Object.GetUID()
	last, _ := e.Memory.Last(uid)
	if _, intact := e.Memory.Unchanged(ctx, e.Metadata, uid, last, p.Now); intact {
		return
	}
	missing := e.missingObjects(ctx, p)
	if missing == "" {
		return
	}
	message := "drift is not corrected until you fix the cause in the condition Ready: " + missing
	if wait, waits := stopped.(outcome.Wait); waits { // The phase stays that of the wait.
		p.unrepaired = outcome.Wait{Reason: v2alpha1.ReasonObjectsMissing, Message: message, After: wait.After}
	} else {
		p.unrepaired = outcome.Refuse{Reason: v2alpha1.ReasonObjectsMissing, Message: message}
	}
}

// missingObjects names the deleted objects that the release cannot serve without. It is empty if no such object is known.
func (e *Engine) missingObjects(ctx context.Context, p *Pass) string {
	inventory, err := e.Inventory(ctx, p)
	if err != nil {
		return ""
	}
	return e.missingOf(ctx, inventory)
}

func (e *Engine) missingOf(ctx context.Context, objects []object.Ref) string {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	reader := cmp.Or[client.Reader](e.Metadata, e.Client)
	needed := []string{"Deployment", "StatefulSet", "Service", "ConfigMap", "Ingress", "Gateway", "HTTPRoute", "TCPRoute"}
	var missing []string
	for _, ref := range objects {
		live := &metav1.PartialObjectMetadata{}
		live.SetGroupVersionKind(ref.GVK)
		if slices.Contains(needed, ref.GVK.Kind) && apierrors.IsNotFound(reader.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, live)) {
			missing = append(missing, ref.GVK.Kind+" "+ref.Name+" does not exist")
		}
	}
	return condition.Join(missing)
}

// Last returns the digest of the last full pass of a resource, and the workloads and Jobs that it applied.
func (m *Memory) Last(owner types.UID) (digest string, workloads []object.Ref) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if known := m.owners[owner]; known != nil {
		return known.digest, known.workloads
	}
	return "", nil
}
