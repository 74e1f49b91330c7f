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
		return notCompared(
			"the live objects could not be read, so changes to databases, stores and keys are not checked",
		)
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
		found := bindingFaults(r, slices.DeleteFunc(binding.Compare(before, next), recorded.Restores), old, known)
		return slices.Concat(found, binding.NotRead(before, next, r.Fields.Spec), previousNotUnderstoodFaults(r, old))
	case known && !r.Incomplete:
		found := bindingFaults(r, changes, Revision{Hidden: r.Audience == AnyCaller}, known)
		return append(found, binding.NotRead(recorded, next, r.Fields.Spec)...)
	}

	return nil
}

// bindingFaults words changes as the audience may read them. Recorded says that the old places are on record.
func bindingFaults(r *review, changes []binding.Change, old Revision, recorded bool) []finding.Fault {
	hidden := r.Hidden || old.Hidden
	return binding.Faults(changes, binding.Context{
		Before:     old.Effective,
		After:      r.Effective,
		Field:      r.Fields.Spec,
		Hidden:     hidden,
		Accepted:   r.Annotations[binding.AnnotationAccept],
		AcceptedBy: r.AcceptedBy,
		// A caller of the webhook could make a template put a hidden value where its digest is taken.
		NoDigest: hidden && r.Audience == AnyCaller,
		Lower: func(f finding.Fault, changes []binding.Change, edited values.Leaf) finding.Fault {
			return lowerUncertainMove(r, old, f, dataMove{changes: changes, edited: edited, recorded: recorded})
		},
	})
}

// dataMove is the subject of one DataDetached error.
type dataMove struct {
	changes []binding.Change
	// edited is the value behind the changes. Its path is nil if none is found.
	edited values.Leaf
	// recorded says that the old places are on record, so that they do not depend on unknown values.
	recorded bool
}

// decidingValues returns the values of a revision that can prevent the move.
func (m dataMove) decidingValues(r Revision) []values.Path {
	if m.recorded {
		return []values.Path{m.edited.Path}
	}

	paths := r.pathsOf(m.changes[0].Kind.ValuesBeside(m.edited))
	if m.edited.Path != nil {
		paths = append(paths, m.edited.Path)
	}

	return paths
}

// lowerUncertainMove turns the error of a move into a warning if an unknown value can prevent that move.
func lowerUncertainMove(r *review, old Revision, f finding.Fault, move dataMove) finding.Fault {
	deciding := move.decidingValues(r.Revision)
	hasPlaceholder := slices.ContainsFunc(move.changes, func(c binding.Change) bool {
		return slices.ContainsFunc(append(c.From.Fields(), c.To.Fields()...), r.isPlaceholder)
	})

	switch {
	case r.Unknown.CanSet(deciding...):
		return r.lowerIfUnknown(f, deciding...)
	case hasPlaceholder:
		return f.Lower(finding.Unless("a value that only the cluster knows prevents it"))
	case !move.recorded && old.Unknown.CanSet(move.decidingValues(old)...):
		return f.Lower(finding.Because("values that were not read may already have this setting"))
	}

	return f
}

// previousBindings returns where the data of the running release is.
func previousBindings(r *review) (binding.Set, error) {
	recorded, err := r.Previous.Bindings()
	if err != nil || len(recorded.Places) > 0 {
		return recorded, err
	}
	old := r.Previous.Edited()
	if old.Rendered == nil || (old.Incomplete && r.Operator) { // The operator checks again once it has all values.
		return binding.Set{}, nil
	}
	return r.bindingsOf(old), nil
}
