package values

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// ShadowKind says in which way an upper layer takes the effect from a lower one.
type ShadowKind int

const (
	// FieldShadowed is a structured field whose value a reference or the free-form values replace.
	FieldShadowed ShadowKind = iota
	// OverrideReplaced is a value a person wrote that an Operator override replaces.
	OverrideReplaced
	// TableReplaced is a map replaced by a scalar or a list, or the reverse. A null over a map is no such clash: it is
	// how a person removes the chart's default.
	TableReplaced
)

// Shadow is a value a person set that has no effect, because an upper layer set it differently. Equal values are no
// shadow, nor is a reference whose value the free-form values replace: that is what layers are for.
type Shadow struct {
	// Path is the value both layers set; of a whole map that was replaced it is the map's.
	Path Path
	// Upper is what won.
	Upper Origin
	// Lower is what has no effect.
	Lower Origin
	// Kind says which of the rules it breaks.
	Kind ShadowKind
	// Value is the printable form of what won; masked where it may be a secret.
	Value string
	// UpperShape and LowerShape name what each set, with its article: «a map», «a string».
	UpperShape, LowerShape string
	// Fields are the structured fields that filled a map which something else than a map replaced, where they are several
	// that have nothing in common: Lower then has no field of its own to name.
	Fields []string
	// EmptyKey means that a key without a value, which is a null, removes a map that structured fields fill.
	EmptyKey bool
}

// Origin returns the value the warning belongs to: the one an override replaces, else the one that replaces another.
func (s Shadow) Origin() Origin {
	if s.Kind == OverrideReplaced {
		return s.Lower
	}
	return s.Upper
}

// Explain returns what happens to the value, as a predicate of the Origin's field, and what to do.
func (s Shadow) Explain() (problem, remedy string) {
	switch {
	case s.Kind == OverrideReplaced:
		return "has no effect: the Operator always sets " + s.Path.String() + " to " + s.Value, "remove it"
	case s.EmptyKey:
		removed := "what " + s.Lower.String() + " sets"
		if len(s.Fields) > 0 {
			removed = "what " + someFields(s.Fields) + " set"
		}
		return "is empty, which removes " + removed + " under " + s.Path.String(),
			"remove this key, and each key above it that is then empty"
	case len(s.Fields) > 0:
		return "removes everything that " + someFields(s.Fields) + " set under " + s.Path.String(), "write a map here, or leave it out"
	case s.Kind == TableReplaced:
		return "puts " + s.UpperShape + " where " + s.Lower.String() + " has " + s.LowerShape +
			", which is lost as a whole", "give it the same shape, or remove one of the two"
	default:
		return "replaces what " + s.Lower.String() + " sets for " + s.Path.String(), "remove one of the two"
	}
}

// someFields names two or three fields and counts the rest.
func someFields(fields []string) string {
	const named = 2
	if len(fields) > named+1 {
		return strings.Join(fields[:named], ", ") + fmt.Sprintf(" and %d other fields", len(fields)-named)
	}
	last := len(fields) - 1
	return strings.Join(fields[:last], ", ") + " and " + fields[last]
}

// Shadows returns every shadow in the order of its path.
func (e Effective) Shadows() []Shadow {
	found := map[string]Shadow{}
	for i, layer := range e.layers {
		if layer.root == nil || layer.kind == ChartDefault || layer.kind == Override {
			continue
		}
		seen := map[string]int{} // A map that was replaced as a whole is seen once, not for each value it had.
		layer.root.replaced(nil, e.above(i), replacement{}, func(lower *node, p Path, by replacement) {
			if lower.table != nil && e.isTable(p) {
				return // an empty map that others filled
			}
			at := p[:by.depth]
			key := strings.Join(at, "\x00")
			if seen[key] == by.layer {
				return
			}
			seen[key] = by.layer
			if s, ok := e.shadowOf(i, slices.Clone(at), by); ok {
				found[s.Path.String()+"\x00"+s.Lower.Field] = s
			}
		})
	}
	out := make([]Shadow, 0, len(found))
	for _, s := range found {
		out = append(out, s)
	}
	slices.SortFunc(out, func(a, b Shadow) int {
		if c := slices.Compare(a.Path, b.Path); c != 0 {
			return c
		}
		return cmp.Compare(a.Lower.Field, b.Lower.Field)
	})
	return out
}

