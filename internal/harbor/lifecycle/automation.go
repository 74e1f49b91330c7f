package lifecycle

import (
	"context"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Retention, webhook and replication policies make Harbor delete or send on its own. An adopted policy outlives its
// resource, but what the resource made it do must not. So status.ownership.effect records whether the resource has
// changed that, and the deletion of the resource stops a changed policy.

// Automation describes the policies of one such kind.
type Automation[P Managed, R any] struct {
	// ChangesEffect reports whether an update turns a policy on, or changes what it deletes or sends.
	ChangesEffect func(live, want R) bool
	// MayHaveChanged reports whether a resource may have made such an update, although its record does not say so.
	// For example, the record may be that of an earlier release.
	MayHaveChanged func(resource P, record v1alpha1.PreviousObject) bool
	// NeedsStop reports whether Kind.Disable has something to stop in a policy that may have been changed.
	NeedsStop func(live R) bool
}

// MustStop reports whether a policy may have to be stopped when its resource is deleted without a deletionPolicy.
func (a *Automation[P, R]) MustStop(resource P) bool {
	return a.isChanged(resource, recordOf(resource))
}

func (a *Automation[P, R]) isChanged(resource P, record v1alpha1.PreviousObject) bool {
	return record.Effect == v1alpha1.EffectChanged || a.MayHaveChanged(resource, record)
}

// setEffect notes the effect of an object that is created or adopted, if its kind has one.
func (r *Reconciler[P, R]) setEffect(p *pass[P, R], effect v1alpha1.Effect) {
	if r.Kind.Automation != nil {
		p.own().Effect = effect
	}
}

// recordChangedEffect saves in the status that the next update changes the effect of a policy, if it does.
// That comes before the update, because Harbor's response may be lost.
func (r *Reconciler[P, R]) recordChangedEffect(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	earlier := p.own().Effect
	if r.Kind.Automation == nil || earlier == v1alpha1.EffectChanged {
		return outcome.Continue{}
	}
	if !r.Kind.Automation.ChangesEffect(p.live, p.want) {
		return outcome.Continue{}
	}

	p.own().Effect = v1alpha1.EffectChanged
	result := r.record(ctx, p)
	if result.Stops() {
		p.own().Effect = earlier // No update follows.
	}
	return result
}
