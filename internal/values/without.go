package values

import "slices"

// Without returns the tree as if a person had not written the values at some paths: each is taken from the uppermost layer that
// has it, so that what it replaced is there again. Of a list the whole goes.
func (e Effective) Without(paths ...Path) Effective {
	layers := slices.Clone(e.layers)
	for _, p := range paths {
		for i := len(layers) - 1; i >= 0; i-- {
			if layers[i].root == nil {
				continue
			}
			n, tail := layers[i].root.find(p)
			if _, isList := n.value.([]any); len(tail) == 0 || isList {
				layers[i].root = layers[i].root.without(p[:len(p)-len(tail)])
				break
			}
		}
	}
	out := Merge(layers...)
	out.forOwner = e.forOwner
	return out
}

// without returns a copy of a node that does not have the value at a path. What lies beside the path is shared.
func (n *node) without(p Path) *node {
	out := &node{field: n.field, table: make(map[string]*node, len(n.table))}
	for key, child := range n.table {
		switch {
		case key != p[0]:
			out.table[key] = child
		case len(p) > 1:
			out.table[key] = child.without(p[1:])
		}
	}
	return out
}

// WithoutLayers returns the values without the layers of some kinds, and whether those set any.
func (e Effective) WithoutLayers(kinds ...LayerKind) (Effective, bool) {
	kept := slices.DeleteFunc(slices.Clone(e.layers), func(l Layer) bool {
		return slices.Contains(kinds, l.kind) && l.root != nil && len(l.root.table) > 0
	})
	return Merge(kept...), len(kept) < len(e.layers)
}
