package schema

import (
	"fmt"
	"maps"
	"regexp"
	"slices"

	helmchart "helm.sh/helm/v3/pkg/chart"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema/reads"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// plan is what a Checker knows of one chart.
type plan struct {
	ref         chart.Ref
	root        *outline
	projection  projection
	schemas     compiledSchemas    // shared with other charts
	dropsNulls  bool               // as Checker.Helm4 says
	fetchAdvice string             // that of the Checker
	known       func() *known      // built when an unknown key is first looked for
	reads       func() *reads.Tree // likewise, where the defaults do not have the key
	index       func() *keyIndex   // built when an unknown key first needs advice

	defaults func() map[string]any // built when they are first asked for

	// helpers are parsed when a template in the user's values first needs them.
	helpers func() reads.Helpers

	// loaded keeps the chart from being collected, where Checker.KeepsCharts is set.
	loaded *helmchart.Chart

	single   *variant // of a chart without subcharts, which has only one
	variants chart.Selections[*variant]
}

// maxVariants bounds how many sets of enabled subcharts are kept for one chart. Instances of one chart rarely differ in
// more than a few switches.
const maxVariants = 16

// variant is a chart with one set of enabled subcharts, processed by Helm.
type variant struct {
	root *node
	// defaults are the values of a release for which a person wrote nothing. They are never written to.
	defaults map[string]any
	// layered says that written values can be put over all defaults at once.
	layered bool
	// badPlaces are places of subcharts where the person's values hold no map, which makes Helm give up.
	badPlaces [][]string
	// broken is set when the chart's own defaults make Helm give up.
	broken string
}

// node is a chart of a variant under its name in the parent.
type node struct {
	name      string
	values    map[string]any
	schema    *compiled
	subcharts []*node
	// dropsNulls says that a null is no default.
	dropsNulls bool
	// accepted are the values for which a person wrote nothing, if the schema accepts them.
	accepted map[string]any
}

func (n *node) isSubchart(key string) bool {
	return slices.ContainsFunc(n.subcharts, func(sub *node) bool { return sub.name == key })
}

// variant returns the chart as Helm would process it for the given values.
func (p *plan) variant(values map[string]any) *variant {
	if p.single != nil {
		return p.single
	}
	v, _ := p.variants.Get(values, func(switches map[string]any) (*variant, error) { return p.process(switches), nil })
	return v
}

// process lets Helm decide. Helm stops at the first place without a map; each such place is noted and taken out, so that
// the rest can be judged too.
func (p *plan) process(projected map[string]any) *variant {
	v := &variant{defaults: map[string]any{}}
	for {
		processed := p.root.fresh()
		err := processDependencies(processed, projected)
		if err == nil {
			v.root = p.nodeOf(processed)
			break
		}
		places := p.placesInError(err, projected)
		if len(places) == 0 {
			v.broken = "its own default values do not fit its subcharts"
			return v
		}
		for _, place := range places {
			remove(projected, place)
		}
		v.badPlaces = append(v.badPlaces, places...)
	}
	var c coalescer
	c.chart(v.root, v.defaults, nil)
	v.layered = len(c.badPlace) == 0 && v.root.holdsDefaults(v.defaults)
	v.root.accept(v.defaults)
	return v
}

// accept keeps the defaults of a chart and its subcharts where their schemas accept them.
func (n *node) accept(defaults map[string]any) {
	if n.schema != nil && n.schema.schema != nil && !n.schema.dynamic && n.schema.validate(defaults) == nil {
		n.accepted = defaults
	}
	for _, sub := range n.subcharts {
		if below, ok := defaults[sub.name].(map[string]any); ok {
			sub.accept(below)
		}
	}
}

func processDependencies(c *helmchart.Chart, values map[string]any) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("processing dependencies: %v", r)
		}
	}()
	if err := chart.ProcessDependencies(c, values); err != nil {
		return fmt.Errorf("processing dependencies: %w", err)
	}
	return nil
}

// placesInError returns the places Helm's error may mean: it names only the last part.
func (p *plan) placesInError(err error, written map[string]any) [][]string {
	m := regexp.MustCompile(`type mismatch on (.+?): (?:%!t|true$|false$)`).FindStringSubmatch(err.Error())
	if m == nil {
		return nil
	}
	var out [][]string
	for _, place := range p.projection.places {
		if place[len(place)-1] != m[1] {
			continue
		}
		if value, there := values.Lookup(written, place); there && !isMap(value) {
			out = append(out, place)
		}
	}
	return out
}

func remove(written map[string]any, place []string) {
	if parent, ok := values.Lookup(written, place[:len(place)-1]); ok {
		if table, ok := parent.(map[string]any); ok {
			delete(table, place[len(place)-1])
		}
	}
}

// nodeOf takes over a processed chart.
func (p *plan) nodeOf(c *helmchart.Chart) *node {
	n := &node{name: c.Metadata.Name, values: c.Values, schema: p.schemas.get(string(c.Schema)), dropsNulls: p.dropsNulls}
	for _, dep := range c.Dependencies() {
		n.subcharts = append(n.subcharts, p.nodeOf(dep))
	}
	if p.dropsNulls {
		n.values = maps.Clone(n.values) // Those of a subchart are shared.
		for key, value := range n.values {
			if !n.isSubchart(key) {
				n.values[key] = withoutNulls(value)
			}
		}
	}
	return n
}
