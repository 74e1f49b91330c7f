package reads

import (
	"cmp"
	"slices"
)

// maxDepth bounds how deep places are told apart; below, one stands for all. Templates that walk a tree would never end.
const maxDepth = 10

// Of an expression that may be more than maxPlaces places, those deeper than shallow are taken for used and not followed further.
const maxPlaces, shallow = 32, 3

// place is a map or another value that a template can hold: one in the chart's values, or one that the templates make.
type place struct {
	id    int
	depth int
	// parent is the map in the values that it lies in.
	parent *place
	// keys and each are the places below one in the values, made when a template looks there: by name, or at any.
	keys map[string]*place
	each *place
	// reachedBy are the charts that ask for it, by name or in a loop.
	reachedBy chartSet
	// wholeBy are the charts that use all below it, as by toYaml.
	wholeBy chartSet
	// typed says that a template asks for its type.
	typed bool
	// tested says that a template branches on it.
	tested bool
	// refused says that a template fails if it is set.
	refused bool
	// switches are the conditions in Chart.yaml, if the place holds the values of a subchart.
	switches []*place
	// numeric says that a template converts it, or something made of it, to a number.
	numeric bool
	// computed says that a template uses it, or something made of it, in arithmetic.
	computed bool
	// reparsed says that a template reads it back from a printed YAML document.
	reparsed bool
	// inSubchart says that a subchart asks for it by name.
	inSubchart bool
	used       int // the pass in which that was seen last
	// usedBy are the charts that have used it in that pass.
	usedBy chartSet

	// made says that templates made the map, so that it has only what they put there.
	made bool
	held map[string]value // by key, or under anyKey
	also value            // maps that were merged into it
	// isSection says that the map is one section of a printed YAML document.
	isSection bool
	// readers have looked at held or also since those last changed.
	readers scopeSet
}

const anyKey = "*"

// value is what an expression may be: any of some places, or any of some texts.
type value struct {
	places []*place // sorted by id
	texts  []string
	// triggers are the places, sorted by id, that make a named template print this text if they are set.
	triggers []*place
	// isOutput says that a named template printed this text, which is therefore more than its places.
	isOutput bool
}

// maxTexts bounds how many texts are told apart.
const maxTexts = 64

// maxTextLength bounds the texts that are joined, because each print can double their length.
const maxTextLength = 1024

// maxTriggers bounds how many triggers a text has, and with it the cost of joining two texts.
const maxTriggers = 512

func textValue(text string) value { return value{texts: []string{text}} }

func (v value) and(more value) value {
	switch {
	case len(more.places) == 0 && len(more.texts) == 0 && len(more.triggers) == 0:
		return v
	case len(v.places) == 0 && len(v.texts) == 0 && len(v.triggers) == 0:
		return more
	}
	out := value{
		places:   union(v.places, more.places, compareIDs),
		triggers: union(v.triggers, more.triggers, compareIDs),
		texts:    union(v.texts, more.texts, cmp.Compare[string]),
		isOutput: v.isOutput || more.isOutput,
	}
	if len(out.triggers) > maxTriggers {
		out.triggers = nil
	}
	if len(out.texts) > maxTexts {
		out.texts = nil
	}
	return out
}

func compareIDs(a, b *place) int { return cmp.Compare(a.id, b.id) }

// union joins two sorted lists.
func union[T comparable](a, b []T, compare func(a, b T) int) []T {
	if len(b) == 0 {
		return a
	}
	if len(a) == 0 || slices.Equal(a, b) {
		return b
	}
	if includes(a, b) {
		return a
	}
	out := make([]T, 0, len(a)+len(b))
	for len(a) > 0 && len(b) > 0 {
		switch order := compare(a[0], b[0]); {
		case order < 0:
			out, a = append(out, a[0]), a[1:]
		case order > 0:
			out, b = append(out, b[0]), b[1:]
		default:
			out, a, b = append(out, a[0]), a[1:], b[1:]
		}
	}
	return append(append(out, a...), b...)
}

// includes reports whether a sorted list has all items of another.
func includes[T comparable](all, some []T) bool {
	for _, item := range all {
		if len(some) > 0 && item == some[0] {
			some = some[1:]
		}
	}
	return len(some) == 0
}

func (v value) equal(other value) bool {
	return slices.Equal(v.places, other.places) && slices.Equal(v.texts, other.texts)
}

