package values

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v2"
	nodes "go.yaml.in/yaml/v3"
	kubernetes "sigs.k8s.io/yaml"
)

// Every YAML text that somebody else wrote is read by one of the functions here: a few lines of aliases can stand for
// gigabytes, and the parsers look at every %TAG directive again for each further one.
const (
	// maxGrowth is how many bytes, and a hundredth of it how many values, the aliases of a document may add to its text.
	maxGrowth = 8 << 20
	// maxTagDirectives is more than any real document has.
	maxTagDirectives = 100
)

// ExpansionError says that a document is far larger than its text once its aliases are expanded. It never quotes the
// document.
type ExpansionError struct{}

// Error returns a sentence without a subject, to be put behind a field.
func (*ExpansionError) Error() string {
	return fmt.Sprintf("is too large once its YAML aliases are expanded; use fewer aliases, which may add at most %d MiB and %d values",
		maxGrowth>>20, maxGrowth/100)
}

// YAMLToJSON converts the first document of a text as kubectl and Helm do. It refuses what costs far more than its length
// with an *ExpansionError or a *SyntaxError; other errors are the parser's and may quote the document.
func YAMLToJSON(text []byte) ([]byte, error) { return toJSON(text, kubernetes.YAMLToJSON) }

// YAMLToJSONStrict is YAMLToJSON with an error for a key that stands twice in one map.
func YAMLToJSONStrict(text []byte) ([]byte, error) { return toJSON(text, kubernetes.YAMLToJSONStrict) }

// YAMLNodes returns a decoder for the nodes of a text, with lines and comments and with aliases left as they are. The
// error is a *SyntaxError.
func YAMLNodes(text []byte) (*nodes.Decoder, error) {
	if err := checkDirectives(text); err != nil {
		return nil, err
	}
	return nodes.NewDecoder(bytes.NewReader(text)), nil
}

func toJSON(text []byte, convert func([]byte) ([]byte, error)) ([]byte, error) {
	if err := checkDirectives(text); err != nil {
		return nil, err
	}
	if new(ExpansionBudget).expands(text) {
		return nil, &ExpansionError{}
	}
	out, err := convert(text)
	if isExcessive(err) {
		return nil, &ExpansionError{}
	}
	return out, err
}

// ExpansionBudget bounds what aliases add to several files together, for files that another library parses. The zero value is unspent.
type ExpansionBudget struct{ added extent }

// Take counts every document of a file. The error is an *ExpansionError or wraps a *SyntaxError; any other fault is left to the parser.
func (b *ExpansionBudget) Take(text []byte) error {
	if err := checkDirectives(text); err != nil {
		return fmt.Errorf("is not valid: %w", err)
	}
	if !mayHaveAlias(text) {
		return nil
	}
	// A parser reads either the first document of the whole text, or each part between its separators.
	whole, parts := *b, *b
	documents, _ := splitFile(text)
	if whole.expands(text) || len(documents) > 1 && slices.ContainsFunc(documents, func(d fileDocument) bool { return parts.expands(d.text) }) {
		return &ExpansionError{}
	}
	b.added = extent{values: max(whole.added.values, parts.added.values), bytes: max(whole.added.bytes, parts.added.bytes)}
	return nil
}

// isExcessive reports whether the parser has given up on the aliases of a document.
func isExcessive(err error) bool {
	return err != nil && strings.Contains(err.Error(), "document contains excessive aliasing")
}

func checkDirectives(text []byte) error {
	if bytes.Count(text, []byte("%TAG")) <= maxTagDirectives {
		return nil
	}
	return &SyntaxError{Format: "YAML", Problem: fmt.Sprintf("it has more than %d %%TAG directives", maxTagDirectives)}
}

