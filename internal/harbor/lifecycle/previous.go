package lifecycle

import (
	"cmp"
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// A resource remembers the Harbor objects that it managed earlier, in status.ownership.previous. If Harbor starts
// empty and its backup is loaded later, the resource recognizes its old object and does not have to adopt it.

// maxPrevious is the number of previous objects that a resource remembers.
const maxPrevious = 5

// findPrevious merges the records of the ownership Secret into the status, and looks for a previous object that
// may have been renamed in Harbor. If there is none, p.id and p.live keep the result of the search by name.
func (r *Reconciler[P, R]) findPrevious(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	saved, err := r.store(p.object, p.harbor).Load(ctx, p.object.GetName())
	if err != nil {
		return outcome.Fail{Reason: v1alpha1.ReasonDependencyNotReady, Err: err}
	}

	for _, record := range saved.Previous {
		p.rememberPrevious(record)
	}
	p.rememberPrevious(newObjectRecord(saved.ID, saved.Ownership, saved.SecretsHash))
	p.own().Managed = Fields(saved.Managed).union(p.own().Managed)
	p.own().SuppliedToken = cmp.Or(p.own().SuppliedToken, saved.SuppliedToken)

	if _, ok := p.adapter.(Renamable[R]); !ok {
		return outcome.Continue{}
	}

	// lookUp overwrites both fields, even if it finds nothing.
	idByName := p.id
	liveByName := p.live
	for _, record := range slices.Backward(p.own().Previous) {
		err := r.lookUp(ctx, p, record)
		if err == nil {
			return outcome.Continue{}
		}
		if !harborclient.Is(err, harborclient.NotFound) {
			return connection.Outcome(err)
		}
	}

	p.id = idByName
	p.live = liveByName
	return outcome.Continue{}
}

// resumePrevious restores the resource's ownership of the live object, if that is one of its previous objects.
func (r *Reconciler[P, R]) resumePrevious(p *pass[P, R]) {
	current := p.own()
	index := slices.IndexFunc(current.Previous, func(record v1alpha1.PreviousObject) bool {
		return r.isRecordOfLiveObject(p, record)
	})
	if index < 0 {
		return
	}

	record := current.Previous[index]
	current.Previous = slices.Delete(current.Previous, index, index+1)

	current.Origin = record.Origin
	current.Fields = record.Fields
	current.Effect = record.Effect
	current.UsedAcceptance = record.UsedAcceptance
	current.Salt = record.Salt
	current.ProjectFingerprint = record.ProjectFingerprint
	p.object.GetHarborStatus().AppliedSecretsHash = record.SecretsHash
	p.object.SetRemoteID(p.id)

	p.tell(v1alpha1.EventRecovered, "found the object with id %s again through its ownership record", p.id)
}

// isRecordOfLiveObject reports whether a record identifies the live object. The id is not enough, because a
// restored Harbor reuses ids. The fingerprints, which are usually creation times, must match too.
func (r *Reconciler[P, R]) isRecordOfLiveObject(p *pass[P, R], record v1alpha1.PreviousObject) bool {
	if record.ID != p.id || record.ProjectFingerprint != p.refs.project.fingerprint {
		return false
	}
	if record.Fingerprint == r.fingerprint(p.live) {
		return true
	}
	return record.Fingerprint != "" && r.matchesFingerprint(p, record.Fingerprint, p.live)
}

// rememberPrevious adds a record to the previous objects, unless it is empty or already listed.
func (p *pass[P, R]) rememberPrevious(record v1alpha1.PreviousObject) {
	current := p.own()
	isListed := slices.ContainsFunc(current.Previous, func(other v1alpha1.PreviousObject) bool {
		return other.ID == record.ID &&
			other.Fingerprint == record.Fingerprint &&
			other.ProjectFingerprint == record.ProjectFingerprint
	})
	if record.ID == "" || isListed {
		return
	}

	current.Previous = append(current.Previous, record)
	if len(current.Previous) > maxPrevious {
		// Drop the second oldest record. The oldest stays, because most backups contain that object.
		current.Previous = slices.Delete(current.Previous, 1, 2)
	}
}

// current returns the record of the object that the status names.
func (p *pass[P, R]) current() v1alpha1.PreviousObject { return recordOf(p.object) }

// recordOf returns the record of the object that the status of any resource names.
func recordOf(resource Managed) v1alpha1.PreviousObject {
	return newObjectRecord(resource.GetRemoteID(), ownershipOf(resource), resource.GetHarborStatus().AppliedSecretsHash)
}

// newObjectRecord collects the data that is needed to recognize an object and to manage it again.
func newObjectRecord(id string, owned v1alpha1.Ownership, secretsHash string) v1alpha1.PreviousObject {
	return v1alpha1.PreviousObject{
		ID:                 id,
		Origin:             owned.Origin,
		Fingerprint:        owned.Fingerprint,
		ProjectFingerprint: owned.ProjectFingerprint,
		Fields:             owned.Fields,
		Effect:             owned.Effect,
		UsedAcceptance:     owned.UsedAcceptance,
		SecretsHash:        secretsHash,
		Salt:               owned.Salt,
	}
}
