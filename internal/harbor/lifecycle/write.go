package lifecycle

import (
	"context"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// create creates the resource's object in Harbor. The attempt is saved in the status first, so that the next
// reconcile can recognize the object if Harbor's response is lost.
func (r *Reconciler[P, R]) create(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if result := r.checkCreation(p); result.Stops() {
		return result
	}
	if result := r.runBeforeWrite(ctx, p); result.Stops() {
		return result
	}
	if result := r.recordCreationAttempt(ctx, p); result.Stops() {
		return result
	}

	status := p.object.GetHarborStatus()
	id, err := p.adapter.Create(ctx, p.want)
	if err != nil {
		if r.createdNothing(ctx, p, err) {
			status.CreationStarted = false
			status.Ownership.CreationRequested = nil
		}
		return connection.Outcome(err)
	}

	p.tell(v1alpha1.EventCreated, "created the object with id %s", id)
	status.AppliedSecretsHash = r.hash(p, p.want)

	// Create returns only the id. The fingerprint, such as the creation time, has to be read.
	if err := r.lookUp(ctx, p, v1alpha1.PreviousObject{ID: id}); err != nil {
		return connection.Outcome(err)
	}

	p.created = true
	status.Ownership.Origin = v1alpha1.OriginCreated
	r.setEffect(p, v1alpha1.EffectChanged)
	r.setIdentity(p)
	return r.recordWith(ctx, p, reconciler.WriteStatus)
}

// checkCreation stops a creation if the resource may only adopt, or if Harbor would misread a rule of the spec.
func (r *Reconciler[P, R]) checkCreation(p *pass[P, R]) outcome.Outcome {
	if r.creationPolicy(p) == v1alpha1.CreationAdopt {
		return outcome.Wait{
			Reason: v1alpha1.ReasonNotFound,
			Message: "Harbor has no such object to adopt (creationPolicy Adopt); " +
				"to create it, set creationPolicy to CreateOrAdopt",
			After: reconciler.Interval,
		}
	}
	return refuseMisread(p.object)
}

// recordCreationAttempt saves in the status when, and in which project, the object is being created.
func (r *Reconciler[P, R]) recordCreationAttempt(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	status := p.object.GetHarborStatus()
	status.CreationStarted = true
	status.Ownership = &v1alpha1.Ownership{
		Project:            p.refs.project.Name,
		ProjectFingerprint: p.refs.project.fingerprint,
		CreationRequested:  &metav1.Time{Time: r.harborTime(p)},
		Managed:            p.named.union(status.Ownership.Managed),
		Previous:           status.Ownership.Previous,
		SuppliedToken:      status.Ownership.SuppliedToken,
	}
	return r.record(ctx, p)
}

// update writes the desired object to Harbor if the live object differs, and checks that Harbor stored it.
func (r *Reconciler[P, R]) update(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	secretsHash := r.hash(p, p.want)
	r.completeDesired(p)

	changed := r.changedFields(p, secretsHash)
	if len(changed) == 0 {
		r.dropped.forget(client.ObjectKeyFromObject(p.object))
		return outcome.Continue{}
	}

	// Harbor silently drops fields that it does not support. Do not send them again in every reconcile.
	if r.wouldDropAgain(ctx, p, changed) {
		p.unconfirmed = r.dropped.get(p.object).refusal()
		p.storedInstead = &p.live
		return outcome.Continue{}
	}

	status := p.object.GetHarborStatus()
	secretsUnchanged := status.AppliedSecretsHash == secretsHash
	body := p.want
	if secretsUnchanged && r.Kind.WithoutSecrets != nil && r.hasSecrets(p) {
		body = r.Kind.WithoutSecrets(body)
	}

	if result := p.refs.Verify(ctx); result.Stops() {
		return result
	}
	if result := r.runBeforeWrite(ctx, p); result.Stops() {
		return result
	}

	earlierEffect := p.own().Effect
	if result := r.recordChangedEffect(ctx, p); result.Stops() {
		return result
	}
	if err := p.adapter.Update(ctx, p.id, p.live, body); err != nil {
		if harborclient.HadNoEffect(err) {
			p.own().Effect = earlierEffect
		}
		return connection.Outcome(err)
	}

	status.AppliedSecretsHash = secretsHash
	if fingerprint := r.fingerprint(body); fingerprint != "" {
		status.Ownership.Fingerprint = fingerprint
	}

	specUnchanged := secretsUnchanged && status.ObservedGeneration == p.object.GetGeneration()
	r.confirmUpdate(ctx, p, changed, specUnchanged)
	return outcome.Continue{}
}

// completeDesired fills in the fields that the spec leaves out. An adopted object keeps Harbor's value in the
// fields that the spec has never set, and fields removed from the spec return to their defaults.
func (r *Reconciler[P, R]) completeDesired(p *pass[P, R]) {
	if p.own().Origin == v1alpha1.OriginAdopted {
		p.want = p.preserveUnnamed(p.named.union(p.own().Fields))
	}
	r.resetRemoved(p)
}

// preserveUnnamed returns the desired object with Harbor's value in every field that is not in named.
func (p *pass[P, R]) preserveUnnamed(named Fields) R {
	if preserver, ok := p.adapter.(Preserver[R]); ok {
		return preserver.Preserve(p.live, p.want, named)
	}
	return p.want
}

// changedFields returns the fields in which the live object differs from the desired object.
// Harbor hides most secrets, so their hash is compared with the hash of the secrets that were last applied.
func (r *Reconciler[P, R]) changedFields(p *pass[P, R], secretsHash string) Fields {
	changed := Fields(p.adapter.Diff(p.live, p.want))
	if p.object.GetHarborStatus().AppliedSecretsHash != secretsHash {
		return changed.union(Fields{r.Kind.SecretField})
	}
	return changed
}

// confirmUpdate reads the object back after an update, and queues an event for the fields that Harbor stored.
// It sets p.unconfirmed if the read fails or Harbor dropped a field.
func (r *Reconciler[P, R]) confirmUpdate(ctx context.Context, p *pass[P, R], changed Fields, specUnchanged bool) {
	// Harbor has accepted the update, so the event is due even if the read fails.
	stored, dropped, readErr := r.readBack(ctx, p)
	if readErr == nil && r.Kind.AfterUpdate != nil {
		r.Kind.AfterUpdate(r.scope(p), stored)
	}

	applied := slices.DeleteFunc(changed, dropped.Has)
	correctedDrift := readErr == nil && specUnchanged && !p.acquired && !r.droppedBefore(p, applied)

	fields := strings.Join(applied, ", ")
	switch {
	case p.created, len(applied) == 0:
		// A new object already has its Created event, and an update without effect gets no event.
	case correctedDrift:
		p.tell(v1alpha1.EventDriftCorrected, "the object with id %s differed from the spec; changed: %s", p.id, fields)
	default:
		p.tell(v1alpha1.EventUpdated, "updated the object with id %s; changed: %s", p.id, fields)
	}

	switch {
	case readErr != nil:
		p.unconfirmed = connection.Outcome(readErr)
	case len(dropped) > 0:
		// Some fingerprints are derived from the content, and must match the content that Harbor kept.
		p.own().Fingerprint = r.fingerprint(stored)
		p.unconfirmed = r.rememberDropped(ctx, p, stored, dropped)
		p.storedInstead = &stored
	default:
		r.dropped.forget(client.ObjectKeyFromObject(p.object))
	}
}

// runBeforeWrite lets the kind block a write, such as a retention policy that would delete too many artifacts.
func (r *Reconciler[P, R]) runBeforeWrite(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if result := p.refuseDatelessCron(); result.Stops() {
		return result
	}
	if r.Kind.BeforeWrite == nil {
		return outcome.Continue{}
	}
	return r.Kind.BeforeWrite(ctx, r.scope(p), p.id, p.want)
}

// hasSecrets reports whether the live object has secrets that still fit the desired object.
func (r *Reconciler[P, R]) hasSecrets(p *pass[P, R]) bool {
	return r.Kind.HasSecrets != nil && r.Kind.HasSecrets(p.live, p.want)
}
