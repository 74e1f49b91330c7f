package compare

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Edit is a place where the change was written.
type Edit struct {
	Cause Cause
	// Position and origin are where a finding about it stands: in the new revision, if that still has the resource.
	Position repo.Position
	Origin   values.Origin
	// InChart marks an edit of a chart, which other releases may share.
	InChart bool
	// value is the path of the chart value that it sets, unless that is a boolean.
	value values.Path
}

// EditAt returns the edit of one line. Removed says that the position counts in the base.
func EditAt(p repo.Position, removed bool) Edit {
	return Edit{Cause: Cause{File: p.File, Line: p.Line, Removed: removed}, Position: p}
}

// EditedLine is a line that the other revision does not have at that place.
type EditedLine struct {
	repo.Position
	text string
}

// isProse reports whether the line is a comment, other than an item of a list that is commented out.
func (l EditedLine) isProse() bool {
	comment, found := strings.CutPrefix(strings.TrimSpace(l.text), "#")
	return found && !strings.HasPrefix(strings.TrimLeft(comment, "# "), "- ")
}

// EditedLines takes a file as the output names it.
func (s *Side) EditedLines(file string) []EditedLine {
	if found, ok := s.edited.Load(file); ok {
		return found.([]EditedLine)
	}

	name, _ := s.Snapshot.Inside(file)
	read := func(from *Side) []string {
		data, _ := fs.ReadFile(from.Snapshot.Files, name) // A missing file has no lines.
		return slices.Collect(strings.Lines(string(data)))
	}
	lines := read(s)
	numbers := diff.ChangedLines(read(s.Other), lines)
	out := make([]EditedLine, len(numbers))
	for i, number := range numbers {
		out[i] = EditedLine{repo.Position{File: file, Line: number, Column: 1}, lines[number-1]}
	}

	s.edited.Store(file, out)
	return out
}

// editedValue returns the first edited line of a value whose key is at a position.
func (s *Side) editedValue(p repo.Position, value any) (repo.Position, bool) {
	text, _ := value.(string)
	lines := s.EditedLines(p.File)
	i, _ := slices.BinarySearchFunc(lines, p.Line, func(l EditedLine, number int) int { return l.Line - number })
	if i < len(lines) {
		line := lines[i]
		if line.Line == p.Line {
			return p, true
		}
		if strings.Contains(text, "\n") && line.Line <= p.Line+strings.Count(text, "\n")+1 {
			return line.Position, true
		}
	}
	return p, false
}

// search returns the first edited line of some files that has a hint, trying the hints in order.
// The receiver is the new revision.
func (s *Side) search(files []string, hints ...string) (Edit, bool) {
	for _, hint := range hints {
		for _, in := range []*Side{s, s.Other} {
			for _, file := range files {
				for _, line := range in.EditedLines(file) {
					if strings.Contains(line.text, hint) && !line.isProse() {
						return EditAt(line.Position, in != s), true
					}
				}
			}
		}
	}
	return Edit{}, false
}

// locate chooses the line that changes a field of a resource of the new revision: the one that sets
// it now, the one that set it before, or one that it takes its value from, such as a variable or an
// anchor.
func (n *Node) locate(f diff.Field, before, after repo.Position) Edit {
	if p, ok := n.Side.editedValue(after, f.After); ok && f.After != nil {
		return EditAt(p, false)
	}

	out := EditAt(after, false)
	if p, ok := n.Side.Other.editedValue(before, f.Before); ok && f.Before != nil {
		out.Cause = EditAt(p, true).Cause
		return out
	}

	text := fmt.Sprint(f.After)
	hints := []string{text, text[strings.LastIndex(text, ":")+1:], path.Base(after.File), path.Base(before.File)}
	if found, ok := n.Side.search(append([]string{after.File}, n.inputs()...), hints...); ok {
		out.Cause = found.Cause
		if !found.Cause.Removed {
			out.Position = found.Position
		}
	}

	return out
}

// inputs returns the files of the builds that lead to an object.
func (n *Node) inputs() []string {
	var files []string
	for at := range n.SelfAndOwners() {
		if built := at.Entry.Document.Built; built != nil && at.Release == nil {
			for _, name := range built.Inputs {
				files = append(files, n.Side.Snapshot.DisplayPath(name))
			}
		}
	}
	return files
}

// firstItem narrows a changed list to the first item that differs.
func firstItem(f diff.Field) diff.Field {
	before, wasList := f.Before.([]any)
	after, isList := f.After.([]any)
	if !wasList || !isList {
		return f
	}
	i := 0
	for i < min(len(before), len(after)) && reflect.DeepEqual(before[i], after[i]) {
		i++
	}
	f.Path, f.OldPath = append(slices.Clip(f.Path), strconv.Itoa(i)), append(slices.Clip(f.OldPath), strconv.Itoa(i))
	return f
}

