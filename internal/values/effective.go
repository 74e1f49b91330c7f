package values

import (
	"slices"
)

// Effective is the merged tree. It is immutable; everything it returns is a copy.
type Effective struct {
	layers []Layer
	root   *node
	// forOwner is set by ForOwner.
	forOwner bool
}

// Merge merges layers, the lowest first, exactly as «helm -f a -f b» merges files: maps merge, a list or scalar
// replaces, a null replaces and stays in the result, and where a map meets anything else the upper layer wins. The
// chart's own defaults are no part of it: coalescing before the last layer would bring a nulled default back.
func Merge(layers ...Layer) Effective {
	e := Effective{layers: slices.Clone(layers), root: &node{table: map[string]*node{}}}
	for i, layer := range layers {
		if layer.root != nil && len(layer.root.table) > 0 {
			e.root.merge(layer.root, i)
		}
	}
	return e
}

func (e *node) merge(n *node, layer int) {
	e.layers = append(e.layers, layer)
	for key, upper := range n.table {
		lower, ok := e.table[key]
		if ok && lower.table != nil && upper.table != nil {
			lower.merge(upper, layer)
			continue
		}
		e.table[key] = entryOf(upper, layer)
	}
}

func entryOf(n *node, layer int) *node {
	e := &node{value: n.value, layers: []int{layer}}
	if n.table != nil {
		e.table = make(map[string]*node, len(n.table))
		for key, child := range n.table {
			e.table[key] = entryOf(child, layer)
		}
	}
	return e
}

// Values returns the whole tree as Helm wants it. The caller may change it.
func (e Effective) Values() map[string]any {
	if e.root == nil {
		return map[string]any{}
	}
	return e.root.plain().(map[string]any)
}

// Written returns the part of the tree that a person wrote as chart values, in the free-form values or in a referenced
// object: the leaves whose origin is one of the two, and no map that holds none. The caller may change it.
func (e Effective) Written() map[string]any {
	if e.root == nil || len(e.root.table) == 0 {
		return map[string]any{}
	}
	if out, ok := e.written(e.root); ok {
		return out.(map[string]any)
	}
	return map[string]any{}
}

func (e Effective) written(at *node) (any, bool) {
	if len(at.table) == 0 {
		if kind := e.layers[e.leadingLayer(at)].kind; kind != FreeForm && kind != Reference {
			return nil, false
		}
		return at.plain(), true
	}
	var out map[string]any
	for key, child := range at.table {
		value, ok := e.written(child)
		if !ok {
			continue
		}
		if out == nil {
			out = make(map[string]any, len(at.table))
		}
		out[key] = value
	}
	return out, out != nil
}

func (e *node) plain() any {
	if e.table == nil {
		return normal(e.value)
	}
	out := make(map[string]any, len(e.table))
	for key, child := range e.table {
		out[key] = child.plain()
	}
	return out
}

// Lookup returns a copy of the value at a path, lists included, and whether there is one. A null is there.
func (e Effective) Lookup(p Path) (any, bool) {
	if e.root == nil {
		return map[string]any{}, len(p) == 0
	}
	at, tail := e.root.find(p)
	if at.table != nil {
		return at.plain(), len(tail) == 0
	}
	value, ok := Lookup(at.value, tail)
	return normal(value), ok
}

// Origin returns where the value at a path comes from. Of a leaf it is the layer that set it last; below a list it is
// the list's, with the rest of the path appended where the field is a path into values. Of a map it is the layer a
// person would look at first: free-form, then references, then structured fields. Of a path that is not there it is
// that of the nearest map above it, with the missing keys appended; where not even the first key is there, the chart's.
func (e Effective) Origin(p Path) Origin {
	none := Origin{Kind: ChartDefault, Source: SourceChartDefault, ForOwner: e.forOwner}
	if e.root == nil {
		return none
	}
	at, tail := e.root.find(p)
	if at == e.root && len(p) > 0 {
		return none
	}
	return e.originOf(at, p[:len(p)-len(tail)], tail)
}

// Origins returns where the value at a path comes from, the lowest layer first: of a map, every layer that was merged into it.
func (e Effective) Origins(p Path) []Origin {
	if e.root == nil {
		return nil
	}
	at, tail := e.root.find(p)
	if at == e.root {
		return nil
	}
	out := make([]Origin, len(at.layers))
	for i, layer := range at.layers {
		out[i] = e.originOf(&node{layers: []int{layer}}, p[:len(p)-len(tail)], tail)
	}
	return out
}

// SetAnywhere reports whether a layer sets the value at a path to something other than null, whatever became of it.
func (e Effective) SetAnywhere(p Path) bool {
	for _, layer := range e.layers {
		if layer.root == nil {
			continue
		}
		if n, tail := layer.root.find(p); len(tail) == 0 && (n.table != nil || n.value != nil) {
			return true
		}
	}
	return false
}

func (e Effective) originOf(at *node, p, tail Path) Origin {
	best := e.leadingLayer(at)
	if best < 0 {
		return Origin{Kind: ChartDefault, Source: SourceChartDefault, ForOwner: e.forOwner}
	}
	layer := e.layers[best]
	n, _ := layer.root.find(p)
	o := layer.origin(n, p, tail)
	o.ForOwner = e.forOwner
	return o
}

// leadingLayer returns which of the layers that have an entry a person would look at first, or -1 if none has it.
func (e Effective) leadingLayer(at *node) int {
	best := -1
	for _, i := range at.layers {
		if best < 0 || e.layers[i].kind.rank() >= e.layers[best].kind.rank() {
			best = i
		}
	}
	return best
}

// Leaf is one value with its origin. Lists and empty maps are leaves.
type Leaf struct {
	Path   Path
	Value  any
	Origin Origin
}

// Text returns the printable form of the leaf; see Printable.
func (l Leaf) Text() string { return Printable(l.Path, l.Value, l.Origin) }

// Leaves returns every leaf in the order of its path. Each has exactly one origin.
func (e Effective) Leaves() []Leaf {
	var out []Leaf
	if e.root != nil {
		e.collect(e.root, nil, &out)
	}
	slices.SortFunc(out, func(a, b Leaf) int { return slices.Compare(a.Path, b.Path) })
	return out
}

func (e Effective) collect(at *node, p Path, out *[]Leaf) {
	if len(at.table) == 0 {
		if len(p) > 0 {
			*out = append(*out, Leaf{Path: p, Value: at.plain(), Origin: e.originOf(at, p, nil)})
		}
		return
	}
	for key, child := range at.table {
		e.collect(child, p.child(key), out)
	}
}

// FieldFor returns the field at which a person can set the value at a path: the path in the free-form values. Without any, it is the
// path alone.
func (e Effective) FieldFor(p Path) string {
	for _, layer := range slices.Backward(e.layers) {
		if layer.kind == FreeForm {
			return p.Under(layer.field)
		}
	}
	return p.String()
}
