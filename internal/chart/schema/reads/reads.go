package reads

import (
	"bytes"
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"
	"text/template/parse"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
)

// Tree knows which values of a chart its templates read. The zero value takes all for read.
type Tree struct {
	root *read
	// optionalCharts are the paths of the subcharts that have a bit of their own in a chartSet.
	optionalCharts [][]string
}

// read is what is known of one place in the values: the keys below it that templates ask for, what they read of any key, and
// whether they use it as a whole.
type read struct {
	keys          map[string]*read
	each          *read
	reachedBy     chartSet
	wholeBy       chartSet
	typed, tested bool
	numeric       bool
	computed      bool
	inSubchart    bool
	reparsed      bool
	refused       bool
}

// summary turns places into what is kept of them, as long as the chart is. Equal ones with nothing below them are kept once.
type summary map[any]*read

// leafID is equal for equal places that have nothing below them.
type leafID struct {
	reachedBy, wholeBy chartSet
	flags              [7]bool
}

func (s summary) of(p *place) *read {
	if p == nil {
		return nil
	}
	id := any(p)
	if len(p.keys) == 0 && p.each == nil {
		flags := [7]bool{p.typed, p.tested, p.numeric, p.computed, p.inSubchart, p.reparsed, p.refused}
		id = leafID{reachedBy: p.reachedBy, wholeBy: p.wholeBy, flags: flags}
	}
	if s[id] != nil {
		return s[id]
	}
	out := &read{
		each:       s.of(p.each),
		reachedBy:  p.reachedBy,
		wholeBy:    p.wholeBy,
		typed:      p.typed,
		tested:     p.tested,
		numeric:    p.numeric,
		computed:   p.computed,
		inSubchart: p.inSubchart,
		reparsed:   p.reparsed,
		refused:    p.refused,
	}
	s[id] = out
	if len(p.keys) > 0 {
		out.keys = make(map[string]*read, len(p.keys))
		for key, below := range p.keys {
			out.keys[key] = s.of(below)
		}
	}
	return out
}

// Use says how templates read a value.
type Use int

const (
	// Never is a value that no template looks at.
	Never Use = iota
	// AsAny is one that is read as any other of its map: by a loop, or with the map as a whole.
	AsAny
	// ByName is one that a template asks for.
	ByName
)

// Of tells how the value at a path is read.
func (t *Tree) Of(path []string) Use {
	if len(path) == 0 {
		return ByName
	}
	key := path[len(path)-1]
	above, whole := t.at(path[:len(path)-1])
	use := Never
	for _, p := range above {
		if p.keys[key] != nil {
			return ByName
		}
		if p.each != nil {
			use = AsAny
		}
	}
	if whole {
		use = AsAny
	}
	return use
}

// Names returns the keys that templates ask for in the map at a path, and whether they read no others.
func (t *Tree) Names(path []string) (names []string, only bool) {
	places, whole := t.at(path)
	found := map[string]bool{}
	for _, p := range places {
		whole = whole || p.each != nil
		for name := range p.keys {
			found[name] = true
		}
	}
	return slices.Sorted(maps.Keys(found)), !whole && len(found) > 0
}

// AsksType reports whether a template asks for the type of the value at a path, so that it takes several.
func (t *Tree) AsksType(path []string) bool {
	places, _ := t.at(path)
	return slices.ContainsFunc(places, func(p *read) bool { return p.typed })
}

// PassesOn reports whether templates use the value at a path only as a part of a map above it.
func (t *Tree) PassesOn(path []string) bool {
	places, whole := t.at(path)
	return t.root != nil && whole && len(places) == 0
}

// at returns the places that a path may lead to, and whether it leads through a map that is used as a whole.
func (t *Tree) at(path []string) (places []*read, whole bool) {
	for i := range len(path) + 1 {
		places = t.named(path[:i])
		whole = whole || slices.ContainsFunc(places, (*read).isWhole)
	}
	return places, whole || t.root == nil
}

// maxPasses bounds how often the templates are gone through, and maxSteps how many of their parts are looked at.
const (
	maxPasses = 4
	maxSteps  = 20_000_000
)

// reader follows the templates of a chart with its subcharts.
type reader struct {
	templates map[string][]*parse.Tree
	files     map[string]parsed // by their text
	scopes    []scope
	scope     int // the one whose templates run
	places    int
	pass      int
	steps     int
	outdated  scopeSet
	frames    map[call]*frame
	makers    map[maker]*place

	// running is the bit of the chart whose templates run.
	running chartSet
	// optionalCharts becomes Tree.optionalCharts.
	optionalCharts [][]string
	// mayMissReads is true once a template has done something that the reader cannot follow. Only OfTexts asks.
	mayMissReads bool
}

// scope is a chart under one name: what its own templates see as the dot.
type scope struct {
	dot   value
	bit   chartSet
	files []string // the templates that Helm renders by themselves
	texts []*parse.Tree
}