// manifestFieldEdit returns the edit of a field of a plain manifest.
func (n *Node) manifestFieldEdit(f diff.Field) Edit {
	f = firstItem(f)
	out := n.locate(f, n.InOtherRevision.Entry.Document.PositionAt(f.OldPath), n.Entry.Document.PositionAt(f.Path))
	out.Origin.Field = f.Path.String()
	return out
}

// FieldEdit returns the edit of a field of the resource of a release that both revisions have.
func (r *ReleaseNode) FieldEdit(field string) Edit {
	if r.Resource.OwnedBy(argocd.KindApplicationSet) && !strings.HasPrefix(field, "spec.template.") {
		field = "spec.template." + field
	}
	fault := finding.Fault{Field: field}
	value := cmp.Or(r.Resource.StringAt(strings.Split(field, ".")...), field)
	out := r.Resource.locate(diff.Field{
		Before: value,
		After:  value,
	}, cmp.Or(r.InOtherRevision, r).Entry.Locate(fault), r.Entry.Locate(fault))
	out.Origin.Field = field
	return out
}

// WholeObjectEdit returns the edit that adds or removes a written object: its own lines, or the line that
// lists its file or folder.
func (n *Node) WholeObjectEdit() Edit {
	if at, ok := n.generatorEdit(); ok {
		return at
	}

	name := n.Entry.Document.Position("metadata.name")
	for _, p := range []repo.Position{name, n.Entry.Document.Position("metadata.namespace")} {
		if _, edited := n.Side.editedValue(p, nil); edited {
			return EditAt(p, n.Side.IsBase)
		}
	}

	if n.Owner != nil && n.Owner.InOtherRevision == nil && n.Owner.Release == nil {
		return n.Owner.WholeObjectEdit()
	}

	head := n.Side
	if head.IsBase {
		head = head.Other
	}

	hints := append(n.Side.variablesAt(name), path.Base(name.File), n.ID.Name, path.Base(path.Dir(name.File)), "")
	if n.Side == head { // An object whose own lines stay is often added by getting another name.
		hints = slices.Insert(hints, len(hints)-3, "namePrefix", "nameSuffix")
	}

	files := append(n.inputs(), name.File)
	if n.stopsApplyingItself() && n.InOtherRevision != nil && len(n.InOtherRevision.Children()) > 0 {
		files = append(files, n.InOtherRevision.Children()[0].inputs()...)
	}
	if found, ok := head.search(files, hints...); ok {
		return found
	}

	return EditAt(name, n.Side.IsBase)
}

var variableName = regexp.MustCompile(`\$\{(\w+)`)

// variablesAt returns the variables of Flux in a line, each as the key that sets it.
func (s *Side) variablesAt(p repo.Position) []string {
	name, _ := s.Snapshot.Inside(p.File)
	text, _ := fs.ReadFile(s.Snapshot.Files, name) // A missing file has no lines.
	lines := strings.Split(string(text), "\n")
	if p.Line < 1 || p.Line > len(lines) {
		return nil
	}
	found := variableName.FindAllStringSubmatch(lines[p.Line-1], -1)
	keys := make([]string, len(found))
	for i, match := range found {
		keys[i] = match[1] + ":"
	}
	return keys
}

// generatorEdit returns the edit of the ApplicationSet that adds or removes an Application.
func (n *Node) generatorEdit() (Edit, bool) {
	if !n.Implied || !n.OwnedBy(argocd.KindApplicationSet) || n.Owner.InOtherRevision == nil || n.Owner.Implied ||
		n.Owner.Release != nil {
		return Edit{}, false
	}
	set := n.Owner
	if set.Side.IsBase {
		set = set.InOtherRevision
	}
	for _, f := range diff.Fields(set.InOtherRevision.Object, set.Object) {
		if f.Name == "spec.template.metadata.name" || diff.IsWithin(f.Name, "spec.generators") {
			return set.manifestFieldEdit(f), true
		}
	}
	return Edit{}, false
}

// MoveToReplacementLine moves an edit that removes a line of a chart in the repository to the line that
// takes its place, if there is one.
func (c *Comparison) MoveToReplacementLine(at Edit) Edit {
	if !at.InChart || !at.Cause.Removed {
		return at
	}
	name, _ := c.Base.Snapshot.Inside(at.Cause.File)
	if lines := c.Head.EditedLines(c.Head.Snapshot.DisplayPath(name)); len(lines) > 0 {
		distance := func(line EditedLine) int { return max(line.Line-at.Cause.Line, at.Cause.Line-line.Line) }
		at.Position = slices.MinFunc(lines, func(a, b EditedLine) int { return distance(a) - distance(b) }).Position
	}
	return at
}
