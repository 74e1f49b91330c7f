package lifecycle

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// An id alone does not identify an object, because Harbor reuses ids after it is restored from a backup.
// So a resource also records a fingerprint, usually the creation time, and owns the object while both match.

// singletonID is the id of an object that always exists exactly once, such as Harbor's configuration.
const singletonID = "0"

// CreationFingerprint returns the fingerprint for an object's creation time, or "" for the zero time.
func CreationFingerprint(created time.Time) string {
	if created.IsZero() {
		return ""
	}
	return created.UTC().Format(time.RFC3339Nano)
}

// find reads the resource's object from Harbor into p.id and p.live. It tries the recorded id, the desired name,
// and the objects that the resource managed earlier. If Harbor has no such object, p.id stays empty.
func (r *Reconciler[P, R]) find(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	recordedID := p.object.GetRemoteID()
	err := r.lookUp(ctx, p, p.current())
	p.searched = true
	if harborclient.Is(err, harborclient.Unavailable) || harborclient.Is(err, harborclient.Unauthorized) {
		return connection.Outcome(err)
	}

	// A known object that needs no change costs one read. Any other result depends on the referenced ids.
	foundAsRecorded := err == nil && p.id == recordedID && p.own().Project == p.refs.project.Name
	if !foundAsRecorded {
		if result := p.refs.Verify(ctx); result.Stops() {
			return result
		}
	}

	isSingleton := recordedID == singletonID
	if harborclient.Is(err, harborclient.NotFound) && recordedID != "" && !isSingleton {
		p.tell(v1alpha1.EventDriftCorrected, "the object with id %s is gone from Harbor", recordedID)
		p.rememberPrevious(p.current())
		p.forget()
		err = r.lookUpByName(ctx, p)
	}
	if err != nil && !harborclient.Is(err, harborclient.NotFound) {
		return connection.Outcome(err)
	}

	if !owns(p.object) {
		result := r.findPrevious(ctx, p)
		if result.Stops() || p.id != "" {
			return result
		}
	}

	// A missing object is created next. A singleton cannot be created, so NotFound is an error there.
	if isSingleton {
		return connection.Outcome(err)
	}
	return outcome.Continue{}
}

// lookUp reads a recorded object into p.id and p.live. If the record has no id, it searches by the desired name.
// It returns NotFound if the id now belongs to another object.
func (r *Reconciler[P, R]) lookUp(ctx context.Context, p *pass[P, R], record v1alpha1.PreviousObject) error {
	var noObject R
	p.id = ""
	p.live = noObject

	// The name does not matter if the object is identified by a fingerprint, or by an id that is never reused.
	byID := record.ID != ""
	identifiable := record.Fingerprint != "" || r.Kind.Fingerprint == nil
	find := p.adapter.Find
	if renamable, ok := p.adapter.(Renamable[R]); ok && byID && identifiable {
		find = renamable.FindRenamed
	}

	foundID, live, err := find(ctx, record.ID, p.want)
	if byID && harborclient.Is(err, harborclient.Forbidden) && p.isIDReassigned(ctx, record.ID) {
		return harborclient.Missing(record.ID)
	}
	if err != nil {
		return fmt.Errorf("find the object: %w", err)
	}

	if byID {
		projectReplaced := differ(p.refs.project.fingerprint, record.ProjectFingerprint)
		if !r.matchesFingerprint(p, record.Fingerprint, live) || projectReplaced {
			return harborclient.Missing(record.ID)
		}
	}

	p.id = foundID
	p.live = live
	return nil
}

// lookUpByName reads the object with the desired name into p.id and p.live.
func (r *Reconciler[P, R]) lookUpByName(ctx context.Context, p *pass[P, R]) error {
	return r.lookUp(ctx, p, v1alpha1.PreviousObject{})
}

// isIDReassigned reports whether a search by the desired name no longer leads to the id.
// This explains a Forbidden for an id that now belongs to a project which the account cannot see.
func (p *pass[P, R]) isIDReassigned(ctx context.Context, id string) bool {
	idByName, _, err := p.adapter.Find(ctx, "", p.want)
	if err != nil {
		return harborclient.Is(err, harborclient.NotFound)
	}
	return idByName != id
}

