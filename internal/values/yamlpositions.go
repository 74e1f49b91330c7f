package values

import (
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"

	nodes "go.yaml.in/yaml/v3"
)

// scalarNode is a YAML scalar that knows its line and column, so that it can be masked in the original text.
type scalarNode struct{ *nodes.Node }

// parseWithPositions parses YAML documents into maps and lists whose leaves are scalarNodes.
// It returns no documents if the text is invalid, if it expands too far, or if a document is just a scalar.
// skipped lists the long scalars that were left out at some of their aliases to limit the size of the result.
func parseWithPositions(text string) (documents []any, skipped []*nodes.Node) {
	decoder, err := YAMLNodes([]byte(text))
	if err != nil || hasAmbiguousPositions(text) {
		return nil, nil
	}

	builder := treeBuilder{nodesLeft: 2 * len(text), bytesLeft: len(text) + maxGrowth}
	for {
		var root nodes.Node
		err := decoder.Decode(&root)
		if errors.Is(err, io.EOF) {
			return documents, builder.skipped
		}
		if err != nil {
			return nil, nil
		}

		document := builder.build(&root)
		_, isScalar := document.(scalarNode)
		if isScalar || builder.nodesLeft < 0 {
			return nil, nil
		}
		documents = append(documents, document)
	}
}

// hasAmbiguousPositions reports whether the parser would count lines and columns differently from yamlSource,
// as it does after a byte order mark or an unusual line break.
func hasAmbiguousPositions(text string) bool {
	withoutCRLF := strings.ReplaceAll(text, "\r\n", "")
	return strings.ContainsAny(withoutCRLF, "\r\x00\ufeff\u0085\u2028\u2029")
}

// treeBuilder converts YAML nodes to maps and lists. It follows aliases within a budget, because a short text can
// expand to a huge or endless tree.
type treeBuilder struct {
	// nodesLeft is how many more nodes may be converted. The result is incomplete once it is negative.
	nodesLeft int
	// bytesLeft is how many more bytes of long text the aliases may add.
	bytesLeft int
	// aliasDepth counts the aliases that led to the current node.
	aliasDepth int
	// skipped are the scalars that exceeded bytesLeft at an alias. They still appear where they are written.
	skipped []*nodes.Node
}

func (b *treeBuilder) build(n *nodes.Node) any {
	b.nodesLeft--
	if b.nodesLeft < 0 {
		return nil
	}

	switch n.Kind {
	case nodes.AliasNode:
		b.aliasDepth++
		value := b.build(n.Alias)
		b.aliasDepth--
		return value
	case nodes.DocumentNode:
		return b.build(n.Content[0])
	case nodes.SequenceNode:
		list := make([]any, len(n.Content))
		for i, item := range n.Content {
			list[i] = b.build(item)
		}
		return list
	case nodes.MappingNode:
		return b.buildMap(n)
	}

	return b.buildScalar(n)
}

// buildMap converts a mapping. The values of a repeated key become a list, so that none of them is overlooked.
func (b *treeBuilder) buildMap(n *nodes.Node) map[string]any {
	table := make(map[string]any, len(n.Content)/2)
	for i := 0; i+1 < len(n.Content); i += 2 {
		key := n.Content[i].Value
		value := b.build(n.Content[i+1])
		if !b.spendBytes(key) {
			continue
		}

		if earlier := table[key]; earlier != nil {
			value = []any{earlier, value}
		}
		table[key] = value
	}
	return table
}

// buildScalar returns a scalarNode, or nil if the scalar has no literal value or exceeds the budget.
func (b *treeBuilder) buildScalar(n *nodes.Node) any {
	if !b.spendBytes(n.Value) {
		if !slices.Contains(b.skipped, n) {
			b.skipped = append(b.skipped, n)
		}
		return nil
	}

	// A scalar such as "!env_var SONARR_API_KEY" only refers to a value.
	isReference := n.Tag == "!secret" || n.Tag == "!env" || n.Tag == "!env_var"
	if isReference || n.Tag == "!!null" {
		return nil
	}

	// The parser reads an unquoted password that starts with "!" as a tag.
	if n.Value == "" && n.Style&nodes.TaggedStyle != 0 {
		n.Value = n.Tag
	}

	return scalarNode{Node: n}
}

// spendBytes charges a text to the budget, and reports whether it fits. Only long texts behind an alias count.
func (b *treeBuilder) spendBytes(text string) bool {
	if b.aliasDepth == 0 || len(text) <= maxPrinted {
		return true
	}

	b.bytesLeft -= len(text)
	return b.bytesLeft >= 0
}

var (
	// scalarPrefix matches the anchor, tag and block header before the content of a scalar, such as "&p ".
	scalarPrefix = regexp.MustCompile(`^(?:[&!]\S*\s+)*(?:[|>].*\n\s*)?`)
	// quotedScalar matches a scalar in double or single quotes, including the quotes.
	quotedScalar = regexp.MustCompile(`(?s)^(?:"(?:[^"\\]|\\.)*"|'(?:[^']|'')*')`)
)

// yamlSource converts the lines and columns of parsed nodes to byte offsets in their text.
type yamlSource struct {
	text string
	// runeOffsets holds the byte offset of every character, followed by the length of the text.
	runeOffsets []int
	// lineStarts holds the index in runeOffsets at which each line starts. It is nil until first needed.
	lineStarts []int
}

// locateScalar returns the byte range of a scalar's content, without its anchor, tag and quotes.
func (s *yamlSource) locateScalar(n *nodes.Node) (start, end int) {
	start = s.offsetOf(n)
	tagIsContent := n.Value == n.Tag // See buildScalar.
	if !tagIsContent {
		start += len(scalarPrefix.FindString(s.text[start:]))
	}

	if n.Style&(nodes.DoubleQuotedStyle|nodes.SingleQuotedStyle) != 0 {
		if quoted := quotedScalar.FindString(s.text[start:]); quoted != "" {
			return start + 1, start + len(quoted) - 1
		}
	}

	// The parser reports no end position, and it changes white space. So the end is found word by word.
	end = start
	for word := range strings.FieldsSeq(n.Value) {
		distance := strings.Index(s.text[end:], word)
		if distance < 0 {
			return start, len(s.text)
		}
		end += distance + len(word)
	}

	return start, end
}

// offsetOf returns the byte offset of a node. Lines and columns start at 1, and columns count characters.
func (s *yamlSource) offsetOf(n *nodes.Node) int {
	if s.lineStarts == nil {
		s.buildIndex()
	}

	line := min(n.Line, len(s.lineStarts))
	runeIndex := s.lineStarts[line-1] + n.Column - 1
	return s.runeOffsets[min(runeIndex, len(s.runeOffsets)-1)]
}

func (s *yamlSource) buildIndex() {
	s.lineStarts = []int{0}
	for offset, r := range s.text {
		s.runeOffsets = append(s.runeOffsets, offset)
		if r == '\n' {
			s.lineStarts = append(s.lineStarts, len(s.runeOffsets))
		}
	}
	s.runeOffsets = append(s.runeOffsets, len(s.text))
}
