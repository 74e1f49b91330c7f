package repo

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	nodes "go.yaml.in/yaml/v3"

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
	found := pathOf(d.Object, field)
	if rest, ok := strings.CutPrefix(field, "spec.template."); ok { // An ApplicationSet may have it in its patch.
		if patched := pathOf(d.Object, "spec.templatePatch."+rest); len(patched) > len(found) {
			found = patched
		}
	}
	return d.At(found)
}

// At is Position for a path.
func (d *Document) At(path values.Path) Position {
	found := build.Position{File: d.File, Line: d.offset + 1, Column: 1}
	if d.Built != nil {
		if written, ok := d.Built.Position(path); ok {
			found = written
			found.File = d.snapshot.Display(written.File)
		}
	} else if d.node != nil {
		found = build.Locate(d.File, d.text, d.offset, d.node, path)
	}
	return Position(found)
}

// pathOf returns the path of a field, as far as the value has it. It leads on into a text that holds YAML.
func pathOf(value any, field string) values.Path {
	var path values.Path
	for field != "" {
		if text, ok := value.(string); ok {
			tree, err := values.Decode([]byte(text))
			if err != nil {
				tree, err = values.Decode(values.Untemplated([]byte(text)))
			}
			if err != nil {
				break
			}
			value = tree
		}
		name, below, rest, ok := step(value, field)
		if !ok {
			break
		}
		path, value, field = append(path, name), below, rest
	}
	return path
}

// step follows the first part of a field.
func step(value any, field string) (name string, below any, rest string, ok bool) {
	if list, isList := value.([]any); isList {
		name, rest, ok = bracket(field)
		i, err := strconv.Atoi(name)
		if !ok || err != nil || i < 0 || i >= len(list) {
			return "", nil, "", false
		}
		return name, list[i], rest, true
	}
	table, _ := value.(map[string]any)
	if name, rest, ok = bracket(field); ok {
		below, ok = table[name]
		return name, below, rest, ok
	}
	// A key may contain dots and brackets, so the longest match wins.
	for end := len(field); end > 0; end = strings.LastIndexAny(field[:end], ".[") {
		if below, ok := table[field[:end]]; ok {
			return field[:end], below, strings.TrimPrefix(field[end:], "."), true
		}
	}
	return "", nil, "", false
}

// bracket splits [0], ["a.b"] or [a.b] off a field.
func bracket(field string) (name, rest string, ok bool) {
	inside, ok := strings.CutPrefix(field, "[")
	if !ok {
		return "", "", false
	}
	if quoted, err := strconv.QuotedPrefix(inside); err == nil {
		name, err = strconv.Unquote(quoted)
		rest, ok = strings.CutPrefix(inside[len(quoted):], "]")
		return name, strings.TrimPrefix(rest, "."), ok && err == nil
	}
	name, rest, ok = strings.Cut(inside, "]")
	return name, strings.TrimPrefix(rest, "."), ok
}

// Locate returns where the value of a finding about a document was written, which may be a file or object that it refers to.
func (r *Snapshot) Locate(d *Document, f finding.Fault) Position {
	if f.Source.Name != "" {
		if found, ok := r.written(d, f.Source); ok {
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
	key := "values.yaml"
	if entry, ok := lookup(d.Object, pathOf(d.Object, in.Reference)).(map[string]any); ok {
		named, _ := entry["valuesKey"].(string)
		key = cmp.Or(named, key)
	}
	field := "data"
	if texts, ok := object.Object["stringData"].(map[string]any); ok && texts[key] != nil {
		field = "stringData"
	}
	return object.At(append(values.Path{field, key}, pathOf(object.Data[key], in.Path)...)), true
}

// lookup returns the value at a path that pathOf found.
func lookup(value any, path values.Path) any {
	for _, name := range path {
		switch at := value.(type) {
		case map[string]any:
			value = at[name]
		case []any:
			i, _ := strconv.Atoi(name)
			value = at[i]
		default:
			return nil
		}
	}
	return value
}

func itemNode(list *nodes.Node, i int) *nodes.Node {
	for k := 0; list != nil && k+1 < len(list.Content); k += 2 {
		if items := list.Content[k+1]; list.Content[k].Value == "items" && i < len(items.Content) {
			return items.Content[i]
		}
	}
	return nil
}

// Duplicates returns a finding for each key that is set again in its map, in the order of the file.
func (d *Document) Duplicates() []Located {
	var out []Located
	var visit func(n *nodes.Node, p values.Path)
	visit = func(n *nodes.Node, p values.Path) {
		if n == nil {
			return
		}
		lines := map[string]int{}
		for i, child := range n.Content {
			step := strconv.Itoa(i)
			if n.Kind == nodes.MappingNode {
				if i%2 == 1 {
					continue
				}
				step, child = child.Value, n.Content[i+1]
				key := n.Content[i]
				if line, found := lines[step]; found && step != "<<" {
					path := append(append(values.Path{}, p...), step)
					out = append(out, Located{Position{d.File, d.offset + key.Line, key.Column}, finding.Fault{
						Code: finding.FieldDuplicate, Field: path.String(),
						Message: fmt.Sprintf("duplicate key, first set on line %d; kubectl silently uses the last one, so remove one", d.offset+line),
					}})
				} else {
					lines[step] = key.Line
				}
			}
			visit(child, append(append(values.Path{}, p...), step))
		}
	}
	visit(d.node, nil)
	return out
}
