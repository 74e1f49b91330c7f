package repo

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Position is a line and a column of a file, counted from one. The file is named as the output names it.
type Position struct {
	File         string
	Line, Column int
}

// Located is a finding with its position.
type Located struct {
	Position
	finding.Fault
}

// Position returns the position of a field: that of its key, or of its nearest ancestor in the file.
func (d *Document) Position(field string) Position {
	if d.Problem != nil {
		return d.Problem.Position
	}
	found := values.PathOf(d.Object, field)
	if rest, ok := strings.CutPrefix(field, "spec.template."); ok { // An ApplicationSet may have it in its patch.
		if patched := values.PathOf(d.Object, "spec.templatePatch."+rest); len(patched) > len(found) {
			found = patched
		}
	}
	return d.PositionAt(found)
}

// PositionAt is Position for a path.
func (d *Document) PositionAt(path values.Path) Position {
	found := build.Position{File: d.File, Line: d.offset + 1, Column: 1}
	if d.Built != nil {
		if written, ok := d.Built.Position(path); ok {
			found = written
			found.File = d.snapshot.DisplayPath(written.File)
		}
	} else if d.node != nil && d.node() != nil {
		found = build.Locate(d.File, d.text, d.offset, d.node(), path)
	}
	return Position(found)
}

// VariablePosition returns the line on which a document that was built uses a variable.
func (d *Document) VariablePosition(v build.Variable) Position {
	found := d.Built.VariablePosition(v)
	found.File = d.snapshot.DisplayPath(found.File)
	return Position(found)
}

// IsVariableSetElsewhere reports whether another build of the file that uses an undefined variable sets it, and whether one may.
func (d *Document) IsVariableSetElsewhere(v build.Variable) (sets, maySet bool) {
	return d.snapshot.built.SetsVariable(v.Name, d.Built.VariablePosition(v).File)
}

// Locate returns where the value of a finding about a document was written, which may be a file or
// object that it refers to.
func (r *Snapshot) Locate(d *Document, f finding.Fault) Position {
	if f.Source.Name != "" {
		if found, ok := r.written(d, f.Source); ok && found.File != "" {
			return found
		}
	}
	return d.Position(cmp.Or(f.Source.Reference, f.Field))
}

// written returns where a value of a referenced object or file was written.
func (r *Snapshot) written(d *Document, in values.Source) (Position, bool) {
	if in.Kind == "" {
		return r.position(in.Name, in.Path)
	}
	object, known := r.Cluster(d.Cluster).Find(in.Kind, d.GetNamespace(), in.Name)
	if !known {
		return Position{}, false
	}
	key := cmp.Or(
		values.StringAt(d.Object, append(values.PathOf(d.Object, in.Reference), "valuesKey")...),
		"values.yaml",
	)
	field := "data"
	if texts, ok := object.Object["stringData"].(map[string]any); ok && texts[key] != nil {
		field = "stringData"
	}
	return object.PositionAt(append(values.Path{field, key}, values.PathOf(object.Data[key], in.Path)...)), true
}

// DuplicateKeyFindings returns a finding for each key that is set again in its map, in the order of the file.
func (d *Document) DuplicateKeyFindings() []Located {
	if d.node == nil || d.uniqueKeys {
		return nil
	}

	var out []Located
	for _, key := range values.DuplicatesBelow(d.node()) {
		out = append(out, Located{Position{d.File, d.offset + key.Line, key.Column}, finding.Fault{
			Code:    finding.FieldDuplicate,
			Field:   key.Path.String(),
			Remedy:  "remove one",
			Notes:   []string{"kubectl silently uses the last one"},
			Message: fmt.Sprintf("duplicate key, first set on line %d", d.offset+key.FirstLine),
		}})
	}

	return out
}
