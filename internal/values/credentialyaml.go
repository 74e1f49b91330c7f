package values

import (
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"

	nodes "go.yaml.in/yaml/v3"
)

// scalarNode is a scalar of a YAML text with its position.
type scalarNode struct{ *nodes.Node }

// readNode is a scalar at a place, to which many aliases may lead.
type readNode struct {
	node *nodes.Node
	at   place
}

// maxDocuments is how many documents inside strings of each other are read: a patch of a ConfigMap with values has two.
const maxDocuments = 4

// inDocument returns the credentials of a string that is YAML or JSON, as patches, values and configuration files are.
func (p place) inDocument(text string) (found []span, parsed bool) {
	structured := strings.Contains(text, ":") && strings.ContainsAny(text, "\n{")
	mayHoldOne := p.ofSecret || p.evidence >= doubtful || mentionsCredential(text) || strings.Contains(text, "Data")
	if !structured || p.depth >= maxDocuments || !mayHoldOne {
		return nil, false
	}

	trees, unread := treesOf(text)
	if trees == nil {
		return nil, false
	}

	// A file in a Secret has settings too, which are only as secret as their names say.
	inside := place{
		name:     name{evidence: min(p.evidence, doubtful)},
		ofSecret: p.ofSecret && !p.secretData,
		depth:    p.depth + 1,
	}
	positions := positionsIn(text)
	read := map[readNode]bool{}
	inside.visit(trees, func(at place, scalar any) {
		n, _ := scalar.(scalarNode)
		if key := (readNode{n.Node, at}); n.Anchor != "" || len(n.Value) > maxPrinted {
			if read[key] {
				return
			}
			read[key] = true
		}

		whole := at.about(n.Value)
		if whole == harmless && !at.secretData && !strings.ContainsAny(n.Value, ":=") &&
			!strings.Contains(n.Value, "--") {
			return
		}

		start, end := scalarExtent(text, positions(n.Node), n.Node)
		switch {
		case start == end:
		case at.secretData:
			found = append(found, span{start, end, "", certain}, span{start, end, at.decoded(n.Value), whole})
		case whole != harmless:
			found = append(found, span{start, end, n.Value, whole})
		default:
			found = append(found, at.inScalar(text, start, end, n.Value)...)
		}
	}, func(string) {})
	for _, n := range unread { // Any of its aliases may stand for a password.
		start, end := scalarExtent(text, positions(n), n)
		found = append(found, span{start, end, n.Value, certain})
	}

	return found, true
}

// inScalar returns the credentials inside a scalar of a text. One that only shows once its escapes
// are undone takes the whole scalar.
func (p place) inScalar(text string, start, end int, value string) []span {
	written := text[start:end]
	if strings.Contains(value, "\n") && strings.Contains(written, "\n") { // A block is a document with its indentation.
		indented := len(strings.TrimRight(text[:start], " "))
		start = indented
		written = text[indented:end]
		value = written
	}

	found := p.inText(value)
	for i, s := range found {
		found[i].start, found[i].end = start, end
		if written == value {
			found[i].start, found[i].end = start+s.start, start+s.end
		} else if at := strings.Index(written, s.secret); s.secret != "" && strings.Count(written, s.secret) == 1 {
			found[i].start, found[i].end = start+at, start+at+len(s.secret)
		}
	}

	return found
}

// treesOf returns the documents of a text with scalarNodes as leaves. They are nil unless they are
// maps or lists. Unread are the scalars that are left out at some of their aliases.
func treesOf(text string) (trees []any, unread []*nodes.Node) {
	decoder, err := YAMLNodes([]byte(text))
	if err != nil || strings.ContainsAny(strings.ReplaceAll(text, "\r\n", ""), "\r\x00\ufeff\u0085\u2028\u2029") {
		return nil, nil // The parser would count lines and columns in another way.
	}

	budget := aliasBudget{extent: extent{values: 2 * len(text), bytes: len(text) + maxGrowth}}
	for {
		var root nodes.Node
		if err := decoder.Decode(&root); errors.Is(err, io.EOF) {
			return trees, budget.unread
		} else if err != nil {
			return nil, nil
		}
		tree := treeOf(&root, &budget, false)
		if _, isScalar := tree.(scalarNode); isScalar || budget.values < 0 {
			return nil, nil
		}
		trees = append(trees, tree)
	}
}