// expands reports whether the aliases of a document add more to it than is left of maxGrowth. It asks the parser of the conversion,
// so that both see the same aliases; that one shares texts between the places they are repeated at, and gives up by
// itself where maps and lists multiply. A text without aliases is not parsed, and what is wrong with one the conversion
// says.
func (b *ExpansionBudget) expands(text []byte) bool {
	if !mayHaveAlias(text) {
		return false
	}
	limit := extent{values: len(text) + maxGrowth/100 - b.added.values, bytes: len(text) + maxGrowth - b.added.bytes}
	if expandsFar(text, limit) {
		return true
	}
	var tree any
	if err := yaml.Unmarshal(text, &tree); err != nil {
		return isExcessive(err)
	}
	held := extentOf(tree)
	b.added.add(extent{values: max(0, held.values-len(text)), bytes: max(0, held.bytes-len(text))})
	return held.exceeds(limit)
}

// expandsFar reports whether a document is far beyond a limit, at the cost of reading its text: it adds up the sizes of the anchors
// and expands nothing. It counts keys as values too, so it leaves a margin.
func expandsFar(text []byte, limit extent) bool {
	const margin = 2
	var root nodes.Node
	if nodes.NewDecoder(bytes.NewReader(text)).Decode(&root) != nil {
		return false
	}
	limit = extent{margin * limit.values, margin * limit.bytes}
	anchors := map[*nodes.Node]expansion{}
	var measure func(n *nodes.Node) expansion
	measure = func(n *nodes.Node) expansion {
		if n.Kind == nodes.AliasNode {
			return anchors[n.Alias] // An anchor stands before its aliases.
		}
		e := expansion{kept: extent{values: 1, bytes: len(n.Value)}}
		if isConverted(n) {
			e.converted = len(n.Value)
		}
		for i, below := range n.Content {
			size := measure(below)
			e.converted += size.converted
			if !mayBeReplaced(n, i) {
				e.kept.add(size.kept)
			}
			if e.exceeds(limit) {
				break
			}
		}
		if n.Anchor != "" {
			anchors[n] = e
		}
		return e
	}
	return measure(&root).exceeds(limit)
}

// expansion is the cost of a node with its aliases.
type expansion struct {
	// kept is what the result certainly has.
	kept extent
	// converted counts the bytes that the parser reads again at every alias, also in merged entries that are then replaced.
	converted int
}

func (e expansion) exceeds(limit extent) bool {
	return e.kept.exceeds(limit) || e.converted > limit.bytes
}

// isConverted reports whether the parser tries to read a node as a number or a time, or converts it for its tag. It shares other texts.
func isConverted(n *nodes.Node) bool {
	if n.Kind != nodes.ScalarNode || n.Value == "" {
		return false
	}
	return n.Style&nodes.TaggedStyle != 0 || n.Style == 0 && strings.IndexByte("0123456789+-.", n.Value[0]) >= 0
}

// mayBeReplaced reports whether a child of a node is merged into a map that has other entries, which win over its own.
func mayBeReplaced(n *nodes.Node, child int) bool {
	merged := n.Kind == nodes.MappingNode && child%2 == 1 && n.Content[child-1].Value == "<<"
	return merged && (len(n.Content) > 2 || n.Content[child].Kind == nodes.SequenceNode)
}

// mayHaveAlias reports whether some name follows both a & and a *. Scripts and CRDs are full of either character.
func mayHaveAlias(text []byte) bool {
	if bytes.IndexByte(text, 0) >= 0 {
		return true // UTF-16, which the parser reads as well.
	}
	anchors := namesAfter(text, '&')
	if len(anchors) == 0 {
		return false
	}
	for name := range namesAfter(text, '*') {
		if anchors[name] {
			return true
		}
	}
	return false
}

func namesAfter(text []byte, sign byte) map[string]bool {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"
	names := map[string]bool{}
	for at := bytes.IndexByte(text, sign); at >= 0; at = bytes.IndexByte(text, sign) {
		text = text[at+1:]
		if length := len(text) - len(bytes.TrimLeft(text, letters)); length > 0 {
			names[string(text[:length])] = true
		}
	}
	return names
}
