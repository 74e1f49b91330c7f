package lifecycle

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// resetRemoved wants Harbor's default in each field that was removed from the spec. Other absent
// fields that are not at their default are reported only: they may have been removed before
// removals were recorded, or set in Harbor on purpose.
func (r *Reconciler[P, R]) resetRemoved(p *pass[P, R]) {
	resetter, ok := p.adapter.(Resetter[R])
	if !ok {
		return
	}

	own := p.own()
	p.want = resetter.Reset(p.live, p.want, p.resets)

	neverManaged := func(field string) bool {
		return (own.Origin == v1alpha1.OriginAdopted || r.Kind.Shared) && !Fields(own.Fields).Has(field)
	}
	defaults := resetter.Reset(p.live, p.want, func(field string) bool {
		return !p.named.Has(field) && !neverManaged(field)
	})
	unmanaged := slices.DeleteFunc(p.adapter.Diff(p.live, defaults), Fields(p.adapter.Diff(p.live, p.want)).Has)
	message := ""
	if len(unmanaged) > 0 {
		message = "absent from the spec, but not at the default in Harbor: " + strings.Join(
			unmanaged,
			", ",
		) + "; set each in the spec to keep or reset it"
	}

	r.flag(p, v1alpha1.ConditionUnmanagedFields, v1alpha1.ReasonNotDefault, message)
}

// resets reports whether a field was removed from the spec and goes back to its default.
func (p *pass[P, R]) resets(field string) bool {
	if keeper, ok := p.adapter.(Keeper); ok && keeper.KeepsRemoved(field) {
		return false
	}
	return !p.named.Has(field) && Fields(p.own().Managed).Has(field)
}

// releaseRemoved gives up the fields of a shared object that were reset, so that people can set them in Harbor again.
func (r *Reconciler[P, R]) releaseRemoved(p *pass[P, R]) {
	if own := p.own(); r.Kind.Shared {
		own.Fields = slices.DeleteFunc(slices.Clone(own.Fields), p.resets)
		own.Managed = slices.DeleteFunc(slices.Clone(own.Managed), p.resets)
	}
}
