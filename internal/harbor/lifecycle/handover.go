package lifecycle

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Renaming a resource in Git deletes one resource and creates another. Deleting the Harbor object in between would
// revoke tokens, for example. So a deleted resource hands its object to its successor: a resource in the same
// namespace that names the same object.

// minSuccessorWait is the shortest pause before a deleted resource looks for a successor again.
const minSuccessorWait = 100 * time.Millisecond

// Departure describes a deleted resource whose finalizer is about to be removed.
// A kind uses it to pass on the Kubernetes objects that it wrote, such as the Secrets of a Robot.
type Departure[P Managed] struct {
	// Object is the deleted resource.
	Object P
	// Successor is the name of the resource that takes over the Harbor object. It is empty if the object was deleted.
	Successor string
	// Client reads from and writes to the API server.
	Client client.Client
	// Cached reads Harbor resources from the cache.
	Cached client.Reader
}

// awaitSuccessor sets p.successor for a deleted resource. If there is no successor yet, it waits until the grace
// period ends, because Argo CD prunes the old resource before it creates the new one.
func (r *Reconciler[P, R]) awaitSuccessor(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if err := r.inheritOwnership(ctx, p); err != nil {
		return outcome.Fail{Reason: v1alpha1.ReasonDeletionBlocked, Err: err}
	}

	successor, err := r.findSuccessor(ctx, p.object)
	if err != nil {
		return outcome.Fail{Reason: v1alpha1.ReasonDeletionBlocked, Err: err}
	}
	p.successor = successor

	graceEnd := p.object.GetDeletionTimestamp().Add(r.RenameGrace)
	remaining := min(graceEnd.Sub(r.Now()), r.RenameGrace)
	_, canHandOver := r.handOverConnection(ctx, p.object)
	if !canHandOver || successor != "" || remaining <= 0 {
		return outcome.Continue{}
	}

	// No successor can be created in a namespace that is being deleted.
	if r.namespaceDeletion(ctx, p.object) != nil {
		return outcome.Continue{}
	}

	return outcome.Wait{
		Reason: v1alpha1.ReasonAwaitingSuccessor,
		After:  max(remaining, minSuccessorWait),
		Message: fmt.Sprintf("deleted; waiting %s for a %s that names the same object in Harbor",
			r.RenameGrace, r.Kind.Name),
	}
}

// handOver saves the ownership record under the successor's name, and calls the kind's Depart hook.
// The successor then finds the object through that record, as it would after a restore of the cluster.
func (r *Reconciler[P, R]) handOver(ctx context.Context, p *pass[P, R]) error {
	if p.successor != "" {
		harbor, _ := r.handOverConnection(ctx, p.object) // findSuccessor has checked the connection.
		if err := r.store(p.object, harbor).Save(ctx, p.successor, p.ownershipRecord()); err != nil {
			return fmt.Errorf("hand the object to %s %s: %w", r.Kind.Name, p.successor, err)
		}
	}

	handedOverOrDeleted := p.successor != "" || p.deleted
	if r.Kind.Depart == nil || !handedOverOrDeleted {
		return nil
	}

	return r.Kind.Depart(ctx, Departure[P]{
		Object:    p.object,
		Successor: p.successor,
		Client:    r.Client,
		Cached:    r.Cached,
	})
}

// reportHandOver sends an event for a finished handover, and enqueues the successor.
func (r *Reconciler[P, R]) reportHandOver(p *pass[P, R]) {
	message := fmt.Sprintf("handed the object with id %s to %s %s", p.object.GetRemoteID(), r.Kind.Name, p.successor)
	r.emit(p.object, corev1.EventTypeNormal, v1alpha1.EventHandedOver, message)
	r.Wake.Enqueue(wake.Key{Kind: r.Kind.Name, Namespace: p.object.GetNamespace(), Name: p.successor})
}

// handsOverTo reports whether old is deleted and has yet to hand its object to the resource being reconciled.
func (r *Reconciler[P, R]) handsOverTo(ctx context.Context, old P, p *pass[P, R]) bool {
	isFinalizing := old.GetDeletionTimestamp() != nil && slices.Contains(old.GetFinalizers(), v1alpha1.Finalizer)
	return isFinalizing && r.succeeds(ctx, old, p.object)
}

// findSuccessor returns the name of the oldest resource that can take over from old, or "" if there is none.
func (r *Reconciler[P, R]) findSuccessor(ctx context.Context, old P) (string, error) {
	if _, canHandOver := r.handOverConnection(ctx, old); !canHandOver {
		return "", nil
	}

	candidates, err := r.listCached(ctx, old.GetNamespace(), WithAnyKey{withoutObjectKey})
	if err != nil {
		return "", err
	}

	successors := slices.DeleteFunc(candidates, func(next P) bool { return !r.succeeds(ctx, old, next) })
	if len(successors) == 0 {
		return "", nil
	}

	oldest := successors[0]
	for _, successor := range successors[1:] {
		if before(successor, oldest) {
			oldest = successor
		}
	}

	return oldest.GetName(), nil
}

