package values

import (
	"slices"
	"strconv"

	nodes "go.yaml.in/yaml/v3"
)

// maxDuplicates bounds the findings about one text.
const maxDuplicates = 100

// Duplicate is a key that is set again in its map.
type Duplicate struct {
	Path                    Path
	FirstLine, Line, Column int
}

// DuplicatesBelow returns the repeated keys of a document, in the order of its text.
func DuplicatesBelow(n *nodes.Node) []Duplicate {
	if n == nil {
		return nil
	}
	return appendDuplicates(nil, n, nil)
}

func appendDuplicates(out []Duplicate, n *nodes.Node, at Path) []Duplicate {
	if len(at) > NestingLimit { // Only a block that a later one replaces can be deeper.
		return out
	}
	if n.Kind != nodes.MappingNode {
		for i, item := range n.Content {
			out = appendDuplicates(out, item, append(at, strconv.Itoa(i)))
		}
		return out
	}

	lines := map[string]int{}
	for entry := range slices.Chunk(n.Content, 2) {
		if len(out) >= maxDuplicates {
			break
		}

		key := entry[0]
		if len(key.Value) > PathLimit {
			continue
		}
		if first, found := lines[key.Value]; found && key.Value != "<<" {
			out = append(out, Duplicate{
				Path:      slices.Concat(at, Path{key.Value}),
				FirstLine: first,
				Line:      key.Line,
				Column:    key.Column,
			})
		} else {
			lines[key.Value] = key.Line
		}

		out = appendDuplicates(out, entry[1], append(at, key.Value))
	}

	return out
}

// Duplicates returns the first repeated keys of a values file. Decode reports a text that cannot be read.
func Duplicates(text []byte) []Duplicate {
	decoder, err := YAMLNodes(text)
	if err != nil {
		return nil
	}

	var out []Duplicate
	for {
		var document nodes.Node
		if decoder.Decode(&document) != nil {
			return out
		}
		for _, root := range document.Content {
			out = appendDuplicates(out, root, nil)
		}
	}
}
