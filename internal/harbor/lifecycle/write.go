package lifecycle

import (
	"cmp"
	"context"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

func (r *Reconciler[P, R]) mayCreate(p *pass[P, R]) outcome.Outcome {
	if r.creation(p) == v1alpha1.CreationAdopt {
		return outcome.Wait{
			Reason:  v1alpha1.ReasonNotFound,
			Message: "Harbor has no such object to adopt (creationPolicy Adopt)",
			After:   reconciler.Interval,
		}
	}
	return refuseMisread(p.object)
}

// create makes the object. The attempt is recorded first, so that the next reconcile recognizes the
// object if the answer is lost.
func (r *Reconciler[P, R]) create(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if o := r.mayCreate(p); o.Stops() {
		return o
	}
	if o := r.beforeWrite(ctx, p); o.Stops() {
		return o
	}

	status := p.object.GetHarborStatus()
	status.CreationStarted = true
	status.Ownership = &v1alpha1.Ownership{
		Project:            p.refs.project.Name,
		ProjectFingerprint: p.refs.project.fingerprint,
		CreationRequested:  &metav1.Time{Time: r.harborTime(p)},
		Managed:            p.named.union(p.own().Managed),
		Previous:           p.own().Previous,
	}
	if o := r.record(ctx, p); o.Stops() {
		return o
	}

	id, err := p.adapter.Create(ctx, p.want)
	if err != nil {
		if r.createdNothing(ctx, p, err) {
			status.CreationStarted, p.own().CreationRequested = false, nil
		}
		return connection.Outcome(err)
	}

	p.tell(v1alpha1.EventCreated, "created the object with id %s", id)
	status.AppliedSecretsHash = r.hash(p, p.want)
	if err := r.lookUp(ctx, p, v1alpha1.PreviousObject{ID: id}); err != nil {
		return connection.Outcome(err)
	}

	p.created, p.own().Origin = true, v1alpha1.OriginCreated
	r.identify(p)
	return r.record(ctx, p)
}

func (r *Reconciler[P, R]) beforeWrite(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if r.Kind.BeforeWrite == nil {
		return outcome.Continue{}
	}
	return r.Kind.BeforeWrite(ctx, r.scope(p), p.id, p.want)
}

// preserved returns what is wanted, with Harbor's values in the fields that are not named.
func (r *Reconciler[P, R]) preserved(p *pass[P, R], named Fields) R {
	if keeper, ok := p.adapter.(Preserver[R]); ok {
		return keeper.Preserve(p.live, p.want, named)
	}
	return p.want
}

func (r *Reconciler[P, R]) hasSecrets(p *pass[P, R]) bool {
	return r.Kind.HasSecrets != nil && r.Kind.HasSecrets(p.live, p.want)
}

// differences completes what is wanted of an existing object, and names the fields to change. The
// hash is that of the wanted secrets.
func (r *Reconciler[P, R]) differences(p *pass[P, R], hash string) Fields {
	if p.own().Origin == v1alpha1.OriginAdopted {
		p.want = r.preserved(p, p.own().Fields)
	}
	r.resetRemoved(p)
	changed := Fields(p.adapter.Diff(p.live, p.want))
	if p.object.GetHarborStatus().AppliedSecretsHash != hash {
		return changed.union(Fields{r.Kind.SecretField})
	}
	return changed
}

// update changes the object where it differs from what is wanted.
func (r *Reconciler[P, R]) update(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	status := p.object.GetHarborStatus()
	hash := r.hash(p, p.want)
	changed := r.differences(p, hash)
	if len(changed) == 0 {
		r.dropped.forget(client.ObjectKeyFromObject(p.object))
		return outcome.Continue{}
	}

	if r.wouldDropAgain(ctx, p, changed) {
		p.unconfirmed = r.dropped.get(p.object).refusal()
		p.storedInstead = &p.live

		return outcome.Continue{}
	}

	want := p.want
	if status.AppliedSecretsHash == hash && r.Kind.WithoutSecrets != nil && r.hasSecrets(p) {
		want = r.Kind.WithoutSecrets(want)
	}
	if o := p.refs.Verify(ctx); o.Stops() {
		return o
	}
	if o := r.beforeWrite(ctx, p); o.Stops() {
		return o
	}
	if err := p.adapter.Update(ctx, p.id, p.live, want); err != nil {
		return connection.Outcome(err)
	}

	sameSpec := status.AppliedSecretsHash == hash && status.ObservedGeneration == p.object.GetGeneration()
	status.AppliedSecretsHash = hash
	p.own().Fingerprint = cmp.Or(r.fingerprint(want), p.own().Fingerprint)
	r.confirmUpdate(ctx, p, changed, sameSpec)

	return outcome.Continue{}
}

// confirmUpdate reads an update back. It reports the stored fields in an event, and the others in p.unconfirmed.
func (r *Reconciler[P, R]) confirmUpdate(ctx context.Context, p *pass[P, R], changed Fields, sameSpec bool) {
	stored, dropped, err := r.readBack(ctx, p)
	applied := slices.DeleteFunc(changed, dropped.Has)
	correctedDrift := err == nil && sameSpec && !p.acquired && !r.droppedBefore(p, applied)

	fields := strings.Join(applied, ", ")
	switch {
	case p.created, len(applied) == 0:
	case correctedDrift:
		p.tell(v1alpha1.EventDriftCorrected, "the object with id %s differed from the spec; changed: %s", p.id, fields)
	default:
		p.tell(v1alpha1.EventUpdated, "updated the object with id %s; changed: %s", p.id, fields)
	}

	switch {
	case err != nil:
		p.unconfirmed = connection.Outcome(err)
	case len(dropped) > 0:
		// Where the content is the fingerprint, the next reconcile must recognize the content that Harbor kept.
		p.own().Fingerprint = r.fingerprint(stored)
		p.unconfirmed = r.rememberDropped(ctx, p, stored, dropped)
		p.storedInstead = &stored
	default:
		r.dropped.forget(client.ObjectKeyFromObject(p.object))
	}
}