// field returns what a key leads to.
func (r *reader) field(v value, key string) value {
	if key == "AsMap" { // A method of .Values.
		return v
	}
	return r.follow(v, func(p *place) value {
		p.readers |= scopeBit(r.scope)
		if p.made {
			r.nameInOriginals(p, key)
			p.markReparsed(key)
			return p.held[key].and(p.held[anyKey])
		}
		child := r.child(p, key)
		if r.pass > 0 && r.scope < len(r.scopes)-1 { // The last scope is the chart itself.
			child.inSubchart = true
		}
		return value{places: []*place{child}}.and(p.held[key])
	})
}

// nameInOriginals notes that a key of a copy is asked for, in each map whose entries a loop has put into that copy.
func (r *reader) nameInOriginals(copied *place, key string) {
	for _, entry := range copied.held[anyKey].places {
		if entry.parent != nil && entry.parent.each == entry {
			r.child(entry.parent, key)
		}
	}
}

// elements returns what the keys of maps and the items of lists lead to.
func (r *reader) elements(v value) value {
	return r.follow(v, func(p *place) value {
		p.readers |= scopeBit(r.scope)
		var out value
		if !p.made {
			out.places = []*place{r.any(p)}
		}
		for _, held := range p.held {
			out = out.and(held)
		}
		return out
	})
}

// follow takes a step from each place of a value, and from those that were merged into it.
func (r *reader) follow(v value, step func(*place) value) value {
	if len(v.places) == 1 && len(v.places[0].also.places) == 0 || r.steps > maxSteps {
		return firstOf(v, step)
	}
	var out value
	seen := map[*place]bool{}
	var visit func(value)
	visit = func(v value) {
		for _, p := range v.places {
			if len(v.places) > maxPlaces && p.depth > shallow {
				r.use(value{places: []*place{p}})
				continue
			}
			// A step costs as much as there are places to join.
			if r.steps += len(out.places); !seen[p] && r.steps <= maxSteps {
				seen[p] = true
				out = out.and(step(p))
				visit(p.also)
			}
		}
	}
	visit(v)
	return out
}

func firstOf(v value, step func(*place) value) value {
	if len(v.places) == 0 {
		return value{}
	}
	return step(v.places[0])
}

func (r *reader) child(p *place, key string) *place {
	if p.depth >= maxDepth {
		p.wholeBy |= r.running
		return p
	}
	if p.keys[key] == nil {
		if p.keys == nil {
			p.keys = map[string]*place{}
		}
		p.keys[key] = r.place(p.depth + 1)
		p.keys[key].parent = p
	}
	child := p.keys[key]
	child.reachedBy |= r.running
	return child
}

func (r *reader) any(p *place) *place {
	if p.depth >= maxDepth {
		p.wholeBy |= r.running
		return p
	}
	if p.each == nil {
		p.each = r.place(p.depth + 1)
		p.each.parent = p
	}
	p.each.reachedBy |= r.running
	return p.each
}

func (r *reader) place(depth int) *place {
	r.places++
	return &place{id: r.places, depth: depth}
}

// within reports whether a place of the values is one of some others, sorted by id, or lies below one.
func (p *place) within(others []*place) bool {
	for ; p != nil && !p.made; p = p.parent {
		if _, found := slices.BinarySearchFunc(others, p, compareIDs); found && p.depth > 0 {
			return true
		}
	}
	return false
}

// scopeSet has a bit for each scope. Scopes that share a bit are only gone through more often.
type scopeSet uint64

func scopeBit(scope int) scopeSet { return 1 << (scope % 64) }

// noteChange makes the next pass go through the scopes that saw a place before its change.
func (r *reader) noteChange(p *place) {
	r.outdated |= p.readers
	p.readers = 0
}

// put adds what a key of a map may hold.
func (r *reader) put(p *place, key string, v value) {
	before := p.held[key]
	after := before.and(v)
	if after.equal(before) {
		return
	}
	if p.held == nil {
		p.held = map[string]value{}
	}
	p.held[key] = after
	r.noteChange(p)
}

// use says that a value is used as it is, with all that is in it.
func (r *reader) use(v value) {
	for _, p := range v.places {
		if p.used != r.pass {
			p.used = r.pass
			p.usedBy = 0
		}
		if p.usedBy&r.running != 0 {
			continue
		}

		p.usedBy |= r.running
		p.readers |= scopeBit(r.scope)
		if !p.made {
			p.wholeBy |= r.running
		}
		for _, held := range p.held {
			r.use(held)
		}
		r.use(p.also)
	}
}
