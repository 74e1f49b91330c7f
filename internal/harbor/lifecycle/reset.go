package lifecycle

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// resetRemoved changes the desired object so that each field removed from the spec returns to Harbor's default.
//
// Other fields that are absent from the spec and differ from their default are only reported in a condition.
// They may have been set in Harbor on purpose, or removed before the operator recorded removals.
func (r *Reconciler[P, R]) resetRemoved(p *pass[P, R]) {
	resetter, ok := p.adapter.(Resetter[R])
	if !ok {
		return
	}

	p.want = resetter.Reset(p.live, p.want, p.shouldReset)

	message := "" // An empty message removes the condition.
	if unmanaged := r.findUnmanagedFields(p, resetter); len(unmanaged) > 0 {
		message = "absent from the spec, but not at the default in Harbor: " + strings.Join(unmanaged, ", ") +
			"; set each in the spec to keep or reset it"
	}
	r.flag(p, v1alpha1.ConditionUnmanagedFields, v1alpha1.ReasonNotDefault, message)
}

// shouldReset reports whether a field was removed from the spec and returns to its default.
// An adapter can exempt fields that are dangerous to reset, such as the login settings.
func (p *pass[P, R]) shouldReset(field string) bool {
	if keeper, ok := p.adapter.(Keeper); ok && keeper.KeepsRemoved(field) {
		return false
	}

	wasInSpec := slices.Contains(p.own().Managed, field)
	return wasInSpec && !p.named.Has(field)
}

// findUnmanagedFields returns the fields that are absent from the spec, differ from their default in Harbor,
// and are not about to be reset.
func (r *Reconciler[P, R]) findUnmanagedFields(p *pass[P, R], resetter Resetter[R]) []string {
	// In an adopted or shared object, a field that the spec has never set is expected to keep Harbor's value.
	record := p.own()
	isPartlyManaged := record.Origin == v1alpha1.OriginAdopted || r.Kind.Shared
	expectsDefault := func(field string) bool {
		if p.named.Has(field) {
			return false
		}
		return !isPartlyManaged || slices.Contains(record.Fields, field)
	}

	withDefaults := resetter.Reset(p.live, p.want, expectsDefault)
	differing := p.adapter.Diff(p.live, withDefaults)
	aboutToChange := Fields(p.adapter.Diff(p.live, p.want))
	return slices.DeleteFunc(differing, aboutToChange.Has)
}

// releaseRemoved stops managing the reset fields of a shared object, such as Harbor's configuration,
// so that people can set them in Harbor again.
func (r *Reconciler[P, R]) releaseRemoved(p *pass[P, R]) {
	if !r.Kind.Shared {
		return
	}

	// shouldReset reads Managed, so that list is filtered last, and on a copy.
	record := p.own()
	record.Fields = slices.DeleteFunc(slices.Clone(record.Fields), p.shouldReset)
	record.Managed = slices.DeleteFunc(slices.Clone(record.Managed), p.shouldReset)
}