// upperNode is a layer above another one, with what it has at the same path.
type upperNode struct {
	layer int
	node  *node
}

// replacement is the layer that took the effect from a value, at so many keys of the value's path.
type replacement struct {
	upperNode
	depth int
}

// above returns the layers above one, at their roots.
func (e Effective) above(layer int) []upperNode {
	var out []upperNode
	for i := layer + 1; i < len(e.layers); i++ {
		if e.layers[i].root != nil {
			out = append(out, upperNode{layer: i, node: e.layers[i].root})
		}
	}
	return out
}

// replaced visits every leaf below a node that a layer above has as well, or has something else than a map in the place
// of a map it lies in, with the highest such layer. Above are those that have a map at the node, by is the highest one
// that replaced it. The path is good for the visit only.
func (n *node) replaced(p Path, above []upperNode, by replacement, visit func(*node, Path, replacement)) {
	if len(n.table) == 0 {
		if len(above) > 0 && above[len(above)-1].layer > by.layer {
			by = replacement{upperNode: above[len(above)-1], depth: len(p)}
		}
		if len(p) > 0 && by.node != nil {
			visit(n, p, by)
		}
		return
	}
	for key, child := range n.table {
		var maps []upperNode
		highest := by
		for _, r := range above {
			has, ok := r.node.table[key]
			switch {
			case !ok:
			case has.table != nil:
				maps = append(maps, upperNode{layer: r.layer, node: has})
			case r.layer > highest.layer:
				highest = replacement{upperNode: upperNode{layer: r.layer, node: has}, depth: len(p) + 1}
			}
		}
		child.replaced(append(p, key), maps, highest, visit)
	}
}

// shadowOf judges what a layer has at a path against what replaced it there.
func (e Effective) shadowOf(layer int, at Path, by replacement) (Shadow, bool) {
	upper := by.node
	loser, _ := e.layers[layer].root.find(at)
	s := Shadow{
		Path: at, Upper: e.layers[by.layer].origin(upper, at, nil), Lower: e.layers[layer].origin(loser, at, nil),
		UpperShape: shape(upper), LowerShape: shape(loser),
	}
	if !s.Lower.userWritten() || (loser.table == nil && upper.table == nil && reflect.DeepEqual(loser.value, upper.value)) {
		return Shadow{}, false
	}
	s.Value = Printable(at, upper.plain(), s.Upper)
	if s.Lower.Kind == Derived && loser.table != nil && upper.table == nil {
		s.Fields = unrelated(loser.fields(nil))
	}
	clash := (upper.table == nil) != (loser.table == nil) && (upper.table != nil || upper.value != nil)
	switch {
	case s.Upper.Kind == Override && upper.table != nil && loser.table == nil && e.removes(layer, at):
		return Shadow{}, false // what it removed is a shadow of its own; only the value itself has no effect
	case s.Upper.Kind == Override:
		s.Kind = OverrideReplaced
	case clash && (loser.table != nil || loser.value != nil):
		s.Kind = TableReplaced
	case s.Lower.Kind == Derived && s.Upper.Kind != Derived:
		s.Kind = FieldShadowed
		s.EmptyKey = loser.table != nil && upper.table == nil && upper.value == nil
	default:
		return Shadow{}, false
	}
	return s, true
}

// removes reports whether a layer below the given one has values under the map at p.
func (e Effective) removes(layer int, p Path) bool {
	return slices.ContainsFunc(e.layers[:layer], func(below Layer) bool {
		if below.root == nil || below.kind == ChartDefault {
			return false
		}
		n, tail := below.root.find(p)
		return len(tail) == 0 && len(n.table) > 0
	})
}

func (e Effective) isTable(p Path) bool {
	at, tail := e.root.find(p)
	return len(tail) == 0 && at.table != nil
}

func shape(n *node) string {
	if n.table != nil {
		return "a map"
	}
	return TypeName(n.value)
}
