package lifecycle

import (
	"cmp"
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

// claim decides whether the resource may manage the object that was found, and records that before
// anything is written to Harbor.
func (r *Reconciler[P, R]) claim(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if r.Kind.Incompatible != nil {
		if why := r.Kind.Incompatible(p.live, p.want); why != "" {
			return outcome.Refuse{Reason: v1alpha1.ReasonConflict, Message: why}
		}
	}

	p.acquired = !owns(p.object)
	if p.acquired {
		if err := r.recoverOwn(ctx, p); err != nil {
			return connection.Outcome(err)
		}
	}
	if !owns(p.object) || r.Kind.Shared {
		if o := r.takeOver(ctx, p); o.Stops() {
			return o
		}
	}

	r.identify(p)
	return r.record(ctx, p)
}

// recoverOwn recognizes an object of the resource that its status does not name.
func (r *Reconciler[P, R]) recoverOwn(ctx context.Context, p *pass[P, R]) error {
	switch created, err := r.createdByRequest(ctx, p); {
	case err != nil:
		return err
	case created:
		p.own().Origin = v1alpha1.OriginCreated
		p.object.SetRemoteID(p.id)
	default:
		p.forget()
		r.resume(p)
	}
	return nil
}

// takeOver applies the creation policy to what the resource did not create.
func (r *Reconciler[P, R]) takeOver(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	foreign := "this object"
	if defaults, ok := p.adapter.(Defaulted[R]); ok {
		var err error
		if foreign, err = defaults.Foreign(ctx, p.live, p.want, p.own().Fields); err != nil {
			return connection.Outcome(err)
		}
	}
	if o := r.mayAdopt(ctx, p, foreign); o.Stops() || owns(p.object) {
		return o
	}
	if o := refuseMisread(p.object); o.Stops() && len(p.adapter.Diff(p.live, r.preserved(p, p.named))) > 0 {
		return o
	}

	policy := p.object.GetPolicy()
	if foreign == "" && policy.Creation != v1alpha1.CreationAdopt {
		p.own().Origin = v1alpha1.OriginCreated
		return outcome.Continue{}
	}

	p.own().Origin = v1alpha1.OriginAdopted
	message := "deleting this resource leaves it in Harbor"
	if !r.Kind.Keeps && policy.Deletion == v1alpha1.DeletionDelete {
		message = "deleting this resource will delete it in Harbor, unless deletionPolicy is set to Orphan"
	}
	if hash := r.hash(p, p.want); hash != "" && r.hasSecrets(p) {
		p.object.GetHarborStatus().AppliedSecretsHash = hash
		message += "; " + r.Kind.SecretField + " is not applied until its value changes"
	}

	p.tell(v1alpha1.EventAdopted, "adopted the object with id %s; %s", p.id, message)
	return outcome.Continue{}
}

func (r *Reconciler[P, R]) mayAdopt(ctx context.Context, p *pass[P, R], foreign string) outcome.Outcome {
	var refusal outcome.Refuse
	switch {
	case foreign == "",
		p.object.GetPolicy().Deletion == "": // A kind without a deletion policy never changes its object.
		return outcome.Continue{}
	case r.creation(p) == v1alpha1.CreationCreate:
		refusal = outcome.Refuse{
			Reason: v1alpha1.ReasonConflict,
			Message: "Harbor already has " + foreign +
				"; to manage it, set creationPolicy to Adopt or CreateOrAdopt",
		}
	case !p.harbor.Administrative && r.project(p.object) == "":
		refusal = outcome.Refuse{
			Reason: v1alpha1.ReasonConnectionRefused,
			Message: fmt.Sprintf(
				"Harbor already has this object, and %s %s does not allow namespace %s to adopt; an administrator adds it to spec.administrativeNamespaces",
				p.harbor.Identity.Kind,
				p.harbor.Identity.Name,
				p.object.GetNamespace(),
			),
		}
	default:
		return outcome.Continue{}
	}

	// A restore may bring the ownership Secret after the resource.
	key := r.store(p.object, p.harbor).Key()
	wake.On(ctx, wake.Key{Kind: wake.Secret, Namespace: key.Namespace, Name: key.Name})
	return refusal
}

func (r *Reconciler[P, R]) creation(p *pass[P, R]) v1alpha1.CreationPolicy {
	policy := r.CreationPolicy
	if _, ok := p.adapter.(Defaulted[R]); ok && policy == v1alpha1.CreationAdopt {
		policy = v1alpha1.CreationCreateOrAdopt // The operator's default does not keep settings from being made.
	}
	return cmp.Or(p.object.GetPolicy().Creation, policy)
}

func (r *Reconciler[P, R]) store(o P, harbor connection.Connection) ownership.Store {
	return ownership.Store{
		Client:    r.Client,
		Home:      harbor.Home,
		Harbor:    connection.Normal(harbor.BaseURL),
		Kind:      r.Kind.Name,
		Namespace: o.GetNamespace(),
	}
}

func (p *pass[P, R]) ownershipRecord() ownership.Record {
	return ownership.Record{
		Ownership:   *p.own(),
		ID:          p.object.GetRemoteID(),
		SecretsHash: p.object.GetHarborStatus().AppliedSecretsHash,
	}
}

// saveOwnership copies the ownership from the status into its Secret. A failure, such as a full
// quota, does not stop the resource.
func (r *Reconciler[P, R]) saveOwnership(ctx context.Context, p *pass[P, R]) {
	err := r.store(p.object, p.harbor).Save(ctx, p.object.GetName(), p.ownershipRecord())
	if err != nil {
		p.again = 5 * time.Minute
		r.emit(p.object, corev1.EventTypeWarning, v1alpha1.EventOwnershipNotSaved, err.Error())
	}
}