// matchesFingerprint reports whether an object fits a recorded fingerprint. An empty fingerprint fits any object.
func (r *Reconciler[P, R]) matchesFingerprint(p *pass[P, R], recorded string, live R) bool {
	if recognizer, ok := p.adapter.(Recognizer[R]); ok && recorded != "" {
		return recognizer.Recognizes(recorded, live, p.want)
	}

	// Some fingerprints are derived from the content. They match the spec if the response to an update was lost.
	liveFingerprint := r.fingerprint(live)
	return !differ(liveFingerprint, recorded) || liveFingerprint == r.fingerprint(p.want)
}

// fingerprint returns the fingerprint of an object, or "" if the kind has no fingerprints.
func (r *Reconciler[P, R]) fingerprint(object R) string {
	if r.Kind.Fingerprint == nil {
		return ""
	}
	return r.Kind.Fingerprint(object)
}

// differ reports whether two fingerprints are both known and not equal.
func differ(a, b string) bool { return a != "" && b != "" && a != b }

// setIdentity puts the id, the fingerprints and the managed fields of the live object into the status.
func (r *Reconciler[P, R]) setIdentity(p *pass[P, R]) {
	p.object.SetRemoteID(p.id)
	p.object.GetHarborStatus().CreationStarted = false

	record := p.own()
	record.CreationRequested = nil
	record.Fingerprint = r.fingerprint(p.live)
	record.Salt = cmp.Or(record.Salt, string(p.object.GetUID()))
	record.Project = p.refs.project.Name
	record.ProjectFingerprint = cmp.Or(p.refs.project.fingerprint, record.ProjectFingerprint)

	managed := slices.DeleteFunc(slices.Clone(p.named), r.Kind.ManagedOnceApplied.Has)
	record.Managed = managed.union(record.Managed)
	if record.Origin == v1alpha1.OriginAdopted || r.Kind.Shared {
		record.Fields = managed.union(record.Fields)
	}
}

// markApplied records a field that Harbor has accepted as managed, if the spec has it.
func (p *pass[P, R]) markApplied(field string) {
	if !p.named.Has(field) {
		return
	}

	record := p.own()
	record.Managed = Fields{field}.union(record.Managed)
	if record.Origin == v1alpha1.OriginAdopted {
		record.Fields = Fields{field}.union(record.Fields)
	}
}

// forget removes the current object from the status. It keeps what outlasts an object.
func (p *pass[P, R]) forget() {
	p.object.SetRemoteID("")

	status := p.object.GetHarborStatus()
	status.Ownership = &v1alpha1.Ownership{
		Managed:       p.own().Managed,
		Previous:      p.own().Previous,
		SuppliedToken: p.own().SuppliedToken,
	}
	status.CreationStarted = false
	status.AppliedSecretsHash = ""
}

// migrate adds status.ownership to a resource that is new or predates the field.
// A resource keeps the object that it already manages. The fingerprint is added when that object is next read.
func (r *Reconciler[P, R]) migrate(p *pass[P, R]) {
	if p.own() != nil {
		return
	}

	record := &v1alpha1.Ownership{}
	if owns(p.object) {
		record.Salt = string(p.object.GetUID())
		record.Origin = v1alpha1.OriginMigrated
		if p.object.GetPolicy().Creation == v1alpha1.CreationAdopt {
			record.Origin = v1alpha1.OriginAdopted
		}
		if r.Kind.Shared {
			record.Fields = p.named
		}
	}

	p.object.GetHarborStatus().Ownership = record
}

// owns reports whether a resource manages an object in Harbor.
func owns(resource Managed) bool {
	if id := resource.GetRemoteID(); id != singletonID {
		return id != ""
	}

	// A singleton has its id whether or not it is managed.
	status := resource.GetHarborStatus()
	if status.Ownership != nil {
		return status.Ownership.Origin != ""
	}

	// In a status that predates status.ownership, Ready is the only evidence.
	return apimeta.IsStatusConditionTrue(status.Conditions, condition.Ready)
}

// own returns status.ownership of the resource being reconciled. It is never nil after migrate.
func (p *pass[P, R]) own() *v1alpha1.Ownership { return p.object.GetHarborStatus().Ownership }

// ownershipOf returns status.ownership of any resource, or the zero value if the field is unset.
func ownershipOf(resource Managed) v1alpha1.Ownership {
	if record := resource.GetHarborStatus().Ownership; record != nil {
		return *record
	}
	return v1alpha1.Ownership{}
}
