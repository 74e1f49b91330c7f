package reads

import (
	"maps"
	"slices"
)

// Keys returns the sorted keys that templates read by name from the map at a path of the chart's values.
// For {{ .Values.storage.className }}, the keys of the path storage include className.
// It leaves out the keys that a template only reaches by looping over a parent of that map.
func (t *Tree) Keys(path []string) []string {
	node := t.root
	if node == nil {
		return nil
	}

	for _, key := range path {
		node = node.keys[key]
		if node == nil {
			return nil
		}
	}

	return slices.Sorted(maps.Keys(node.keys))
}

// Tests reports whether the value at a path is used as a condition: in a template, as in {{ if .Values.vault }}, or by
// a dependency in Chart.yaml.
func (t *Tree) Tests(path []string) bool {
	return slices.ContainsFunc(t.named(path), func(node *read) bool { return node.tested })
}

// Prints reports whether a template asks for the value at a path, and may print it or its items.
func (t *Tree) Prints(path []string) bool {
	return slices.ContainsFunc(t.named(path), func(node *read) bool { return node.isWhole() || node.each != nil })
}

// Converts reports whether a template may convert the value at a path to a number, as the function int does.
func (t *Tree) Converts(path []string) bool {
	return slices.ContainsFunc(t.named(path), func(node *read) bool { return node.numeric })
}

// Computes reports whether a template may use the value at a path in arithmetic, as the function mul does.
func (t *Tree) Computes(path []string) bool {
	return slices.ContainsFunc(t.named(path), func(node *read) bool { return node.computed })
}

// InSubchart reports whether a subchart reads the value at a path by name.
// The templates of a library chart count as part of the chart that includes them.
func (t *Tree) InSubchart(path []string) bool {
	return slices.ContainsFunc(t.named(path), func(node *read) bool { return node.inSubchart })
}

// named returns the nodes of the tree that record how templates use the value at a path. There can be several, because
// templates can reach each key both by its name and by looping over its map. The search also descends into maps that
// are used as a whole, as by toYaml.
func (t *Tree) named(path []string) []*read {
	if t.root == nil {
		return nil
	}

	nodes := []*read{t.root}
	for _, key := range path {
		children := make([]*read, 0, 2*len(nodes))
		for _, node := range nodes {
			if byName := node.keys[key]; byName != nil {
				children = append(children, byName)
			}
			if byLoop := node.each; byLoop != nil {
				children = append(children, byLoop)
			}
		}
		nodes = children
	}

	return nodes
}

// markTested records, for Tests, that an expression is used as a condition.
// It marks every chart value that the expression may refer to.
func (v value) markTested() {
	for _, candidate := range v.places {
		candidate.tested = true
	}
}

// markComputed records, for Computes, that some expressions are operands of arithmetic.
func markComputed(operands ...value) {
	for _, operand := range operands {
		for _, candidate := range operand.places {
			candidate.computed = true
		}
	}
}
