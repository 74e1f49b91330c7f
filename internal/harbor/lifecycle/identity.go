package lifecycle

import (
	"cmp"
	"context"
	"fmt"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// singletonID is the id of an object that Harbor has exactly one of, whether a resource manages it or not.
const singletonID = "0"

// CreationFingerprint is the fingerprint of an object that shows its creation time, empty for the zero time.
func CreationFingerprint(created time.Time) string {
	if created.IsZero() {
		return ""
	}
	return created.UTC().Format(time.RFC3339Nano)
}

// owns reports whether a resource manages an object, also where its status predates status.ownership.
func owns(o Managed) bool {
	status := o.GetHarborStatus()
	switch {
	case o.GetRemoteID() != singletonID:
		return o.GetRemoteID() != ""
	case status.Ownership != nil:
		return status.Ownership.Origin != ""
	}
	return apimeta.IsStatusConditionTrue(status.Conditions, condition.Ready)
}

// ownershipOf returns status.ownership of a resource, or the zero value.
func ownershipOf(o Managed) v1alpha1.Ownership {
	return *cmp.Or(o.GetHarborStatus().Ownership, &v1alpha1.Ownership{})
}

// migrate gives every status an ownership. An object on record stays that of its resource, and gets
// its fingerprint when it is next read.
func (r *Reconciler[P, R]) migrate(p *pass[P, R]) {
	if p.own() != nil {
		return
	}

	own := &v1alpha1.Ownership{}
	if owns(p.object) {
		own.Origin, own.Salt = v1alpha1.OriginMigrated, string(p.object.GetUID())
		if p.object.GetPolicy().Creation == v1alpha1.CreationAdopt {
			own.Origin = v1alpha1.OriginAdopted
		}
		if r.Kind.Shared {
			own.Fields = p.named
		}
	}

	p.object.GetHarborStatus().Ownership = own
}

func (p *pass[P, R]) own() *v1alpha1.Ownership { return p.object.GetHarborStatus().Ownership }

// forget drops the record of the object, and keeps what the resource knows beyond that object.
func (p *pass[P, R]) forget() {
	p.object.SetRemoteID("")
	status := p.object.GetHarborStatus()
	status.Ownership = &v1alpha1.Ownership{Managed: p.own().Managed, Previous: p.own().Previous}
	status.CreationStarted = false
	status.AppliedSecretsHash = ""
}

func (r *Reconciler[P, R]) fingerprint(object R) string {
	if r.Kind.Fingerprint == nil {
		return ""
	}
	return r.Kind.Fingerprint(object)
}

// differ reports whether two fingerprints are both known and not equal.
func differ(a, b string) bool { return a != "" && b != "" && a != b }

// recognizes reports whether a recorded fingerprint is that of an object. An unknown one contradicts nothing.
func (r *Reconciler[P, R]) recognizes(p *pass[P, R], recorded string, live R) bool {
	if recognizer, ok := p.adapter.(Recognizer[R]); ok && recorded != "" {
		return recognizer.Recognizes(recorded, live, p.want)
	}
	// Where the content is the fingerprint, the answer to an update may have been lost.
	return !differ(r.fingerprint(live), recorded) || r.fingerprint(live) == r.fingerprint(p.want)
}

// lookUp reads the object of a record into the pass, or for a record without an id the one with the
// wanted name. An object that only has the id of the recorded one is NotFound.
func (r *Reconciler[P, R]) lookUp(ctx context.Context, p *pass[P, R], record v1alpha1.PreviousObject) error {
	var none R
	p.id = ""
	p.live = none
	id := record.ID
	find := p.adapter.Find
	// The name does not matter where the fingerprint, or an id that is never reused, tells the object.
	renamable, ok := p.adapter.(Renamable[R])
	if ok && id != "" && (record.Fingerprint != "" || r.Kind.Fingerprint == nil) {
		find = renamable.FindRenamed
	}

	found, live, err := find(ctx, id, p.want)
	if id != "" && harborclient.Is(err, harborclient.Forbidden) {
		// The id may now belong to a project that this account cannot see.
		named, _, failed := p.adapter.Find(ctx, "", p.want)
		if harborclient.Is(failed, harborclient.NotFound) || (failed == nil && named != id) {
			return harborclient.Missing(id)
		}
	}
	if err != nil {
		return fmt.Errorf("find the object: %w", err)
	}
	if id != "" &&
		(!r.recognizes(p, record.Fingerprint, live) || differ(p.refs.project.fingerprint, record.ProjectFingerprint)) {
		return harborclient.Missing(id)
	}

	p.id = found
	p.live = live
	return nil
}

// find looks for the recorded object, then for one with the wanted name. It leaves the id of the
// pass empty where there is none.
func (r *Reconciler[P, R]) find(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	recorded := p.object.GetRemoteID()
	err := r.lookUp(ctx, p, p.current())
	if harborclient.Is(err, harborclient.Unavailable) || harborclient.Is(err, harborclient.Unauthorized) {
		return connection.Outcome(err)
	}
	// A known object that needs no change costs one read. Every other conclusion rests on the ids of the references.
	if known := err == nil && p.id == recorded && p.own().Project == p.refs.project.Name; !known {
		if o := p.refs.Verify(ctx); o.Stops() {
			return o
		}
	}
	if harborclient.Is(err, harborclient.NotFound) && recorded != "" && recorded != singletonID {
		p.tell(v1alpha1.EventDriftCorrected, "the object with id %s is gone from Harbor", recorded)
		p.remember(p.current())
		p.forget()
		err = r.lookUp(ctx, p, v1alpha1.PreviousObject{})
	}
	if !owns(p.object) && (err == nil || harborclient.Is(err, harborclient.NotFound)) {
		if o := r.findPrevious(ctx, p); o.Stops() || p.id != "" {
			return o
		}
	}
	if harborclient.Is(err, harborclient.NotFound) && recorded != singletonID {
		return outcome.Continue{}
	}

	return connection.Outcome(err)
}

// identify puts the object of the pass into the status.
func (r *Reconciler[P, R]) identify(p *pass[P, R]) {
	p.object.SetRemoteID(p.id)
	p.object.GetHarborStatus().CreationStarted = false
	own := p.own()
	own.CreationRequested, own.Managed = nil, p.named.union(own.Managed)
	own.Fingerprint, own.Salt = r.fingerprint(p.live), cmp.Or(own.Salt, string(p.object.GetUID()))
	own.Project, own.ProjectFingerprint = p.refs.project.Name, cmp.Or(
		p.refs.project.fingerprint,
		own.ProjectFingerprint,
	)
	if own.Origin == v1alpha1.OriginAdopted || r.Kind.Shared {
		own.Fields = p.named.union(own.Fields)
	}
}
