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

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// edit is a place where the change was written.
type edit struct {
	cause Cause
	// position and origin are where a finding about it stands: in the new revision, if that still has the resource.
	position repo.Position
	origin   values.Origin
	// inChart marks an edit of a chart, which other releases may share.
	inChart bool
	// value is the path of the chart value that it sets, unless that is a boolean.
	value values.Path
}

func editAt(p repo.Position, removed bool) edit {
	return edit{cause: Cause{File: p.File, Line: p.Line, Removed: removed}, position: p}
}

// editedLine is a line that the other revision does not have at that place.
type editedLine struct {
	repo.Position
	text string
}

// isProse reports whether the line is a comment, other than an item of a list that is commented out.
func (l editedLine) isProse() bool {
	comment, found := strings.CutPrefix(strings.TrimSpace(l.text), "#")
	return found && !strings.HasPrefix(strings.TrimLeft(comment, "# "), "- ")
}

// editedLines takes a file as the output names it.
func (s *side) editedLines(file string) []editedLine {
	if found, ok := s.edited.Load(file); ok {
		return found.([]editedLine)
	}
	name, _ := s.Snapshot.Inside(file)
	read := func(from *side) []string {
		data, _ := fs.ReadFile(from.Snapshot.Files, name) // A missing file has no lines.
		return slices.Collect(strings.Lines(string(data)))
	}
	lines := read(s)
	numbers := diff.ChangedLines(read(s.other), lines)
	out := make([]editedLine, len(numbers))
	for i, number := range numbers {
		out[i] = editedLine{repo.Position{File: file, Line: number, Column: 1}, lines[number-1]}
	}
	s.edited.Store(file, out)
	return out
}

// editedValue returns the first edited line of a value whose key is at a position.
func (s *side) editedValue(p repo.Position, value any) (repo.Position, bool) {
	text, _ := value.(string)
	for _, line := range s.editedLines(p.File) {
		if line.Line == p.Line {
			return p, true
		}
		if line.Line > p.Line && strings.Contains(text, "\n") && line.Line <= p.Line+strings.Count(text, "\n")+1 {
			return line.Position, true
		}
	}
	return p, false
}

// search returns the first edited line of some files that has a hint, trying the hints in order. The receiver is the new revision.
func (s *side) search(files []string, hints ...string) (edit, bool) {
	for _, hint := range hints {
		for _, in := range []*side{s, s.other} {
			for _, file := range files {
				for _, line := range in.editedLines(file) {
					if strings.Contains(line.text, hint) && !line.isProse() {
						return editAt(line.Position, in != s), true
					}
				}
			}
		}
	}
	return edit{}, false
}

// locate chooses the line that changes a field of a resource of the new revision: the one that sets it now, the one that set it
// before, or one that it takes its value from, such as a variable or an anchor.
func (n *node) locate(f diff.Field, before, after repo.Position) edit {
	if p, ok := n.side.editedValue(after, f.After); ok && f.After != nil {
		return editAt(p, false)
	}
	out := editAt(after, false)
	if p, ok := n.side.other.editedValue(before, f.Before); ok && f.Before != nil {
		out.cause = editAt(p, true).cause
		return out
	}
	text := fmt.Sprint(f.After)
	hints := []string{text, text[strings.LastIndex(text, ":")+1:], path.Base(after.File), path.Base(before.File)}
	if found, ok := n.side.search(append([]string{after.File}, n.inputs()...), hints...); ok {
		if out.cause = found.cause; !found.cause.Removed {
			out.position = found.position
		}
	}
	return out
}

// inputs returns the files of the builds that lead to an object.
func (n *node) inputs() []string {
	var files []string
	for at := range n.chain() {
		if built := at.entry.Document.Built; built != nil && at.release == nil {
			for _, name := range built.Inputs {
				files = append(files, n.side.Snapshot.Display(name))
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

// written returns the edit of a field of a plain manifest.
func (n *node) written(f diff.Field) edit {
	f = firstItem(f)
	out := n.locate(f, n.twin.entry.Document.At(f.OldPath), n.entry.Document.At(f.Path))
	out.origin.Field = f.Path.String()
	return out
}

// fieldEdit returns the edit of a field of the resource of a release that both revisions have.
func (r *release) fieldEdit(field string) edit {
	if r.resource.ownedBy(kindApplicationSet) && !strings.HasPrefix(field, "spec.template.") {
		field = "spec.template." + field
	}
	fault, value := finding.Fault{Field: field}, cmp.Or(r.resource.text(strings.Split(field, ".")...), field)
	out := r.resource.locate(diff.Field{Before: value, After: value}, cmp.Or(r.twin, r).entry.Locate(fault), r.entry.Locate(fault))
	out.origin.Field = field
	return out
}

// whole returns the edit that adds or removes a written object: its own lines, or the line that lists its file or folder.
func (n *node) whole() edit {
	if at, ok := n.generatorEdit(); ok {
		return at
	}
	name := n.entry.Document.Position("metadata.name")
	for _, p := range []repo.Position{name, n.entry.Document.Position("metadata.namespace")} {
		if _, edited := n.side.editedValue(p, nil); edited {
			return editAt(p, n.side.isBase)
		}
	}
	if n.owner != nil && n.owner.twin == nil && n.owner.release == nil {
		return n.owner.whole()
	}
	head := n.side
	if head.isBase {
		head = head.other
	}
	hints := append(n.side.variablesAt(name), path.Base(name.File), n.id.name, path.Base(path.Dir(name.File)), "")
	if n.side == head { // An object whose own lines stay is often added by getting another name.
		hints = slices.Insert(hints, len(hints)-3, "namePrefix", "nameSuffix")
	}
	if found, ok := head.search(append(n.inputs(), name.File), hints...); ok {
		return found
	}
	return editAt(name, n.side.isBase)
}

var variableName = regexp.MustCompile(`\$\{(\w+)`)

// variablesAt returns the variables of Flux in a line, each as the key that sets it.
func (s *side) variablesAt(p repo.Position) []string {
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
func (n *node) generatorEdit() (edit, bool) {
	if !n.implied || !n.ownedBy(kindApplicationSet) || n.owner.twin == nil || n.owner.implied || n.owner.release != nil {
		return edit{}, false
	}
	set := n.owner
	if set.side.isBase {
		set = set.twin
	}
	for _, f := range diff.Fields(set.twin.Object, set.Object) {
		if f.Name == "spec.template.metadata.name" || diff.Within(f.Name, "spec.generators") {
			return set.written(f), true
		}
	}
	return edit{}, false
}
