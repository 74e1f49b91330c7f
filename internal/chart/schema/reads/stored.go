package reads

import (
	"bytes"
	"encoding/gob"
	"errors"
	"fmt"
)

var errUnknownNode = errors.New("the stored tree refers to a node that it does not have")

// storedTree is the form of a Tree in a cache. Its nodes refer to each other by their index, because all subcharts
// share the nodes of the globals. The index 0 stands for no node.
type storedTree struct {
	Nodes          []storedRead
	Root           uint
	OptionalCharts [][]string
}

// storedRead has the fields of a read.
type storedRead struct {
	Keys       map[string]uint
	Each       uint
	ReachedBy  chartSet
	WholeBy    chartSet
	Typed      bool
	Tested     bool
	Numeric    bool
	Computed   bool
	InSubchart bool
	Reparsed   bool
	Refused    bool
}

// MarshalBinary encodes the Tree for a later run of the same build.
func (t *Tree) MarshalBinary() ([]byte, error) {
	stored := storedTree{Nodes: make([]storedRead, 1), OptionalCharts: t.optionalCharts}
	stored.Root = stored.add(t.root, map[*read]uint{nil: 0})

	var encoded bytes.Buffer
	if err := gob.NewEncoder(&encoded).Encode(stored); err != nil {
		return nil, fmt.Errorf("encode the tree: %w", err)
	}
	return encoded.Bytes(), nil
}

// add stores a node and the nodes below it, each once, and returns the node's index.
func (s *storedTree) add(node *read, indexes map[*read]uint) uint {
	if index, found := indexes[node]; found {
		return index
	}

	// The index is taken first, because a subchart with the name "global" lies below itself.
	index := uint(len(s.Nodes))
	indexes[node] = index
	s.Nodes = append(s.Nodes, storedRead{})

	stored := storedRead{
		Keys:       make(map[string]uint, len(node.keys)),
		Each:       s.add(node.each, indexes),
		ReachedBy:  node.reachedBy,
		WholeBy:    node.wholeBy,
		Typed:      node.typed,
		Tested:     node.tested,
		Numeric:    node.numeric,
		Computed:   node.computed,
		InSubchart: node.inSubchart,
		Reparsed:   node.reparsed,
		Refused:    node.refused,
	}
	for key, below := range node.keys {
		stored.Keys[key] = s.add(below, indexes)
	}

	s.Nodes[index] = stored
	return index
}

// UnmarshalBinary restores the Tree that MarshalBinary encoded.
func (t *Tree) UnmarshalBinary(data []byte) error {
	var stored storedTree
	if err := gob.NewDecoder(bytes.NewReader(data)).Decode(&stored); err != nil {
		return fmt.Errorf("decode the tree: %w", err)
	}
	if stored.highestIndex() >= uint(len(stored.Nodes)) {
		return errUnknownNode
	}

	nodes := make([]*read, len(stored.Nodes))
	for i := 1; i < len(nodes); i++ {
		nodes[i] = &read{}
	}
	for i := 1; i < len(nodes); i++ {
		*nodes[i] = stored.Nodes[i].restore(nodes)
	}

	*t = Tree{root: nodes[stored.Root], optionalCharts: stored.OptionalCharts}
	return nil
}

func (s *storedTree) highestIndex() uint {
	highest := s.Root
	for _, node := range s.Nodes {
		highest = max(highest, node.Each)
		for _, index := range node.Keys {
			highest = max(highest, index)
		}
	}
	return highest
}

func (s storedRead) restore(nodes []*read) read {
	node := read{
		each:       nodes[s.Each],
		reachedBy:  s.ReachedBy,
		wholeBy:    s.WholeBy,
		typed:      s.Typed,
		tested:     s.Tested,
		numeric:    s.Numeric,
		computed:   s.Computed,
		inSubchart: s.InSubchart,
		reparsed:   s.Reparsed,
		refused:    s.Refused,
	}

	if len(s.Keys) > 0 {
		node.keys = make(map[string]*read, len(s.Keys))
	}
	for key, index := range s.Keys {
		node.keys[key] = nodes[index]
	}
	return node
}
