package build

import (
	"strconv"

	nodes "go.yaml.in/yaml/v3"
)

// maxMerges limits how deep merge keys (<<) are followed, which ends a cycle.
const maxMerges = 10

// child returns the key and the value below a map or list; for an item of a list both are the item.
func child(at *nodes.Node, name string) (key, value *nodes.Node, ok bool) {
	return entry(at, name, maxMerges)
}

func entry(at *nodes.Node, name string, merges int) (key, value *nodes.Node, ok bool) {
	at = target(at)
	if at == nil || merges == 0 {
		return nil, nil, false
	}
	if at.Kind == nodes.SequenceNode {
		i, err := strconv.Atoi(name)
		if err != nil || i < 0 || i >= len(at.Content) {
			return nil, nil, false
		}
		return at.Content[i], at.Content[i], true
	}
	if at.Kind != nodes.MappingNode {
		return nil, nil, false
	}
	for i := len(at.Content) - 2; i >= 0; i -= 2 {
		if at.Content[i].Value == name {
			return at.Content[i], at.Content[i+1], true
		}
	}
	for i := 0; i+1 < len(at.Content); i += 2 {
		if at.Content[i].Value != "<<" {
			continue
		}
		merged := []*nodes.Node{at.Content[i+1]}
		if list := target(at.Content[i+1]); list != nil && list.Kind == nodes.SequenceNode {
			merged = list.Content
		}
		for _, m := range merged {
			if key, value, ok := entry(m, name, merges-1); ok {
				return key, value, true
			}
		}
	}
	return nil, nil, false
}

// target returns the node that an alias refers to.
func target(n *nodes.Node) *nodes.Node {
	if n != nil && n.Kind == nodes.AliasNode {
		return n.Alias
	}
	return n
}

// NodeAt returns the node at a path, through aliases and merge keys; nil if not found.
func NodeAt(at *nodes.Node, path ...string) *nodes.Node {
	for _, key := range path {
		_, at, _ = child(at, key)
	}
	return target(at)
}

// text returns the string below a map, empty if not found.
func text(at *nodes.Node, keys ...string) string {
	if at = NodeAt(at, keys...); at == nil || at.Kind != nodes.ScalarNode {
		return ""
	}
	return at.Value
}

// firstMap returns the first map of a document that matches, nil if none does.
func firstMap(n *nodes.Node, matches func(*nodes.Node) bool) *nodes.Node {
	if n.Kind == nodes.MappingNode && matches(n) {
		return n
	}
	for _, below := range n.Content {
		if found := firstMap(below, matches); found != nil {
			return found
		}
	}
	return nil
}
