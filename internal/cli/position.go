package cli

import (
	"cmp"
	"strconv"
	"strings"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// position is a line and a column of a file, counted from one.
type position struct {
	file         string
	line, column int
}

// position returns the position of a field: that of its key, or of its nearest ancestor in the file.
func (d document) position(field string) position {
	if d.unreadable != nil {
		return d.unreadable.at
	}
	found := pathOf(d.Object, field)
	if rest, ok := strings.CutPrefix(field, "spec.template."); ok { // An ApplicationSet may have it in its patch.
		if patched := pathOf(d.Object, "spec.templatePatch."+rest); len(patched) > len(found) {
			found = patched
		}
	}
	return d.at(found)
}

// at is position for a path.
func (d document) at(path values.Path) position {
	found := build.Position{File: d.file, Line: d.offset + 1, Column: 1}
	if d.built != nil {
		if written, ok := d.built.Position(path); ok {
			found = written
			found.File = d.repository.display(written.File)
		}
	} else if d.node != nil {
		found = build.Locate(d.file, d.text, d.offset, d.node, path)
	}
	return position{found.File, found.Line, found.Column}
}

// pathOf returns the path of a field, as far as the value has it. It leads on into a text that holds YAML. Text in parentheses, about a
// referenced object, is ignored.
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

// locate returns faults with their positions.
func (in *input) locate(d document, faults []finding.Fault) []located {
	out := make([]located, len(faults))
	for i, f := range faults {
		out[i] = located{in.position(d, f.Field), f}
	}
	return out
}

// position returns where a field of a document was written. A value that a referenced object sets was written there.
func (in *input) position(d document, field string) position {
	if reference, source, path, ok := values.SplitField(field); ok {
		if found, ok := in.written(d, reference, source, path); ok {
			return found
		}
	}
	return d.position(field)
}

// written returns where a value of a referenced object or file was written.
func (in *input) written(d document, reference, source, path string) (position, bool) {
	kind, name, isObject := strings.Cut(source, " ")
	if !isObject {
		return in.files.position(source, path)
	}
	object, known := in.clusters[d.cluster].resources.find(kind, d.namespace(), name)
	if !known {
		return position{}, false
	}
	key := "values.yaml"
	if entry, ok := lookup(d.Object, pathOf(d.Object, reference)).(map[string]any); ok {
		named, _ := entry["valuesKey"].(string)
		key = cmp.Or(named, key)
	}
	field := "data"
	if texts, ok := object.Object["stringData"].(map[string]any); ok && texts[key] != nil {
		field = "stringData"
	}
	return object.at(append(values.Path{field, key}, pathOf(object.data[key], path)...)), true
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

// duplicateKey is a key that is set again in the same map.
type duplicateKey struct {
	field string
	at    position
	first int
}

// duplicates returns the duplicate keys in the order of the file.
func (d document) duplicates() []duplicateKey {
	var out []duplicateKey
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
					out = append(out, duplicateKey{path.String(), position{d.file, d.offset + key.Line, key.Column}, d.offset + line})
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