// handOverConnection returns the connection in the status of a resource.
// A handover is possible only if that connection still exists and the resource owns an object.
func (r *Reconciler[P, R]) handOverConnection(ctx context.Context, old P) (connection.Connection, bool) {
	harbor, exists := r.Connections.Bound(ctx, old.GetHarborStatus().ResolvedHarborConnection)
	hasOwnershipStore := exists && harbor.Home != ""
	return harbor, hasOwnershipStore && r.Kind.Identity != nil && owns(old)
}

// succeeds reports whether next is the resource old under another name. A handover grants no rights by itself:
// next still has to pass every check of its own connection and references.
func (r *Reconciler[P, R]) succeeds(ctx context.Context, old, next P) bool {
	isSibling := next.GetNamespace() == old.GetNamespace() && next.GetUID() != old.GetUID()
	needsObject := next.GetDeletionTimestamp() == nil && !owns(next)
	if !isSibling || !needsObject || !r.wantsSameObject(ctx, old, next) {
		return false
	}

	oldHarbor, canHandOver := r.handOverConnection(ctx, old)
	nextHarbor, allowed := r.Connections.Describe(ctx, next.GetNamespace(), next.GetPolicy().Harbor.HarborConnectionRef)
	if !canHandOver || !allowed {
		return false
	}

	// The same ownership Secret implies the same namespace, Harbor and location of the password.
	if r.store(next, nextHarbor).Key() != r.store(old, oldHarbor).Key() {
		return false
	}

	lacksAdminRights := !nextHarbor.Administrative && rules.RefuseToTenant(next, nextHarbor.Identity.Name) != ""
	return !lacksAdminRights && !r.endangersOrphan(old, next, nextHarbor)
}

// wantsSameObject reports whether next names the Harbor object of old, and can use it without replacing it.
func (r *Reconciler[P, R]) wantsSameObject(ctx context.Context, old, next P) bool {
	if !r.hasSameName(ctx, old, next) {
		return false
	}
	if r.Kind.Replaces != nil && r.Kind.Replaces(old, next) {
		return false
	}
	return r.hasSameProject(ctx, old, next)
}

// hasSameName reports whether two resources mean the same name in Harbor, directly or through a reference.
func (r *Reconciler[P, R]) hasSameName(ctx context.Context, old, next P) bool {
	if r.Kind.Identity(old) == r.Kind.Identity(next) {
		return true
	}
	return r.Kind.Names != nil && r.Kind.Names(ctx, r.Cached, next, ownershipOf(old).Fingerprint)
}

// hasSameProject compares projects by their names in Harbor, because the Project may have been renamed too.
func (r *Reconciler[P, R]) hasSameProject(ctx context.Context, old, next P) bool {
	if r.project(old) == "" || r.project(next) == "" {
		return r.project(old) == r.project(next)
	}

	recordedName := ownershipOf(old).Project
	key := projectKey(next)
	project := &v1alpha1.Project{}
	if err := r.Cached.Get(ctx, key, project); err != nil {
		// The Project may not exist yet, so only the reference can be compared.
		return key == projectKey(old) || key.Name == recordedName
	}

	return project.HarborName() == cmp.Or(recordedName, r.project(old))
}

// endangersOrphan reports whether a handover would let next delete an object that old wants to leave in Harbor.
// That is acceptable only if next could have adopted the object anyway.
func (r *Reconciler[P, R]) endangersOrphan(old, next P, nextHarbor connection.Connection) bool {
	oldOrphans := old.GetPolicy().Deletion == v1alpha1.DeletionOrphan
	nextDeletes := !r.Kind.Keeps && !r.wouldLeave(next, recordOf(old))
	if !oldOrphans || !nextDeletes {
		return false
	}

	policyForbidsAdoption := cmp.Or(next.GetPolicy().Creation, r.CreationPolicy) == v1alpha1.CreationCreate
	connectionForbidsAdoption := !nextHarbor.Administrative && r.project(next) == ""
	return policyForbidsAdoption || connectionForbidsAdoption
}

// projectKey returns the namespace and name of the Project that a resource refers to.
func projectKey(resource Managed) client.ObjectKey {
	// The conversion cannot fail, because the resource was decoded from JSON.
	content, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(resource)
	ref := rules.ProjectOf(content)
	return client.ObjectKey{Namespace: cmp.Or(ref.Namespace, resource.GetNamespace()), Name: ref.Name}
}

// connectionRenamed reports whether the connection in the status is being deleted, and the connection in the spec
// replaces it with the same kind, Harbor and location of the password.
func (r *Reconciler[P, R]) connectionRenamed(ctx context.Context, p *pass[P, R]) bool {
	old, exists := r.Connections.Bound(ctx, p.object.GetHarborStatus().ResolvedHarborConnection)
	if !exists || !old.Deleting || old.Identity.Kind != p.harbor.Identity.Kind {
		return false
	}
	return r.store(p.object, old).Key() == r.store(p.object, p.harbor).Key()
}
