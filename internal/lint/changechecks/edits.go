package changechecks

import (
	"context"
	"reflect"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// editCausingPaths finds the edited line at which a finding about a changed object is reported. For a rendered
// object, that line may be in the values or in the chart. The paths are the suspected fields, the likeliest first.
// For a change without differing fields, it returns the edit that adds the object.
func editCausingPaths(
	ctx context.Context,
	comparison *compare.Comparison,
	change *compare.Change,
	paths ...values.Path,
) compare.Edit {
	if len(change.Fields) == 0 {
		return additionEdit(ctx, comparison, change.After)
	}

	return comparison.CausingEdits(ctx, change, changedFieldAt(change, paths...))[0]
}

// changedFieldAt returns the changed field at, above or below the first path that has one.
// It falls back to the first changed field, so the change must have at least one.
func changedFieldAt(change *compare.Change, paths ...values.Path) *diff.Field {
	for _, path := range paths {
		if len(path) == 0 {
			continue
		}

		for i, field := range change.Fields {
			if field.Path.Within(path) || path.Within(field.Path) {
				return &change.Fields[i]
			}
		}
	}

	return &change.Fields[0]
}

// additionEdit returns the edit that adds an object to the new revision.
func additionEdit(ctx context.Context, comparison *compare.Comparison, added *compare.Node) compare.Edit {
	return comparison.CausingEdits(ctx, &compare.Change{After: added}, nil)[0]
}

// removalEdit returns the edit that removes an object of the base revision.
func removalEdit(ctx context.Context, comparison *compare.Comparison, removed *compare.Node) compare.Edit {
	return comparison.CausingEdits(ctx, &compare.Change{Before: removed}, nil)[0]
}

// chartVersionEdit returns the line that selects the new chart of a release.
func chartVersionEdit(upgrade *compare.Upgrade) compare.Edit {
	return upgrade.ChartEdit("", diff.Field{})
}

// editInHead returns the edit at a position in the new revision, as opposed to a line that the change removes.
func editInHead(position repo.Position) compare.Edit {
	return compare.EditAt(position, false)
}

// firstSpecEdit returns the edit of the first changed setting of a resource in the new revision, and the names of
// all changed settings for a message. Fields outside the spec count only if the spec is unchanged.
func firstSpecEdit(
	ctx context.Context,
	comparison *compare.Comparison,
	resource *compare.Node,
) (edit compare.Edit, settings string) {
	change := compare.ChangeOf(resource)
	fields := compare.FilterOrAll(change.Fields, func(f diff.Field) bool { return diff.IsWithin(f.Name, "spec") })
	if len(fields) == 0 {
		return resource.WholeObjectEdit(), "its spec"
	}

	var names []string
	for _, field := range fields {
		if name := settingName(field.Path); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}

	// An implied resource, such as a generated Application, has no manifest in which to look for the field.
	switch {
	case !resource.Implied:
		edit = comparison.CausingEdits(ctx, change, &fields[0])[0]
	case resource.OwnedBy(argocd.KindApplicationSet) && hasExistingOwner(resource) && resource.Owner.SpecChanged():
		edit, _ = firstSpecEdit(ctx, comparison, resource.Owner)
	default:
		edit = editInHead(resource.Entry.Document.Position("spec"))
	}

	return edit, joinNames(names)
}

// settingName shortens the path of a field to the setting that holds it, such as spec.values or spec.source.path.
// Deeper keys belong to the user's values, which may be secret or numerous.
func settingName(path values.Path) string {
	groupsOfSettings := []string{"source", "destination", "syncPolicy", "postBuild"}

	depth := 2
	if len(path) > 1 && slices.Contains(groupsOfSettings, path[1]) {
		depth = 3
	}

	return strings.Join(path[:min(len(path), depth)], ".")
}

// haveSameValue reports whether two objects have equal values at a path.
func haveSameValue(a, b *compare.Node, path ...string) bool {
	return reflect.DeepEqual(a.ValueAt(path...), b.ValueAt(path...))
}
