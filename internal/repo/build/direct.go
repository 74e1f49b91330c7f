package build

import (
	"strconv"
	"strings"
	"unicode/utf8"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// directObject converts a parsed document without printing and parsing it again, as kubectl's and
// Kustomize's libraries would. It handles only what all of them read alike, and returns nil for the
// rest.
func directObject(root *nodes.Node) map[string]any {
	value, ok := direct(root, false)
	if object, isMap := value.(map[string]any); ok && isMap {
		return object
	}
	return nil
}

func direct(n *nodes.Node, inFlow bool) (any, bool) {
	n = target(n)
	if n == nil || n.Style&nodes.TaggedStyle != 0 {
		return nil, false
	}

	inFlow = inFlow || n.Style&nodes.FlowStyle != 0
	switch n.Kind {
	case nodes.MappingNode:
		out := make(map[string]any, len(n.Content)/2)
		for i := 0; i+1 < len(n.Content); i += 2 {
			value, ok := direct(n.Content[i+1], inFlow)
			if !ok || !isString(n.Content[i]) {
				return nil, false
			}
			out[n.Content[i].Value] = value
		}
		return out, 2*len(out) == len(n.Content)
	case nodes.SequenceNode:
		out := make([]any, len(n.Content))
		for i, item := range n.Content {
			var ok bool
			out[i], ok = direct(item, inFlow)
			if !ok {
				return nil, false
			}
		}
		return out, true
	case nodes.ScalarNode, nodes.DocumentNode, nodes.AliasNode:
	}

	return directScalar(n, inFlow)
}

func directScalar(n *nodes.Node, inFlow bool) (any, bool) {
	switch n.ShortTag() {
	case "!!null":
		return nil, n.Style == 0 && (n.Value == "null" || (n.Value == "" && !inFlow))
	case "!!bool":
		return n.Value == "true", n.Style == 0 && (n.Value == "true" || n.Value == "false")
	case "!!int":
		number, err := strconv.ParseInt(n.Value, 10, 64)
		return number, n.Style == 0 && err == nil && strconv.FormatInt(number, 10) == n.Value
	}
	return n.Value, isString(n)
}

// isString is false for the booleans of YAML 1.1, and for folded lines, which change when they are printed again.
func isString(n *nodes.Node) bool {
	if n.Style == 0 && len(n.Value) <= len("yes") {
		switch strings.ToLower(n.Value) {
		case "y", "n", "yes", "no", "on", "off":
			return false
		}
	}
	folded := n.Style&nodes.FoldedStyle != 0 && strings.Contains(n.Value, "\n")
	return n.Kind == nodes.ScalarNode && n.ShortTag() == "!!str" && n.Value != "<<" && !folded &&
		utf8.ValidString(n.Value)
}

// directResource is directObject for a resource that Kustomize accepts and leaves as it is.
func directResource(root *nodes.Node) map[string]any {
	object := directObject(root)
	metadata, _ := object["metadata"].(map[string]any)
	kind := values.StringAt(object, "kind")
	if kind == "" || strings.HasSuffix(kind, "List") || values.StringAt(metadata, "name") == "" || hasNullItem(root) {
		return nil
	}

	written, annotated := metadata["annotations"]
	annotations, _ := written.(map[string]any)
	if (annotated && len(annotations) == 0) || !every(sortedKeys(annotations), func(key string) bool {
		return values.StringAt(annotations, key) != ""
	}) {
		return nil
	}

	return object
}

func hasNullItem(n *nodes.Node) bool {
	return !every(n.Content, func(below *nodes.Node) bool {
		return (n.Kind != nodes.SequenceNode || target(below).Tag != "!!null") && !hasNullItem(below)
	})
}
