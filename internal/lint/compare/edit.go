package compare

import (
	"cmp"
	"fmt"
	"path"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Edit is the line of a file that causes a change in a cluster. Findings are reported there, so that a reviewer sees
// them beside the edited line, even if the affected object is rendered or built from other files.
type Edit struct {
	// Cause is the edited line as the diff names it. It may be a removed line of the base revision.
	Cause Cause
	// Position is where a finding is reported. It is in the head revision, if that still has the resource.
	Position repo.Position
	// Origin is the field or the source of values that the finding names.
	Origin values.Origin
	// InChart is true for an edit of a chart, which other releases may share.
	InChart bool
	// namesCredential is true if the line sets a Helm value that is named like a credential, and is no boolean.
	namesCredential bool
}

// EditAt returns the edit of one line. If removed is true, the position refers to the base revision.
func EditAt(position repo.Position, removed bool) Edit {
	return Edit{Cause: Cause{File: position.File, Line: position.Line, Removed: removed}, Position: position}
}

func editInHead(position repo.Position) Edit { return EditAt(position, false) }

func editInBase(position repo.Position) Edit { return EditAt(position, true) }

// withCause returns a copy of e that names the line of another edit as its cause. The position of the finding follows,
// unless that line is removed.
func (e Edit) withCause(other Edit) Edit {
	e.Cause = other.Cause
	if !other.Cause.Removed {
		e.Position = other.Position
	}

	return e
}

// setsSecret reports whether the edited value comes from a sensitive source, or is named like a credential.
func (e Edit) setsSecret() bool { return e.Origin.Sensitive || e.namesCredential }

// FieldEdit returns the edit of a field, such as "spec.postRenderers", in the resource that declares the release.
func (r *ReleaseNode) FieldEdit(field string) Edit {
	// The fields of a generated Application are written in the template of its ApplicationSet.
	if r.Resource.OwnedBy(argocd.KindApplicationSet) && !strings.HasPrefix(field, "spec.template.") {
		field = "spec.template." + field
	}

	fault := finding.Fault{Field: field}
	oldRelease := cmp.Or(r.InOtherRevision, r)
	oldPosition := oldRelease.Entry.Locate(fault)
	newPosition := r.Entry.Locate(fault)

	hint := r.Resource.StringAt(strings.Split(field, ".")...)
	if hint == "" {
		hint = field
	}

	edit := r.Resource.locateFieldEdit(diff.Field{Before: hint, After: hint}, oldPosition, newPosition)
	edit.Origin.Field = field

	return edit
}

// manifestFieldEdit returns the edit of a field of a head object that no chart renders.
func (n *Node) manifestFieldEdit(field diff.Field) Edit {
	field = narrowToChangedItem(field)
	oldPosition := n.InOtherRevision.Entry.Document.PositionAt(field.OldPath)
	newPosition := n.Entry.Document.PositionAt(field.Path)

	edit := n.locateFieldEdit(field, oldPosition, newPosition)
	edit.Origin.Field = field.Path.String()

	return edit
}

// locateFieldEdit returns the edited line that changes a field of a head resource. It prefers the line that sets the
// field in the head, and then the line that set it in the base.
func (n *Node) locateFieldEdit(field diff.Field, oldPosition, newPosition repo.Position) Edit {
	addedLine, isAdded := n.Side.findEditedValue(newPosition, field.After)
	if isAdded && field.After != nil {
		return editInHead(addedLine)
	}

	edit := editInHead(newPosition)

	removedLine, isRemoved := n.Side.Other.findEditedValue(oldPosition, field.Before)
	if isRemoved && field.Before != nil {
		return edit.withCause(editInBase(removedLine))
	}

	// The value comes from elsewhere, such as a variable, a YAML anchor or a patch that the build now lists.
	newValue := fmt.Sprint(field.After)
	hints := []string{newValue, afterLastColon(newValue), path.Base(newPosition.File), path.Base(oldPosition.File)}
	files := append([]string{newPosition.File}, n.buildInputs()...)
	if cause, found := n.Side.findEdit(files, hints...); found {
		return edit.withCause(cause)
	}

	return edit
}

// buildInputs returns the files from which the object and its owners are built, named as in the command's output.
func (n *Node) buildInputs() []string {
	var files []string
	for current := range n.SelfAndOwners() {
		built := current.Entry.Document.Built
		if built == nil || current.Release != nil {
			continue
		}

		for _, name := range built.Inputs {
			files = append(files, n.Side.Snapshot.DisplayPath(name))
		}
	}

	return files
}

// narrowToChangedItem extends the paths of a changed list by the index of the first item that differs.
// It returns any other field as it is.
func narrowToChangedItem(field diff.Field) diff.Field {
	oldItems, wasList := field.Before.([]any)
	newItems, isList := field.After.([]any)
	if !wasList || !isList {
		return field
	}

	i := 0
	for i < min(len(oldItems), len(newItems)) && reflect.DeepEqual(oldItems[i], newItems[i]) {
		i++
	}

	field.Path = append(slices.Clip(field.Path), strconv.Itoa(i))
	field.OldPath = append(slices.Clip(field.OldPath), strconv.Itoa(i))

	return field
}

// WholeObjectEdit returns the edit that adds or removes a manifest. That is a line of the manifest itself, or a line
// elsewhere, such as the entry of a kustomization file that lists it.
func (n *Node) WholeObjectEdit() Edit {
	if edit, found := n.findGeneratorEdit(); found {
		return edit
	}

	namePosition := n.Entry.Document.Position("metadata.name")
	namespacePosition := n.Entry.Document.Position("metadata.namespace")
	for _, position := range []repo.Position{namePosition, namespacePosition} {
		if _, isEdited := n.Side.findEditedValue(position, nil); isEdited {
			return EditAt(position, n.Side.IsBase)
		}
	}

	isOwnerAddedOrRemoved := n.Owner != nil && n.Owner.InOtherRevision == nil
	if isOwnerAddedOrRemoved && n.Owner.Release == nil {
		return n.Owner.WholeObjectEdit()
	}

	if edit, found := n.findIndirectEdit(namePosition); found {
		return edit
	}

	return EditAt(namePosition, n.Side.IsBase)
}

// findIndirectEdit searches the build of a manifest for the line that adds, removes or renames the manifest.
func (n *Node) findIndirectEdit(namePosition repo.Position) (Edit, bool) {
	file := namePosition.File

	hints := append(n.Side.variableKeysAt(namePosition), path.Base(file))
	if !n.Side.IsBase {
		// An object whose own lines are unchanged is often new only because it gets another name.
		hints = append(hints, "namePrefix", "nameSuffix")
	}
	hints = append(hints, n.ID.Name, path.Base(path.Dir(file)), anyLine)

	files := append(n.buildInputs(), file)
	if n.stopsApplyingItself() && n.InOtherRevision != nil {
		// The resource has left its own build, so only the other objects of that build lead to the new files.
		if children := n.InOtherRevision.Children(); len(children) > 0 {
			files = append(files, children[0].buildInputs()...)
		}
	}

	head := n.Side
	if head.IsBase {
		head = head.Other
	}

	return head.findEdit(files, hints...)
}

// findGeneratorEdit returns the edit of an ApplicationSet's generators or name template that adds or removes a
// generated Application.
func (n *Node) findGeneratorEdit() (Edit, bool) {
	if !n.Implied || !n.OwnedBy(argocd.KindApplicationSet) {
		return Edit{}, false
	}

	isSetInFile := !n.Owner.Implied && n.Owner.Release == nil
	if !isSetInFile || n.Owner.InOtherRevision == nil {
		return Edit{}, false
	}

	set := n.ownerInHead()
	for _, field := range diff.Fields(set.InOtherRevision.Object, set.Object) {
		if field.Name == "spec.template.metadata.name" || diff.IsWithin(field.Name, "spec.generators") {
			return set.manifestFieldEdit(field), true
		}
	}

	return Edit{}, false
}

// MoveToReplacementLine moves the position of a removed chart line to the nearest added line of the same file, if there
// is one. It returns any other edit as it is.
func (c *Comparison) MoveToReplacementLine(edit Edit) Edit {
	if !edit.InChart || !edit.Cause.Removed {
		return edit
	}

	headFile := c.Head.Snapshot.DisplayPath(c.Base.repositoryPath(edit.Cause.File))
	addedLines := c.Head.EditedLines(headFile)
	if len(addedLines) == 0 {
		return edit
	}

	distance := func(line EditedLine) int { return max(line.Line-edit.Cause.Line, edit.Cause.Line-line.Line) }
	nearest := slices.MinFunc(addedLines, func(a, b EditedLine) int { return distance(a) - distance(b) })
	edit.Position = nearest.Position

	return edit
}