// Of reads the templates of a loaded chart. It does not change the chart.
func Of(c *helmchart.Chart) *Tree {
	r := &reader{templates: map[string][]*parse.Tree{}, files: map[string]parsed{}, makers: map[maker]*place{}}
	root, globals := r.place(0), r.place(1)
	r.running = topChart // Helm reads the conditions of dependencies, whichever subcharts are enabled.
	r.chart(c, c.Name(), chartPosition{bit: topChart}, root, globals)
	r.followScopes()
	if r.steps > maxSteps {
		root.wholeBy |= topChart // What was not followed may read anything.
	}
	return &Tree{root: summary{}.of(root), optionalCharts: r.optionalCharts}
}

// followScopes goes through the templates of each scope, and again if a map has changed since they read it.
func (r *reader) followScopes() {
	r.outdated = ^scopeSet(0)
	for r.pass = 1; r.pass <= maxPasses; r.pass++ {
		due := r.outdated
		r.outdated = 0
		r.frames = map[call]*frame{}
		for i, s := range r.scopes {
			if (due|r.outdated)&scopeBit(i) == 0 {
				continue
			}
			r.scope = i
			r.running = s.bit
			for _, file := range s.files {
				r.use(r.call(file, s.dot))
			}
			for _, text := range s.texts {
				r.use(r.run(text, s.dot))
			}
		}
		if r.outdated == 0 {
			break
		}
	}
}

// chart adds a chart that has a name in its parent, and its subcharts. It returns the dot of its templates.
func (r *reader) chart(c *helmchart.Chart, fullName string, position chartPosition, at, globals *place) value {
	at.keys = map[string]*place{chartutil.GlobalKey: globals}
	subcharts := map[string]value{}
	for _, sub := range c.Dependencies() {
		for _, name := range names(c, sub) {
			subPosition := r.registerSubchart(c, position, name)
			subcharts[name] = r.chart(sub, fullName+"/charts/"+name, subPosition, r.child(at, name), globals)
		}
	}
	for _, wanted := range c.Metadata.Dependencies {
		if wanted != nil && wanted.Condition != "" {
			for condition := range strings.SplitSeq(wanted.Condition, ",") {
				tested := r.fields(value{places: []*place{at}}, strings.Split(strings.TrimSpace(condition), "."))
				tested.markTested()
				if sub := at.keys[cmp.Or(wanted.Alias, wanted.Name)]; sub != nil {
					sub.switches = append(sub.switches, tested.places...)
				}
			}
		}
	}
	s := scope{dot: r.context(fullName, at, subcharts), bit: position.bit}
	for _, file := range c.Templates {
		name := path.Join(fullName, file.Name)
		r.parse(name, string(file.Data))
		if !strings.HasPrefix(path.Base(name), "_") {
			s.files = append(s.files, name)
		}
	}
	for _, file := range c.Files {
		if strings.HasSuffix(file.Name, ".md.gotmpl") {
			continue // helm-docs evaluates this file, and Helm does not.
		}
		if strings.HasPrefix(file.Name, "crds/") && !bytes.Contains(file.Data, []byte(".Values")) {
			continue
		}
		s.texts = append(s.texts, r.text(path.Join(fullName, file.Name), string(file.Data))...)
	}
	s.texts = append(s.texts, r.textsIn(fullName, c.Values)...)
	r.scopes = append(r.scopes, s)
	return s.dot
}

// names returns the names a subchart has in its parent: its own, or its aliases.
func names(parent, sub *helmchart.Chart) []string {
	var out []string
	for _, wanted := range parent.Metadata.Dependencies {
		if wanted == nil || wanted.Name != sub.Name() || !chartutil.IsCompatibleRange(wanted.Version, sub.Metadata.Version) {
			continue
		}
		if wanted.Alias != "" {
			out = append(out, wanted.Alias)
		} else {
			out = append(out, sub.Name())
		}
	}
	if len(out) == 0 {
		return []string{sub.Name()}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// context is the dot of a chart's templates.
func (r *reader) context(fullName string, values *place, subcharts map[string]value) value {
	template := r.made(map[string]value{"BasePath": textValue(fullName + "/templates")})
	metadata := r.made(map[string]value{"Name": textValue(path.Base(fullName))})
	return r.made(map[string]value{"Values": {places: []*place{values}}, "Template": template, "Chart": metadata, "Subcharts": r.made(subcharts)})
}

func (r *reader) made(held map[string]value) value {
	p := r.place(0)
	p.made, p.held = true, held
	return value{places: []*place{p}}
}

// text returns a text that tpl may evaluate, if there is anything to evaluate in it.
func (r *reader) text(name, text string) []*parse.Tree {
	if !strings.Contains(text, "{{") {
		return nil
	}
	if tree := r.parse(name, text); tree != nil {
		return []*parse.Tree{tree}
	}
	return nil
}

// textsIn returns the texts in default values that tpl may evaluate.
func (r *reader) textsIn(name string, v any) []*parse.Tree {
	var out []*parse.Tree
	switch v := v.(type) {
	case string:
		return r.text(name+": "+v, v)
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			out = append(out, r.textsIn(name, v[key])...)
		}
	case []any:
		for _, item := range v {
			out = append(out, r.textsIn(name, item)...)
		}
	}
	return out
}
