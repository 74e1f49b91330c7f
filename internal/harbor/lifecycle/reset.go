package lifecycle

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// resetRemoved wants Harbor's default in each field that was removed from the spec. Other absent fields that are not at their default are
// reported only: they may have been removed before removals were recorded, or set in Harbor on purpose.
func (r *Reconciler[P, R]) resetRemoved(p *pass[P, R]) {
	resetter, ok := p.adapter.(Resetter[R])
	if !ok {
		return
	}
	own := p.own()
	p.want = resetter.Reset(p.live, p.want, func(field string) bool { return !p.named.Has(field) && Fields(own.Managed).Has(field) })

	neverManaged := func(field string) bool {
		return (own.Origin == v1alpha1.OriginAdopted || r.Kind.Shared) && !Fields(own.Fields).Has(field)
	}
	defaults := resetter.Reset(p.live, p.want, func(field string) bool { return !p.named.Has(field) && !neverManaged(field) })
	unmanaged := slices.DeleteFunc(p.adapter.Diff(p.live, defaults), Fields(p.adapter.Diff(p.live, p.want)).Has)
	message := ""
	if len(unmanaged) > 0 {
		message = "absent from the spec, but not at the default in Harbor: " + strings.Join(unmanaged, ", ") + "; set each in the spec to keep or reset it"
	}
	r.flag(p, v1alpha1.ConditionUnmanagedFields, v1alpha1.ReasonNotDefault, message)
}
