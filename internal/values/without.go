package values

import (
	"slices"
	"strconv"
)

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

// With returns the values with another one at a path. It keeps the origin of the value that it replaces, and has none otherwise.
func (e Effective) With(p Path, value any) Effective {
	layers := slices.Clone(e.layers)
	i := len(layers) - 1
	for ; i >= 0; i-- {
		if layers[i].root == nil {
			continue
		}
		n, tail := layers[i].root.find(p)
		if _, isList := n.value.([]any); len(tail) == 0 || isList {
			break
		}
	}
	if i < 0 {
		i, layers = len(layers), append(layers, Tree(ChartDefault, "", nil))
	}
	tree, _ := withValue(Merge(layers[i]).Values(), p, value).(map[string]any)
	layers[i].root = nodeOf(tree, "")
	out := Merge(layers...)
	out.forOwner = e.forOwner
	return out
}

// withValue sets a value below a tree, which it changes.
func withValue(tree any, p Path, value any) any {
	if len(p) == 0 {
		return value
	}
	if list, isList := tree.([]any); isList {
		if i, err := strconv.Atoi(p[0]); err == nil && i >= 0 && i < len(list) {
			list[i] = withValue(list[i], p[1:], value)
		}
		return list
	}
	table, isMap := tree.(map[string]any)
	if !isMap {
		table = map[string]any{}
	}
	table[p[0]] = withValue(table[p[0]], p[1:], value)
	return table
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

// Over returns the values with a further layer below all others.
func (e Effective) Over(lowest Layer) Effective {
	out := Merge(append([]Layer{lowest}, e.layers...)...)
	out.forOwner = e.forOwner
	return out
}
