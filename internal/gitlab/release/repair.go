package release

import (
	"cmp"
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Repair is for a pass that applies nothing because a change waits or is refused. It puts back what was applied last and prunes
// nothing. What it cannot put back, the condition Available reports.
func (e *Engine) Repair(ctx context.Context, p *Pass) {
	uid := p.Object.GetUID()
	last, _ := e.Memory.Last(uid)
	if rest, intact := e.Memory.Unchanged(ctx, e.Metadata, uid, last, p.Now); intact {
		p.unrepaired = rest.Failed
		return
	}
	objects, err := e.LastApplied(ctx, p)
	if err != nil {
		logf.FromContext(ctx).Error(err, "the running version is not repaired")
	}
	if len(objects) == 0 {
		if missing := e.missingObjects(ctx, p); missing != "" {
			p.unrepaired = outcome.Refuse{Reason: v2alpha1.ReasonObjectsMissing, Message: "the running version cannot be repaired while a change waits; " +
				"write the version and the values that ran: " + missing}
		}
		return
	}
	p.digest = "repair/" + *p.LastApplied
	var rendering Rendering
	rendering.Objects = objects
	rendering, changes := skipContested(rendering, p.Owner, e.Memory.Contested(uid, p.digest, p.Now))
	applied, o := e.ApplyObjects(ctx, p.Owner, rendering)
	changes = append(changes, applied...)
	if o.Stops() {
		// The API server's words can quote values of that earlier render, which this pass cannot mask.
		o = outcome.Refuse{Reason: v2alpha1.ReasonApplyFailed, Message: "the running version cannot be repaired; not applied: " + named(changes.Failed())}
		p.unrepaired = o
	}
	e.logChanges(ctx, p, changes, e.Memory.Drifted(uid, last, changes))
	e.remember(p, Applied{Changes: changes, Outcome: o})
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
	message := "nothing is repaired until the cause that the condition Ready names is removed: " + missing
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
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	reader := cmp.Or[client.Reader](e.Metadata, e.Client)
	needed := []string{"Deployment", "StatefulSet", "Service", "ConfigMap", "Ingress", "Gateway", "HTTPRoute", "TCPRoute"}
	var missing []string
	for _, ref := range inventory {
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
