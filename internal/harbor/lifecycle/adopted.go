package lifecycle

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Without spec.deletionPolicy, a deleted resource takes with it only an object that it has created.

// DeletesObject reports whether the deletion policy of a resource, written or not, deletes its object.
func DeletesObject(resource Managed) bool {
	return deletes(resource.GetPolicy(), ownershipOf(resource).Origin)
}

func deletes(policy v1alpha1.Policy, origin v1alpha1.Origin) bool {
	if policy.Deletion == "" {
		return origin != v1alpha1.OriginAdopted
	}
	return policy.Deletion == v1alpha1.DeletionDelete
}

// wouldLeave reports whether the deletion policy of a resource leaves a recorded object as it is.
func (r *Reconciler[P, R]) wouldLeave(resource P, record v1alpha1.PreviousObject) bool {
	policy := resource.GetPolicy()

	switch {
	case policy.Deletion != "" || record.Origin != v1alpha1.OriginAdopted:
		return !deletes(policy, record.Origin)
	case r.Kind.Automation != nil:
		return !r.Kind.Automation.isChanged(resource, record)
	default:
		return r.Kind.EndsWithResource == nil || !r.Kind.EndsWithResource(resource)
	}
}

// departing returns the record of the object that the resource deletes or leaves.
func (p *pass[P, R]) departing() v1alpha1.PreviousObject {
	if p.found != nil {
		return *p.found
	}
	return p.current()
}

// leaves reports whether the deletion policy leaves the object as it is, or the object has nothing left to stop.
func (r *Reconciler[P, R]) leaves(p *pass[P, R]) bool {
	if r.wouldLeave(p.object, p.departing()) {
		return true
	}

	isFoundPolicy := r.Kind.Automation != nil && p.found != nil
	return isFoundPolicy && r.disables(p) && !r.Kind.Automation.NeedsStop(p.live)
}

// leavesAdopted reports whether a deleted resource leaves its object only because it adopted that object.
func (r *Reconciler[P, R]) leavesAdopted(p *pass[P, R]) bool {
	return p.object.GetPolicy().Deletion == "" && !r.Kind.Keeps && r.leaves(p)
}

// disables reports whether an object that must not stay as it is gets disabled instead of deleted.
func (r *Reconciler[P, R]) disables(p *pass[P, R]) bool {
	return r.Kind.Disable != nil && !deletes(p.object.GetPolicy(), p.departing().Origin)
}

// disableObject takes an adopted object out of effect.
func (r *Reconciler[P, R]) disableObject(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	err := r.Kind.Disable(ctx, r.scope(p), p.id, p.want)
	isMissing := harborclient.Is(err, harborclient.NotFound)
	isRefused := harborclient.Is(err, harborclient.Invalid) || harborclient.Is(err, harborclient.Forbidden)

	switch {
	case err == nil:
		r.reportAdoptedLeft(ctx, p, "stays in Harbor, but "+r.Kind.DisabledState)
		return outcome.Continue{}
	case (isRefused || isMissing) && r.Kind.DeletesIfRefused:
		return r.deleteInsteadOfDisabling(ctx, p, err)
	case isMissing:
		return outcome.Continue{}
	default:
		return connection.Outcome(err)
	}
}

// deleteInsteadOfDisabling deletes an adopted object, and says why in an event that outlives the namespace.
// For example, a connection's robot account may delete other robots, but not update them.
func (r *Reconciler[P, R]) deleteInsteadOfDisabling(ctx context.Context, p *pass[P, R], refusal error) outcome.Outcome {
	result := r.deleteObject(ctx, p)
	if !result.Stops() {
		message := fmt.Sprintf("deleted the adopted object with id %s of %s %s, because it could not be disabled: %s",
			p.id, r.Kind.Name, client.ObjectKeyFromObject(p.object), refusal)
		r.emit(r.inOperatorNamespace(p.object), corev1.EventTypeWarning, v1alpha1.EventDeleted, message)
	}
	return result
}

// reportAdoptedLeft sends the event that an adopted object stays. state says how it stays.
func (r *Reconciler[P, R]) reportAdoptedLeft(ctx context.Context, p *pass[P, R], state string) {
	message := fmt.Sprintf("%s %s is deleted without deletionPolicy Delete, so its adopted object with id %s %s",
		r.Kind.Name, client.ObjectKeyFromObject(p.object), cmp.Or(p.id, p.object.GetRemoteID()), state)

	if r.namespaceDeletion(ctx, p.object) != nil {
		// A terminating namespace accepts no events.
		r.emit(r.inOperatorNamespace(p.object), corev1.EventTypeNormal, v1alpha1.EventLeftInHarbor, message)
		return
	}
	r.emit(p.object, corev1.EventTypeNormal, v1alpha1.EventLeftInHarbor, message)
}

// describeDeletionOfAdopted says what deleting the resource will do to the object that it has just adopted.
func (r *Reconciler[P, R]) describeDeletionOfAdopted(p *pass[P, R]) string {
	switch {
	case r.Kind.Automation != nil && p.object.GetPolicy().Deletion == "":
		return "deleting this resource leaves it in Harbor, but stops what a resource has made it delete or send"
	case r.keeps(p):
		return "deleting this resource leaves it in Harbor"
	case r.disables(p):
		return "deleting this resource leaves it in Harbor, but " + r.Kind.DisabledState
	default:
		return "deleting this resource will delete it in Harbor, unless deletionPolicy is set to Orphan"
	}
}
