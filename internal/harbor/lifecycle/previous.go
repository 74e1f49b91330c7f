package lifecycle

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// maxPrevious bounds the objects that a resource remembers beside its current one.
const maxPrevious = 5

func recordOf(id string, own v1alpha1.Ownership, secretsHash string) v1alpha1.PreviousObject {
	return v1alpha1.PreviousObject{
		ID:                 id,
		Origin:             own.Origin,
		Fingerprint:        own.Fingerprint,
		ProjectFingerprint: own.ProjectFingerprint,
		Fields:             own.Fields,
		SecretsHash:        secretsHash,
		Salt:               own.Salt,
	}
}

// current is the record of the object that the status names.
func (p *pass[P, R]) current() v1alpha1.PreviousObject {
	return recordOf(p.object.GetRemoteID(), *p.own(), p.object.GetHarborStatus().AppliedSecretsHash)
}

// remember adds a record to the previous objects. The oldest one is never dropped: it is the one
// that most backups have.
func (p *pass[P, R]) remember(record v1alpha1.PreviousObject) {
	own := p.own()
	known := slices.ContainsFunc(own.Previous, func(other v1alpha1.PreviousObject) bool {
		return other.ID == record.ID && other.Fingerprint == record.Fingerprint &&
			other.ProjectFingerprint == record.ProjectFingerprint
	})
	if record.ID == "" || known {
		return
	}
	own.Previous = append(own.Previous, record)
	if len(own.Previous) > maxPrevious {
		own.Previous = slices.Delete(own.Previous, 1, 2)
	}
}

// findPrevious adds the records of the ownership Secret to the previous objects, and finds one of
// them that was renamed. Without such an object, the pass keeps the one that has the wanted name.
func (r *Reconciler[P, R]) findPrevious(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	saved, err := r.store(p.object, p.harbor).Load(ctx, p.object.GetName())
	if err != nil {
		return outcome.Fail{Reason: v1alpha1.ReasonDependencyNotReady, Err: err}
	}

	for _, record := range append(saved.Previous, recordOf(saved.ID, saved.Ownership, saved.SecretsHash)) {
		p.remember(record)
	}

	p.own().Managed = Fields(saved.Managed).union(p.own().Managed)
	if _, ok := p.adapter.(Renamable[R]); !ok {
		return outcome.Continue{}
	}

	id := p.id
	live := p.live
	for _, record := range slices.Backward(p.own().Previous) {
		if err := r.lookUp(ctx, p, record); !harborclient.Is(err, harborclient.NotFound) {
			return connection.Outcome(err)
		}
	}

	p.id = id
	p.live = live
	return outcome.Continue{}
}

// resume manages the object of the pass again if it is one of the previous objects.
func (r *Reconciler[P, R]) resume(p *pass[P, R]) {
	own := p.own()
	at := slices.IndexFunc(own.Previous, func(record v1alpha1.PreviousObject) bool {
		if record.ID != p.id || record.ProjectFingerprint != p.refs.project.fingerprint {
			return false
		}
		return record.Fingerprint == r.fingerprint(p.live) ||
			(record.Fingerprint != "" && r.recognizes(p, record.Fingerprint, p.live))
	})
	if at < 0 {
		return
	}

	record := own.Previous[at]
	own.Previous = slices.Delete(own.Previous, at, at+1)
	own.Origin = record.Origin
	own.Fields = record.Fields
	own.Salt = record.Salt
	own.ProjectFingerprint = record.ProjectFingerprint
	p.object.GetHarborStatus().AppliedSecretsHash = record.SecretsHash
	p.object.SetRemoteID(p.id)
	p.tell(v1alpha1.EventRecovered, "found the object with id %s again through its ownership record", p.id)
}
