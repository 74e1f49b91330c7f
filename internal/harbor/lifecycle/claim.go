package lifecycle

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/ownership"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// ownershipRetryInterval is the pause after a failed write of the ownership Secret.
const ownershipRetryInterval = 5 * time.Minute

// claim decides whether the resource may manage the object that was found in Harbor. The object must be the
// resource's own, or the resource must be allowed to adopt it. The ownership is saved in the status before
// anything is written to Harbor.
func (r *Reconciler[P, R]) claim(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if r.Kind.Incompatible != nil {
		if conflict := r.Kind.Incompatible(p.live, p.want); conflict != "" {
			return outcome.Refuse{Reason: v1alpha1.ReasonConflict, Message: conflict}
		}
	}

	p.acquired = !owns(p.object)
	if p.acquired {
		if err := r.recoverOwnership(ctx, p); err != nil {
			return connection.Outcome(err)
		}
	}

	// A shared object, such as Harbor's configuration, is adopted field by field, so it is checked every time.
	if !owns(p.object) || r.Kind.Shared {
		if result := r.adopt(ctx, p); result.Stops() {
			return result
		}
	}

	r.setIdentity(p)
	return r.record(ctx, p)
}

// recoverOwnership recognizes an object that belongs to the resource but is missing from its status.
// That happens when the response to a create request is lost, or after a restore from a backup.
func (r *Reconciler[P, R]) recoverOwnership(ctx context.Context, p *pass[P, R]) error {
	created, err := r.createdByRequest(ctx, p)
	if err != nil {
		return err
	}
	if created {
		p.own().Origin = v1alpha1.OriginCreated
		r.setEffect(p, v1alpha1.EffectChanged)
		p.object.SetRemoteID(p.id)
		return nil
	}

	p.forget()
	r.resumePrevious(p)
	return nil
}

// adopt takes over an object that the resource did not create, if the creation policy allows that.
func (r *Reconciler[P, R]) adopt(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	foreignState, err := p.describeForeignState(ctx)
	if err != nil {
		return connection.Outcome(err)
	}

	if result := r.checkAdoption(p, foreignState); result.Stops() {
		// A cluster restore may bring back the ownership Secret after the resource, so watch that Secret.
		key := r.store(p.object, p.harbor).Key()
		wake.On(ctx, wake.Key{Kind: wake.Secret, Namespace: key.Namespace, Name: key.Name})
		return result
	}
	if owns(p.object) {
		return outcome.Continue{}
	}

	// A spec with an invalid rule may adopt an object only if that changes nothing in Harbor.
	if result := refuseMisread(p.object); result.Stops() {
		changed := p.adapter.Diff(p.live, p.preserveUnnamed(p.named))
		if len(changed) > 0 {
			return result
		}
	}

	// Replacing Harbor's defaults counts as a creation, unless the spec asks for adoption.
	if foreignState == "" && p.object.GetPolicy().Creation != v1alpha1.CreationAdopt {
		p.own().Origin = v1alpha1.OriginCreated
		return outcome.Continue{}
	}

	r.markAdopted(p)
	return outcome.Continue{}
}

// describeForeignState describes the state in Harbor that the resource would take over from another client,
// such as "a retention policy for this project". It returns "" if only defaults or managed fields are affected.
func (p *pass[P, R]) describeForeignState(ctx context.Context) (string, error) {
	if defaulted, ok := p.adapter.(Defaulted[R]); ok {
		return defaulted.Foreign(ctx, p.live, p.want, p.own().Fields)
	}
	return "this object", nil
}

// checkAdoption refuses an adoption that the creation policy or the connection does not allow.
func (r *Reconciler[P, R]) checkAdoption(p *pass[P, R], foreignState string) outcome.Outcome {
	if foreignState == "" || r.Kind.ReadOnly {
		return outcome.Continue{}
	}

	if r.creationPolicy(p) == v1alpha1.CreationCreate {
		message := "Harbor already has " + foreignState + "; to manage it, set creationPolicy to Adopt or CreateOrAdopt"
		return outcome.Refuse{Reason: v1alpha1.ReasonConflict, Message: message}
	}

	// A namespace without administrative rights may adopt only objects inside a project.
	if !p.harbor.Administrative && r.project(p.object) == "" {
		message := fmt.Sprintf("Harbor already has this object, and %s %s does not allow namespace %s to adopt; "+
			"adopt it in a namespace of spec.administrativeNamespaces, which may manage all of Harbor",
			p.harbor.Identity.Kind, p.harbor.Identity.Name, p.object.GetNamespace())
		return outcome.Refuse{Reason: v1alpha1.ReasonConnectionRefused, Message: message}
	}

	return outcome.Continue{}
}

// markAdopted notes the adoption in the status, and queues an event that explains the consequences.
func (r *Reconciler[P, R]) markAdopted(p *pass[P, R]) {
	p.own().Origin = v1alpha1.OriginAdopted
	r.setEffect(p, v1alpha1.EffectUnchanged)
	p.adopted = true

	message := r.describeDeletionOfAdopted(p)

	// Treat the spec's secrets as applied, so that adoption does not overwrite the secrets in Harbor.
	secretsHash := r.hash(p, p.want)
	if secretsHash != "" && r.hasSecrets(p) {
		p.object.GetHarborStatus().AppliedSecretsHash = secretsHash
		message += "; " + r.Kind.SecretField + " is not applied until its value changes"
	}

	p.tell(v1alpha1.EventAdopted, "adopted the object with id %s; %s", p.id, message)
}

// creationPolicy returns the creation policy of the resource, or the operator's default if the spec has none.
func (r *Reconciler[P, R]) creationPolicy(p *pass[P, R]) v1alpha1.CreationPolicy {
	if policy := p.object.GetPolicy().Creation; policy != "" {
		return policy
	}

	// An operator-wide Adopt must not keep a resource from replacing Harbor's defaults.
	_, hasDefaults := p.adapter.(Defaulted[R])
	if hasDefaults && r.CreationPolicy == v1alpha1.CreationAdopt {
		return v1alpha1.CreationCreateOrAdopt
	}

	return r.CreationPolicy
}

// saveOwnership copies the ownership from the status into a Secret, where it survives the loss of the status.
// A failure, such as a full quota, is reported and retried, but does not fail the reconcile.
func (r *Reconciler[P, R]) saveOwnership(ctx context.Context, p *pass[P, R]) {
	err := r.store(p.object, p.harbor).Save(ctx, p.object.GetName(), p.ownershipRecord())
	if err != nil {
		p.again = ownershipRetryInterval
		r.emit(p.object, corev1.EventTypeWarning, v1alpha1.EventOwnershipNotSaved, err.Error())
	}
}

// store gives access to the ownership Secret for the resource's kind and namespace on one Harbor.
func (r *Reconciler[P, R]) store(resource P, harbor connection.Connection) ownership.Store {
	return ownership.Store{
		Client:          r.Client,
		SecretNamespace: harbor.Home,
		Harbor:          connection.Normal(harbor.BaseURL),
		Kind:            r.Kind.Name,
		Namespace:       resource.GetNamespace(),
	}
}

// ownershipRecord returns the part of the status that is kept in the ownership Secret.
func (p *pass[P, R]) ownershipRecord() ownership.Record {
	return ownership.Record{
		Ownership:   *p.own(),
		ID:          p.object.GetRemoteID(),
		SecretsHash: p.object.GetHarborStatus().AppliedSecretsHash,
	}
}
