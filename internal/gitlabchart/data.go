package gitlabchart

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkDataLocations reports a change that detaches GitLab from its data, such as a renamed bucket.
//
// It compares bindings, which say where a release keeps its data: databases, buckets and encryption keys. The old
// bindings come from a render of the previous revision or, without one, from the record that the operator keeps.
func checkDataLocations(r *review) []finding.Fault {
	recorded, err := r.Previous.Bindings()
	if err != nil {
		const message = "the live objects could not be read, so changes to databases, stores and keys are not checked"
		return notCompared(message)
	}
	hasRecord := len(recorded.Places) > 0

	// Most updates match the record, which saves rendering the previous revision.
	desired := r.readBindings(r.Revision)
	changesFromRecord := binding.Compare(recorded, desired)
	matchesRecord := hasRecord && len(changesFromRecord) == 0 && !recorded.Misses(desired)
	if matchesRecord && len(desired.Unread) == 0 {
		return nil
	}

	var previous Revision
	if r.Previous.Version != "" {
		previous = r.Previous.Edited()
	}

	if previous.Rendered != nil {
		// Report only the changes of this edit, and allow a return to the recorded location. The user can then undo
		// a blocked edit, or make unrelated edits while it is blocked.
		before := r.readBindings(previous)
		changes := slices.DeleteFunc(binding.Compare(before, desired), recorded.Restores)
		baseline := dataBaseline{revision: previous, hasRecord: hasRecord}

		// Only the record knows where a component kept its data before it was disabled.
		if !r.Incomplete && slices.ContainsFunc(changesFromRecord, before.IsComponentDisabled) {
			changes = changesFromRecord
			baseline = r.recordBaseline()
		}

		return slices.Concat(
			baseline.reportChanges(r, changes),
			binding.UnparsedFileFaults(before, desired, r.Fields.Spec),
			checkPreviousChartLayout(r, previous),
		)
	}

	if !hasRecord || r.Incomplete {
		return nil
	}

	faults := r.recordBaseline().reportChanges(r, changesFromRecord)
	return append(faults, binding.UnparsedFileFaults(recorded, desired, r.Fields.Spec)...)
}

// dataBaseline describes where the old bindings of a comparison come from.
type dataBaseline struct {
	// revision is the previous revision. It has no values if only the record is available.
	revision Revision
	// hasRecord is true if the old locations are recorded, and so do not depend on values that could not be read.
	hasRecord bool
}

// recordBaseline returns the baseline for a comparison with the record alone.
// The values behind the record are unknown, so they count as hidden from a caller of the webhook.
func (r *review) recordBaseline() dataBaseline {
	return dataBaseline{revision: Revision{HasHiddenValues: r.Audience == AnyCaller}, hasRecord: true}
}

// reportChanges turns changed bindings into findings that reveal no hidden values.
func (b dataBaseline) reportChanges(r *review, changes []binding.Change) []finding.Fault {
	hasHiddenValues := r.HasHiddenValues || b.revision.HasHiddenValues
	return binding.Faults(r.allowFirstDatabase(changes), binding.Context{
		Before:     b.revision.Effective,
		After:      r.Effective,
		Field:      r.Fields.Spec,
		Hidden:     hasHiddenValues,
		Accepted:   r.Annotations[binding.AnnotationAccept],
		AcceptedBy: r.AcceptedBy,
		IsRecorded: r.Operator && r.Audience != FileOwner, // The CLI checks a change that is not applied yet.
		// A caller of the webhook could use a template to get the digest of a hidden value.
		NoDigest: hasHiddenValues && r.Audience == AnyCaller,
		Lower: func(fault finding.Fault, changes []binding.Change, edited values.Leaf) finding.Fault {
			return b.lowerIfUncertain(r, fault, dataMove{changes: changes, edited: edited})
		},
	})
}

// allowFirstDatabase returns the changes with no database refused if GitLab has never served. The old database then
// has no data, and its name may be the typo that made the installation fail.
func (r *review) allowFirstDatabase(changes []binding.Change) []binding.Change {
	allowed := slices.Clone(changes)
	for i, change := range allowed {
		if change.Refused && change.Kind == binding.Database && r.Previous.NeverServed() {
			allowed[i].Refused = false
		}
	}
	return allowed
}

// dataMove is the group of changed bindings that one DataDetached error reports.
type dataMove struct {
	changes []binding.Change
	// edited is the value that causes the changes. Its path is nil if no such value was found.
	edited values.Leaf
}

// lowerIfUncertain calls lowerForDoubt for the error about a move if an unknown value can keep the data where it is.
func (b dataBaseline) lowerIfUncertain(r *review, fault finding.Fault, move dataMove) finding.Fault {
	exempting := r.resolvePaths(move.changes[0].Kind.ExemptingValues())
	paths := append(b.preventingValues(r.Revision, move), exempting...)
	if r.Unknown.CanSet(paths...) {
		return r.lowerIfUnknown(fault, paths...)
	}

	for _, change := range move.changes {
		fields := slices.Concat(change.From.Fields(), change.To.Fields())
		if slices.ContainsFunc(fields, r.isPlaceholder) {
			return r.lowerForDoubt(fault, finding.Unless("a value that only the cluster knows prevents it"))
		}
	}

	if !b.hasRecord && b.revision.Unknown.CanSet(b.preventingValues(b.revision, move)...) {
		return r.lowerForDoubt(fault, finding.Because("values that were not read may already have this setting"))
	}
	return fault
}

// preventingValues returns the paths of the values that can cancel a move. For example, turning off
// global.minio.enabled moves no images if registry.storage is set.
func (b dataBaseline) preventingValues(revision Revision, move dataMove) []values.Path {
	if b.hasRecord && !revision.Staged {
		return []values.Path{move.edited.Path}
	}

	kind := move.changes[0].Kind
	paths := revision.resolvePaths(kind.OverridingValues(move.edited))
	if move.edited.Path != nil {
		paths = append(paths, move.edited.Path)
	}
	return paths
}

// readBindings returns where a rendered revision keeps its data.
func (r *review) readBindings(revision Revision) binding.Set {
	return r.Files.Read(revision.Rendered.WithHooks(), revision.Key.Namespace, revision.Settings.Value)
}

// readPreviousBindings returns where the running release keeps its data, or an empty set if that is unknown.
func (r *review) readPreviousBindings() (binding.Set, error) {
	recorded, err := r.Previous.Bindings()
	if err != nil || len(recorded.Places) > 0 {
		return recorded, err
	}

	previous := r.Previous.Edited()
	if previous.Rendered == nil {
		return binding.Set{}, nil
	}
	if previous.Incomplete && r.Operator {
		return binding.Set{}, nil // The operator checks again once it has all values.
	}
	return r.readBindings(previous), nil
}
