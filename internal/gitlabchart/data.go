package gitlabchart

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// dataFaults keeps a change from separating GitLab from its data.
func dataFaults(r *review) []finding.Fault {
	recorded, err := r.Previous.Bindings()
	if err != nil {
		return notCompared("the live objects could not be read, so changes to databases, stores and keys are not checked")
	}
	next := r.bindingsOf(r.Revision)
	known := len(recorded.Places) > 0
	changes := binding.Compare(recorded, next)
	if known && len(changes) == 0 && len(next.Unread) == 0 {
		return nil // Most updates, and they need no second render.
	}
	var old Revision
	if r.Previous.Version != "" {
		old = r.Previous.Edited()
	}
	switch {
	case old.Rendered != nil:
		// An edit that is blocked can be undone, and other edits stay possible beside it.
		before := r.bindingsOf(old)
		found := bindingFaults(r, slices.DeleteFunc(binding.Compare(before, next), recorded.Restores), old)
		why := finding.Because("values that were not read may already have this setting")
		finding.Soften(found, why, func(finding.Fault) bool { return !known && old.Incomplete })
		return slices.Concat(found, binding.NotRead(before, next, r.Fields.Spec), previousNotUnderstoodFaults(r, old))
	case known && !r.Incomplete:
		found := bindingFaults(r, changes, Revision{Hidden: r.Audience == AnyCaller})
		return append(found, binding.NotRead(recorded, next, r.Fields.Spec)...)
	}
	return nil
}

// bindingFaults words changes as the audience may read them.
func bindingFaults(r *review, changes []binding.Change, old Revision) []finding.Fault {
	hidden := r.Hidden || old.Hidden
	found := binding.Faults(changes, binding.Context{
		Before: old.Effective, After: r.Effective, Field: r.Fields.Spec, Hidden: hidden,
		Accepted: r.Annotations[binding.AnnotationAccept], AcceptedBy: r.AcceptedBy,
		// A caller of the webhook could make a template put a hidden value where its digest is taken.
		NoDigest: hidden && r.Audience == AnyCaller,
	})
	// The resource's own values win over those that were not read.
	finding.Soften(found, r.Doubt, func(f finding.Fault) bool {
		return r.Incomplete && !slices.ContainsFunc(r.Effective.Leaves(), func(l values.Leaf) bool {
			return l.Origin.Kind == values.FreeForm && l.Origin.Field == f.Field
		})
	})
	unknown := slices.ContainsFunc(changes, func(c binding.Change) bool {
		return c.Refused && slices.ContainsFunc(append(c.From.Fields(), c.To.Fields()...), r.isPlaceholder)
	})
	why := finding.Unless("a value that only the cluster knows prevents it")
	return finding.Soften(found, why, func(finding.Fault) bool { return unknown })
}

// previousBindings returns where the data of the running release is.
func previousBindings(r *review) (binding.Set, error) {
	recorded, err := r.Previous.Bindings()
	if err != nil || len(recorded.Places) > 0 {
		return recorded, err
	}
	old := r.Previous.Edited()
	if old.Rendered == nil || old.Incomplete && r.Operator { // The operator checks again once it has all values.
		return binding.Set{}, nil
	}
	return r.bindingsOf(old), nil
}
