package reads

import (
	"maps"
	"slices"
)

// named returns the places that a path may lead to, also inside maps that are used as a whole.
func (t *Tree) named(path []string) []*read {
	if t.root == nil {
		return nil
	}
	places := []*read{t.root}
	for _, key := range path {
		next := make([]*read, 0, 2*len(places))
		for _, p := range places {
			next = append(next, p.keys[key], p.each)
		}
		places = slices.DeleteFunc(next, func(p *read) bool { return p == nil })
	}
	return places
}

// Keys returns the keys that templates ask for by name in the map at exactly that path.
func (t *Tree) Keys(path []string) []string {
	at := t.root
	for _, key := range path {
		if at != nil {
			at = at.keys[key]
		}
	}
	if at == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(at.keys))
}

// Tests reports whether a template or a dependency's condition decides by the value at a path.
func (t *Tree) Tests(path []string) bool {
	return slices.ContainsFunc(t.named(path), func(p *read) bool { return p.tested })
}

// Converts reports whether a template may convert the value at a path to a number.
func (t *Tree) Converts(path []string) bool {
	return slices.ContainsFunc(t.named(path), func(p *read) bool { return p.numeric })
}

// InSubchart reports whether a subchart asks for the value at a path by its name. A library's
// templates count for the chart that calls them.
func (t *Tree) InSubchart(path []string) bool {
	return slices.ContainsFunc(t.named(path), func(p *read) bool { return p.inSubchart })
}

func (v value) markTested() {
	for _, p := range v.places {
		p.tested = true
	}
}
