package values

import (
	"slices"
	"strconv"

	nodes "go.yaml.in/yaml/v3"
)

const (
	// maxDuplicates limits how many duplicates are reported for one text.
	maxDuplicates = 100
	// yamlMergeKey merges another map into a map. Repeating it is not reported.
	yamlMergeKey = "<<"
)

// Duplicate is a key that occurs more than once in a YAML map. Helm silently uses the last value.
type Duplicate struct {
	// Path leads to the key from the root of its document.
	Path Path
	// FirstLine is the line of the key's first occurrence.
	FirstLine int
	// Line is the line of the repeated occurrence.
	Line int
	// Column is the column of the repeated occurrence.
	Column int
}

// Duplicates returns the repeated keys in all documents of a values file, up to maxDuplicates.
// It stops silently at a syntax error, which Decode reports.
func Duplicates(text []byte) []Duplicate {
	decoder, err := YAMLNodes(text)
	if err != nil {
		return nil
	}

	var duplicates []Duplicate
	for {
		var document nodes.Node
		if err := decoder.Decode(&document); err != nil {
			return duplicates // This includes io.EOF after the last document.
		}
		for _, root := range document.Content {
			duplicates = appendDuplicates(duplicates, root, nil)
		}
	}
}

// DuplicatesBelow returns the repeated keys at any depth of a parsed YAML node, in the order of the text.
func DuplicatesBelow(root *nodes.Node) []Duplicate {
	if root == nil {
		return nil
	}
	return appendDuplicates(nil, root, nil)
}

// appendDuplicates appends the repeated keys in and below the node at path.
func appendDuplicates(duplicates []Duplicate, parent *nodes.Node, path Path) []Duplicate {
	// Decode refuses deeper values, so only a block that a later duplicate replaces can exceed the limit.
	if len(path) > NestingLimit {
		return duplicates
	}
	if parent.Kind == nodes.MappingNode {
		return appendMapDuplicates(duplicates, parent, path)
	}

	for i, item := range parent.Content {
		duplicates = appendDuplicates(duplicates, item, append(path, strconv.Itoa(i)))
	}
	return duplicates
}

func appendMapDuplicates(duplicates []Duplicate, mapping *nodes.Node, path Path) []Duplicate {
	firstLines := map[string]int{}

	// The content of a mapping alternates between keys and values.
	for entry := range slices.Chunk(mapping.Content, 2) {
		if len(duplicates) >= maxDuplicates {
			break
		}

		key, value := entry[0], entry[1]
		if len(key.Value) > PathLimit {
			continue
		}

		firstLine, isRepeated := firstLines[key.Value]
		if isRepeated && key.Value != yamlMergeKey {
			duplicates = append(duplicates, Duplicate{
				Path:      slices.Concat(path, Path{key.Value}),
				FirstLine: firstLine,
				Line:      key.Line,
				Column:    key.Column,
			})
		} else {
			firstLines[key.Value] = key.Line
		}

		duplicates = appendDuplicates(duplicates, value, append(path, key.Value))
	}

	return duplicates
}