// aliasBudget is what aliases may still add to a text, and the long scalars that it did not suffice for.
type aliasBudget struct {
	extent
	unread []*nodes.Node
}

// treeOf follows aliases within a budget of nodes. The values of a key that is repeated become a
// list. Once aliases have added more bytes than any document may have, a long text stands only
// where it is written.
func treeOf(n *nodes.Node, budget *aliasBudget, inAlias bool) any {
	exceeds := func(text string) bool {
		if !inAlias || len(text) <= maxPrinted {
			return false
		}
		budget.bytes -= len(text)
		return budget.bytes < 0
	}
	budget.values--
	if budget.values < 0 {
		return nil
	}
	if n.Kind == nodes.ScalarNode && exceeds(n.Value) {
		if !slices.Contains(budget.unread, n) {
			budget.unread = append(budget.unread, n)
		}
		return nil
	}

	switch n.Kind { //nolint:exhaustive // a scalar is read below
	case nodes.AliasNode:
		return treeOf(n.Alias, budget, true)
	case nodes.DocumentNode:
		return treeOf(n.Content[0], budget, inAlias)
	case nodes.SequenceNode:
		out := make([]any, len(n.Content))
		for i, item := range n.Content {
			out[i] = treeOf(item, budget, inAlias)
		}
		return out
	case nodes.MappingNode:
		out := make(map[string]any, len(n.Content)/2)
		for i := 0; i+1 < len(n.Content); i += 2 {
			key := n.Content[i].Value
			value := treeOf(n.Content[i+1], budget, inAlias)
			if exceeds(key) {
				continue
			}
			if first := out[key]; first != nil {
				value = []any{first, value}
			}
			out[key] = value
		}
		return out
	}

	if n.Tag == "!!null" || n.Tag == "!secret" || n.Tag == "!env" || n.Tag == "!env_var" {
		return nil
	}
	if n.Value == "" && n.Style&nodes.TaggedStyle != 0 { // A password that starts with "!" is read as a tag.
		n.Value = n.Tag
	}

	return scalarNode{n}
}

// positionsIn returns a function that gives the offset of a node in a text.
func positionsIn(text string) func(*nodes.Node) int {
	var offsets, lines []int
	return func(n *nodes.Node) int {
		if lines == nil {
			lines = []int{0}
			for offset, r := range text {
				offsets = append(offsets, offset)
				if r == '\n' {
					lines = append(lines, len(offsets))
				}
			}
			offsets = append(offsets, len(text))
		}
		return offsets[min(lines[min(n.Line, len(lines))-1]+n.Column-1, len(offsets)-1)]
	}
}

var (
	// beforeScalar matches the anchor, the tag and the header of a block.
	beforeScalar = regexp.MustCompile(`^(?:[&!]\S*\s+)*(?:[|>].*\n\s*)?`)
	quotedScalar = regexp.MustCompile(`(?s)^(?:"(?:[^"\\]|\\.)*"|'(?:[^']|'')*')`)
)

// scalarExtent returns where the content of a scalar is written, from the offset of its node.
func scalarExtent(text string, offset int, n *nodes.Node) (start, end int) {
	start = offset
	if n.Value != n.Tag {
		start += len(beforeScalar.FindString(text[offset:]))
	}
	if n.Style&(nodes.DoubleQuotedStyle|nodes.SingleQuotedStyle) != 0 {
		if quoted := quotedScalar.FindString(text[start:]); quoted != "" {
			return start + 1, start + len(quoted) - 1
		}
	}

	end = start
	for word := range strings.FieldsSeq(n.Value) {
		at := strings.Index(text[end:], word)
		if at < 0 {
			return start, len(text)
		}
		end += at + len(word)
	}

	return start, end
}
