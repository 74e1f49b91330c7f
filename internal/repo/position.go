package repo

import (
	"cmp"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// defaultValuesKey is the key of a ConfigMap or Secret that a valuesFrom entry reads unless it sets valuesKey.
const defaultValuesKey = "values.yaml"

// Position is the place in a file at which a finding is reported. Lines and columns start at 1.
type Position struct {
	// File is the path as the output shows it.
	File   string
	Line   int
	Column int
}

// Located is a fault with its position.
type Located struct {
	Position
	finding.Fault
}

// Locate returns where the user has to edit to fix a fault of a document. For a chart value, that may be in a values
// file, a ConfigMap or a Secret that the document refers to.
func (r *Snapshot) Locate(doc *Document, fault finding.Fault) Position {
	if fault.Source.Name != "" {
		if position, found := r.locateInSource(doc, fault.Source); found && position.File != "" {
			return position
		}
	}

	return doc.Position(cmp.Or(fault.Source.Reference, fault.Field))
}

// Position returns where the key of a field such as "spec.chart.valuesFrom[1].name" is written. For a missing field,
// it returns the nearest ancestor that exists. For a document with a Problem, it returns the problem's position.
func (d *Document) Position(field string) Position {
	if d.Problem != nil {
		return d.Problem.Position
	}

	fieldPath := values.PathOf(d.Object, field)

	// An ApplicationSet may set a field of its template in templatePatch. The longer match wins.
	if templateField, ok := strings.CutPrefix(field, "spec.template."); ok {
		patchPath := values.PathOf(d.Object, "spec.templatePatch."+templateField)
		if len(patchPath) > len(fieldPath) {
			fieldPath = patchPath
		}
	}

	return d.PositionAt(fieldPath)
}

// PositionAt returns where the field at a path is written. For a built document, that may be in a base or a patch.
// It falls back to the start of the document.
func (d *Document) PositionAt(path values.Path) Position {
	if d.Built != nil {
		if position, found := d.Built.Position(path); found {
			return d.snapshot.displayPosition(position)
		}
	} else if d.node != nil && d.node() != nil {
		return Position(build.Locate(d.File, d.text, d.offset, d.node(), path))
	}

	return startOfLine(d.File, d.offset+1)
}

// FileLine returns where the document starts, as FILE:LINE.
func (d *Document) FileLine() string {
	start := d.Position("")

	return fmt.Sprintf("%s:%d", start.File, start.Line)
}

// VariablePosition returns where a built document uses a postBuild variable of Flux.
func (d *Document) VariablePosition(variable build.Variable) Position {
	return d.snapshot.displayPosition(d.Built.VariablePosition(variable))
}

// IsVariableSetElsewhere reports whether another Flux Kustomization that builds the same file sets a variable which
// is undefined for this document. The second result is true if one may set it from a source outside the repository.
func (d *Document) IsVariableSetElsewhere(variable build.Variable) (isSet, mayBeSet bool) {
	file := d.Built.VariablePosition(variable).File

	return d.snapshot.built.SetsVariable(variable.Name, file)
}

// WrittenNamespace returns the name that a built Namespace had before Kustomize renamed it, and where that name is
// written. The name is empty if it is unknown.
func (d *Document) WrittenNamespace() (string, Position) {
	if d.Built == nil {
		return "", Position{}
	}

	name, position := d.Built.WrittenNamespace()

	return name, d.snapshot.displayPosition(position)
}

// DuplicateKeyFindings returns a finding for each key that is repeated in its map, in the order of the file.
func (d *Document) DuplicateKeyFindings() []Located {
	if d.node == nil || d.uniqueKeys {
		return nil
	}

	var findings []Located
	for _, key := range values.DuplicatesBelow(d.node()) {
		findings = append(findings, Located{
			Position: Position{File: d.File, Line: d.offset + key.Line, Column: key.Column},
			Code:     finding.FieldDuplicate,
			Field:    key.Path.String(),
			Message:  fmt.Sprintf("duplicate key, first set on line %d", d.offset+key.FirstLine),
			Remedy:   "merge the two, or remove the wrong one",
			Notes:    []string{"kubectl silently uses the last one"},
		})
	}

	return findings
}

// locateInSource returns where a chart value is written in a file, ConfigMap or Secret that a document refers to.
func (r *Snapshot) locateInSource(doc *Document, origin values.Source) (Position, bool) {
	isFile := origin.Kind == ""
	if isFile {
		position, found := r.locateInFile(origin.Name, origin.Path)
		if origin.Line > 0 {
			position = startOfLine(position.File, origin.Line)
		}
		return position, found
	}

	referenced, found := r.Cluster(doc.Cluster).Find(origin.Kind, doc.GetNamespace(), origin.Name)
	if !found {
		return Position{}, false
	}

	valuesKeyPath := append(values.PathOf(doc.Object, origin.Reference), "valuesKey")
	key := cmp.Or(values.StringAt(doc.Object, valuesKeyPath...), defaultValuesKey)

	dataField := "data"
	if stringData, ok := referenced.Object["stringData"].(map[string]any); ok && stringData[key] != nil {
		dataField = "stringData"
	}

	// The path continues inside the YAML text that is stored under the key.
	pathInText := values.PathOf(referenced.Data[key], origin.Path)
	fullPath := append(values.Path{dataField, key}, pathInText...)

	return referenced.PositionAt(fullPath), true
}

// locateInFile returns where a field is written in a values file or a chart template.
// For an empty field, it returns the file's first syntax error, or else the start of its first document.
func (r *Snapshot) locateInFile(file, field string) (Position, bool) {
	docs := slices.Clone(r.parseForPositions(file))
	if len(docs) == 0 {
		return Position{}, false
	}
	if i := slices.IndexFunc(docs, hasProblem); i >= 0 && field == "" {
		return docs[i].Problem.Position, true
	}

	// MaxFunc returns the first of equal matches, but in a values file the last document wins.
	isTemplate := strings.Contains("/"+file, "/templates/")
	if field != "" && !isTemplate {
		slices.Reverse(docs)
	}

	// A template may hold several resources. Choose the resource that has the longest part of the field's path.
	matchLength := func(doc *Document) int { return len(values.PathOf(doc.Object, field)) }
	bestMatch := slices.MaxFunc(docs, func(a, b *Document) int { return cmp.Compare(matchLength(a), matchLength(b)) })

	return bestMatch.Position(field), true
}

// parseForPositions returns the cached documents of a values file or a chart template, or nil if it is unreadable.
func (r *Snapshot) parseForPositions(file string) []*Document {
	cached, _ := r.parsedFiles.Load(file)
	if docs, ok := cached.([]*Document); ok {
		return docs
	}

	text, err := fs.ReadFile(r.Files, file)
	if err != nil {
		return nil
	}

	displayPath := r.DisplayPath(file)
	docs := documents(source{name: displayPath, text: text, cache: r.Memo()})
	if slices.ContainsFunc(docs, hasProblem) {
		// A template may become valid YAML without its {{ actions }}.
		docs = documents(source{name: displayPath, text: values.Untemplated(text)})
	}

	r.parsedFiles.Store(file, docs)

	return docs
}

// displayPosition converts a position from a build, whose file is relative to the repository's root.
func (r *Snapshot) displayPosition(position build.Position) Position {
	position.File = r.DisplayPath(position.File)

	return Position(position)
}

func startOfLine(file string, line int) Position {
	return Position{File: file, Line: line, Column: 1}
}

func hasProblem(doc *Document) bool {
	return doc.Problem != nil
}
