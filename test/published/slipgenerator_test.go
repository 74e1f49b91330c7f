//go:build bridge

package published_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	nodes "go.yaml.in/yaml/v3"
)

// This file makes the inputs of TestASlipIsReportedAtItsLine. It edits YAML nodes, because they know their lines.

// slip is a values file with one mistake.
type slip struct {
	slipKind

	label            string // The seed, the kind and the key, for messages.
	valuesYAML       []byte
	yamlWithoutEntry []byte // The same file without the mistaken entry.
	lines            []int  // The lines of the mistaken entry.
	parentLines      []int  // The lines of the maps that the entry is in or belongs in.
}

// newSlip puts one mistake into a correct values file. The seed chooses its kind and its place.
func newSlip(t *testing.T, correct []byte, seed int) slip {
	t.Helper()
	kind := slipKinds()[seed%len(slipKinds())]
	root, changed := changeRandomEntry(t, correct, kind, rand.New(rand.NewPCG(uint64(seed), 0)))
	mistake := slip{
		slipKind:   kind,
		label:      fmt.Sprintf("seed %d, %s %s", seed, kind.name, changed),
		valuesYAML: encodeNodes(t, root),
	}

	// The edit has moved lines, so they are read from the new text. Its entries have the same order.
	written := entriesOf(parseNodes(t, mistake.valuesYAML), nil)
	for i, edited := range entriesOf(root, nil) {
		if edited.key == changed.key {
			mistake.lines = append(mistake.lines, written[i].key.Line)
			mistake.lines = append(mistake.lines, linesOf(written[i].value)...)
		} else if strings.HasPrefix(changed.String(), edited.String()+".") {
			mistake.parentLines = append(mistake.parentLines, written[i].key.Line)
		}
	}

	changed.remove()
	mistake.yamlWithoutEntry = encodeNodes(t, root)
	return mistake
}

// changeRandomEntry draws entries until one suits the kind, and returns the changed document and that entry.
func changeRandomEntry(t *testing.T, correct []byte, kind slipKind, random *rand.Rand) (*nodes.Node, *entry) {
	t.Helper()
	for {
		root := parseNodes(t, correct)
		entries := entriesOf(root, nil)
		chosen := entries[random.IntN(len(entries))]
		if kind.apply(chosen, random) {
			return root, chosen
		}
	}
}

// entry is a key of a values file with its value.
type entry struct {
	key, value *nodes.Node
	table      *nodes.Node // The map that has the key.
	parent     *entry      // The entry around that map, or nil at the top.
}

// entriesOf returns all entries below a node, in the order of the file.
func entriesOf(node *nodes.Node, parent *entry) []*entry {
	var entries []*entry
	if node.Kind != nodes.MappingNode {
		for _, child := range node.Content {
			entries = append(entries, entriesOf(child, parent)...)
		}
		return entries
	}

	for pair := range slices.Chunk(node.Content, 2) {
		child := &entry{key: pair[0], value: pair[1], table: node, parent: parent}
		entries = append(entries, child)
		entries = append(entries, entriesOf(child.value, child)...)
	}
	return entries
}

// String returns the dotted path of the key.
func (e *entry) String() string {
	if e.parent == nil {
		return e.key.Value
	}
	return e.parent.String() + "." + e.key.Value
}

// remove takes the key and its value out of their map.
func (e *entry) remove() {
	at := slices.Index(e.table.Content, e.key)
	e.table.Content = slices.Delete(e.table.Content, at, at+2)
}

// linesOf returns the lines that a node and its children take up.
func linesOf(node *nodes.Node) []int {
	var lines []int
	for i := range strings.Count(node.Value, "\n") + 1 {
		lines = append(lines, node.Line+i)
	}
	for _, child := range node.Content {
		lines = append(lines, linesOf(child)...)
	}
	return lines
}

// parseNodes parses YAML into nodes.
func parseNodes(t *testing.T, text []byte) *nodes.Node {
	t.Helper()
	root := &nodes.Node{}
	if err := nodes.Unmarshal(text, root); err != nil {
		t.Fatalf("parsing the values: %v", err)
	}
	return root
}

// encodeNodes returns nodes as YAML.
func encodeNodes(t *testing.T, root *nodes.Node) []byte {
	t.Helper()
	text, err := nodes.Marshal(root)
	if err != nil {
		t.Fatalf("encoding the values: %v", err)
	}
	return text
}
