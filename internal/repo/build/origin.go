package build

import (
	"bytes"
	"slices"
	"strings"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// place says where a YAML text stands: its file, and the lines and columns before it. The source is the text of the whole file.
type place struct {
	file         string
	source       []byte
	line, column int
}

// origin is a value where a person wrote it.
type origin struct {
	place
	// key leads to the value from parent; it is empty for an item of a list.
	key string
	// at has the position of the value: the node of its key, or that of an item of a list.
	at     *nodes.Node
	value  *nodes.Node
	parent *origin
}

func (o *origin) child(key string, at, value *nodes.Node) *origin {
	return &origin{place: o.place, key: key, at: at, value: value, parent: o}
}

// descend follows a path below the value as far as it is written, also into a text that holds YAML.
func (o *origin) descend(path values.Path) *origin {
	for _, name := range path {
		in := o
		at, value, ok := child(in.value, name)
		if !ok {
			if in = o.inside(); in == nil {
				break
			}
			if at, value, ok = child(in.value, name); !ok {
				break
			}
		}
		o = in.child(name, at, value)
	}
	return o
}

// inside returns the map that a block of text or a whole file holds, such as the values.yaml of a ConfigMap; nil for any other value.
func (o *origin) inside() *origin {
	in, text := place{file: o.file, source: o.source}, o.source
	if o.value != nil {
		v := target(o.value)
		if v.Kind != nodes.ScalarNode || v.Style&nodes.LiteralStyle == 0 {
			return nil
		}
		in, text = o.within(), []byte(v.Value)
	}
	roots, err := parse(text)
	if err != nil {
		roots, err = parse(values.Untemplated(text))
	}
	if err != nil || len(roots) != 1 {
		return nil
	}
	return &origin{place: in, at: roots[0], value: roots[0], parent: o}
}

// ancestor returns the origin that path leads away from, and false if the keys of the file are not those of the path.
func (o *origin) ancestor(path values.Path) (*origin, bool) {
	for _, name := range slices.Backward(path) {
		if o.parent == nil || o.key != "" && o.key != name {
			return nil, false
		}
		o = o.parent
	}
	return o, true
}

func (o *origin) position() Position {
	if o.at == nil {
		return Position{File: o.file, Line: o.line + 1, Column: o.column + 1}
	}
	return Position{File: o.file, Line: o.line + o.at.Line, Column: o.column + o.at.Column}
}

// within returns the place of the text that the value holds, such as an inline patch.
func (o *origin) within() place {
	v := target(o.value)
	line := o.line + v.Line
	if v.Style&(nodes.LiteralStyle|nodes.FoldedStyle) == 0 {
		if !strings.Contains(v.Value, "\n") {
			return place{o.file, o.source, o.position().Line - 1, 0}
		}
		line--
	}
	return place{o.file, o.source, line, indentation(o.source, line+1, v.Value)}
}

// indentation returns how many columns a block of text is indented in its file.
func indentation(source []byte, line int, text string) int {
	number := 0
	first, _, _ := strings.Cut(text, "\n")
	for written := range bytes.Lines(source) {
		if number++; number == line {
			return max(0, leadingSpaces(string(written))-leadingSpaces(first))
		}
	}
	return 0
}

func leadingSpaces(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }
