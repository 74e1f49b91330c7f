package build

import (
	"strconv"
	"strings"
	"unicode/utf8"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// directObject converts a parsed YAML document straight to JSON types. It is a fast path: the libraries of
// kubectl and Kustomize would print the document and parse it again.
//
// It only handles syntax on which all those libraries agree. For anything else, such as 0x1f or an unquoted yes,
// it returns nil, and the caller must use the library.
func directObject(root *nodes.Node) map[string]any {
	const inFlow = false
	value, ok := convertNode(root, inFlow)
	if !ok {
		return nil
	}

	object, _ := value.(map[string]any)
	return object
}

// directResource is like directObject, but also returns nil if Kustomize might refuse or normalize the resource.
func directResource(root *nodes.Node) map[string]any {
	object := directObject(root)

	kind := values.StringAt(object, "kind")
	if kind == "" || strings.HasSuffix(kind, "List") {
		return nil
	}

	metadata, _ := object["metadata"].(map[string]any)
	if values.StringAt(metadata, "name") == "" || hasNullItem(root) || hasUnusualAnnotations(metadata) {
		return nil
	}
	return object
}

// convertNode converts a node, or returns false if its meaning depends on the parser.
// inFlow is true inside a flow collection, such as {a: 1} or [a].
func convertNode(node *nodes.Node, inFlow bool) (any, bool) {
	node = target(node) // Follow an alias.
	if node == nil || node.Style&nodes.TaggedStyle != 0 {
		return nil, false
	}

	inFlow = inFlow || node.Style&nodes.FlowStyle != 0
	switch node.Kind {
	case nodes.MappingNode:
		return convertMapping(node, inFlow)
	case nodes.SequenceNode:
		return convertSequence(node, inFlow)
	default:
		return convertScalar(node, inFlow)
	}
}

// convertMapping converts a map whose keys are unique strings.
func convertMapping(node *nodes.Node, inFlow bool) (any, bool) {
	// Keys and values alternate in Content.
	fields := make(map[string]any, len(node.Content)/2)
	for i := 0; i+1 < len(node.Content); i += 2 {
		key := node.Content[i]
		value, ok := convertNode(node.Content[i+1], inFlow)
		if !ok || !isUnambiguousString(key) {
			return nil, false
		}
		fields[key.Value] = value
	}

	hasUniqueKeys := 2*len(fields) == len(node.Content)
	return fields, hasUniqueKeys
}

func convertSequence(node *nodes.Node, inFlow bool) (any, bool) {
	items := make([]any, len(node.Content))
	for i, item := range node.Content {
		value, ok := convertNode(item, inFlow)
		if !ok {
			return nil, false
		}
		items[i] = value
	}
	return items, true
}

// convertScalar accepts strings and the canonical spellings of other types: null but not ~,
// true but not True, and 17 but not 017.
func convertScalar(node *nodes.Node, inFlow bool) (any, bool) {
	isPlain := node.Style == 0

	switch node.ShortTag() {
	case "!!null":
		isEmptyInBlock := node.Value == "" && !inFlow
		isCanonical := node.Value == "null" || isEmptyInBlock
		return nil, isPlain && isCanonical
	case "!!bool":
		isCanonical := node.Value == "true" || node.Value == "false"
		return node.Value == "true", isPlain && isCanonical
	case "!!int":
		number, err := strconv.ParseInt(node.Value, 10, 64)
		isCanonical := err == nil && strconv.FormatInt(number, 10) == node.Value
		return number, isPlain && isCanonical
	default:
		return node.Value, isUnambiguousString(node)
	}
}

// isUnambiguousString reports whether every parser reads the node as the same string.
func isUnambiguousString(node *nodes.Node) bool {
	if node.Kind != nodes.ScalarNode || node.ShortTag() != "!!str" || isYAML11Boolean(node) {
		return false
	}

	// Folded lines change when they are printed again.
	isFolded := node.Style&nodes.FoldedStyle != 0 && strings.Contains(node.Value, "\n")
	isMergeKey := node.Value == "<<"
	return !isFolded && !isMergeKey && utf8.ValidString(node.Value)
}

// isYAML11Boolean reports whether a scalar is a string in YAML 1.2, but may be a boolean in YAML 1.1.
func isYAML11Boolean(node *nodes.Node) bool {
	if node.Style != 0 || len(node.Value) > len("yes") {
		return false
	}

	switch strings.ToLower(node.Value) {
	case "y", "n", "yes", "no", "on", "off":
		return true
	default:
		return false
	}
}

// hasUnusualAnnotations reports whether Kustomize may rewrite the annotations: the field is present but empty,
// or a value is empty or not a string.
func hasUnusualAnnotations(metadata map[string]any) bool {
	field, found := metadata["annotations"]
	if !found {
		return false
	}

	annotations, _ := field.(map[string]any)
	for key := range annotations {
		if values.StringAt(annotations, key) == "" {
			return true
		}
	}
	return len(annotations) == 0
}

// hasNullItem reports whether a list at any depth has a null item.
func hasNullItem(node *nodes.Node) bool {
	for _, item := range node.Content {
		isNullItem := node.Kind == nodes.SequenceNode && target(item).Tag == "!!null"
		if isNullItem || hasNullItem(item) {
			return true
		}
	}
	return false
}
