package schema

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema/reads"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Checker checks values against charts. What it works out about a chart is kept for the life of the Checker and shared:
// one plan for each chart digest, one compiled schema for each distinct schema text, so that many versions of a chart
// with the same subcharts cost little more than one. It is safe for concurrent use, and work in progress is waited for,
// not repeated.
type Checker struct {
	// Fetch reads a document that a schema refers to and that is not a part of its chart, by its https address; nil to read none. It is
	// set before the first check.
	Fetch func(address string) ([]byte, error)
	// FetchAdvice says how a person has such documents read, where Fetch is nil. It is set before the first check.
	FetchAdvice string
	// Helm4 leaves out defaults that are null, as Helm 4 does before it asks the schemas. Helm 3 keeps them. It is set before the first
	// check.
	Helm4 bool
	// KeepsCharts spends memory so that a chart is parsed once, for a program that renders a few of them and ends.
	KeepsCharts bool
	// Cache keeps the analysis of each chart's templates for later runs. It may be nil, and is set before the first check.
	Cache *memo.Cache

	mu      sync.Mutex
	helm3   *Checker
	plans   map[string]func() (*plan, error)
	schemas map[string]func() *compiled
}

// NewChecker returns a Checker that knows no chart yet.
func NewChecker() *Checker {
	return &Checker{plans: map[string]func() (*plan, error){}, schemas: map[string]func() *compiled{}}
}

// ForHelm3 returns the Checker that has the same settings and keeps null defaults.
func (k *Checker) ForHelm3() *Checker {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.helm3 == nil {
		k.helm3 = NewChecker()
		k.helm3.Fetch, k.helm3.FetchAdvice = k.Fetch, k.FetchAdvice
		k.helm3.Cache = k.Cache
	}
	return k.helm3
}

// Warm does everything ahead that a check of the chart needs, the compiling of all its schemas above all. It fails only
// when the chart cannot be loaded.
func (k *Checker) Warm(c *chart.Chart) error {
	p, err := k.plan(c)
	if err != nil {
		return err
	}
	p.variant(map[string]any{})
	p.known()
	p.reads()
	return nil
}

// Keep drops what was worked out about every chart but those with the given digests, and the schemas that only the others
// had. A chart that is checked meanwhile may have to be compiled again.
func (k *Checker) Keep(digests map[string]bool) {
	k.mu.Lock()
	maps.DeleteFunc(k.plans, func(digest string, _ func() (*plan, error)) bool { return !digests[digest] })
	kept := slices.Collect(maps.Values(k.plans))
	k.mu.Unlock()
	used := map[string]bool{}
	for _, build := range kept {
		if p, err := build(); err == nil {
			for key := range p.schemas {
				used[key] = true
			}
		}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	maps.DeleteFunc(k.schemas, func(key string, _ func() *compiled) bool { return !used[key] })
}

// Check returns every fault of the values against the schema of the chart and of each enabled subchart, at the fields
// the person wrote, in one order whatever the order of maps. The error says that the chart cannot be loaded, or that ctx
// ended.
func (k *Checker) Check(ctx context.Context, c *chart.Chart, e values.Effective) ([]finding.Fault, error) {
	p, err := k.plan(c)
	if err != nil {
		return nil, err
	}
	return p.check(ctx, e)
}

// Defaults returns the default values of the chart with those of all its subcharts below, enabled or not. They are shared and
// must not be changed.
func (k *Checker) Defaults(c *chart.Chart) (map[string]any, error) {
	p, err := k.plan(c)
	if err != nil {
		return nil, err
	}
	return p.defaults(), nil
}

// Known returns what a chart has defaults for, with the globals of all its subcharts. It is shared and must not be changed.
func (k *Checker) Known(c *chart.Chart) map[string]any {
	p, err := k.plan(c)
	if err != nil {
		return nil
	}
	return p.known().defaults
}

// Knows reports whether a chart has a default at a path, a template that asks for it, or a map there that takes any key. A chart that
// cannot be loaded knows nothing.
func (k *Checker) Knows(c *chart.Chart, path values.Path) bool {
	p, err := k.plan(c)
	if err != nil || len(path) == 0 {
		return false
	}
	if _, there := values.Lookup(p.known().defaults, path); there {
		return true
	}
	_, below := values.Lookup(p.known().defaults, path[:len(path)-1])
	use := p.reads().Of(path)
	return use == reads.ByName || (use == reads.AsAny && below && len(path) > 1)
}

// ReadsBelow reports whether a template reads keys of the value at a path, which then must be a map.
func (k *Checker) ReadsBelow(c *chart.Chart, path values.Path) bool {
	p, err := k.plan(c)
	if err != nil {
		return false
	}
	names, _ := p.reads().Names(path)
	return len(names) > 0
}

// AsksType reports whether a template asks for the type of the value at a path, so that it may have another one than the default.
func (k *Checker) AsksType(c *chart.Chart, path values.Path) bool {
	p, err := k.plan(c)
	return err == nil && p.reads().AsksType(path)
}

// PassesOn reports whether templates use the value at a path only as a part of a map above it, as toYaml does.
func (k *Checker) PassesOn(c *chart.Chart, path values.Path) bool {
	p, err := k.plan(c)
	return err == nil && p.reads().PassesOn(path)
}

// Reads reports whether a template asks for the value at a path by its name.
func (k *Checker) Reads(c *chart.Chart, path values.Path) bool {
	p, err := k.plan(c)
	return err == nil && p.reads().Of(path) == reads.ByName
}

// MayRead reports whether a template reads the value at a path in any way: by its name, in a loop, or with its map.
func (k *Checker) MayRead(c *chart.Chart, path values.Path) bool {
	p, err := k.plan(c)
	return err == nil && p.reads().Of(path) != reads.Never
}

// Tests reports whether a template branches on the value at a path, so that false switches something off.
func (k *Checker) Tests(c *chart.Chart, path values.Path) bool {
	p, err := k.plan(c)
	return err == nil && p.reads().Tests(path)
}

// Converts reports whether a template may convert the value at a path to a number.
func (k *Checker) Converts(c *chart.Chart, path values.Path) bool {
	p, err := k.plan(c)
	return err == nil && p.reads().Converts(path)
}

// Computes reports whether a template may use the value at a path in arithmetic.
func (k *Checker) Computes(c *chart.Chart, path values.Path) bool {
	p, err := k.plan(c)
	return err == nil && p.reads().Computes(path)
}

// SharesOnlyMap reports whether a subchart reads a global value that reaches it only as a map. Helm copies the chart's own default into
// the declared dependencies first, and then replaces no map directly below global with anything else.
func (k *Checker) SharesOnlyMap(c *chart.Chart, path values.Path) bool {
	p, err := k.plan(c)
	if err != nil || len(path) != 2 || path[0] != "global" || len(p.root.meta.Dependencies) == 0 {
		return false
	}
	_, isMap := values.At(p.root.values, path...).(map[string]any)
	return isMap && p.reads().InSubchart(path)
}

func (k *Checker) plan(c *chart.Chart) (*plan, error) {
	k.mu.Lock()
	build, ok := k.plans[c.Digest]
	if !ok {
		build = sync.OnceValues(func() (*plan, error) { return k.build(c) })
		k.plans[c.Digest] = build
	}
	k.mu.Unlock()
	return build()
}

func (k *Checker) build(c *chart.Chart) (*plan, error) {
	loaded, err := c.Shared()
	if err != nil {
		return nil, fmt.Errorf("reading the schema of chart %s: %w", c.Ref, err)
	}
	p := &plan{ref: c.Ref, variants: chart.NewSelections[*variant](loaded, maxVariants), schemas: compiledSchemas{}, dropsNulls: k.Helm4, fetchAdvice: k.FetchAdvice}
	p.root = outlineOf(loaded, k.Helm4, func(key string, text []byte) {
		p.schemas[key] = sync.OnceValue(func() *compiled { return k.schema(key, text) })
		if k.Fetch == nil { // Otherwise a disabled subchart would cause a download that Helm does not make.
			p.schemas[key]()
		}
	})
	p.projection = project(p.root)
	if k.KeepsCharts {
		p.loaded = loaded
	}
	if len(p.root.deps) == 0 {
		p.single = p.process(nil)
	}
	p.defaults = sync.OnceValue(func() map[string]any { return values.DeepCopy(p.root.defaults()) })
	p.known = sync.OnceValue(func() *known { return newKnown(p) })
	p.reads = sync.OnceValue(func() *reads.Tree { return storedReads(k.Cache, c) })
	p.helpers = sync.OnceValue(func() reads.Helpers { return helpersOf(c) })
	p.index = sync.OnceValue(func() *keyIndex { return newKeyIndex(p) })
	return p, nil
}

// readsOf loads the chart again: what it is made of is not kept.
func readsOf(c *chart.Chart) *reads.Tree {
	loaded, err := c.Shared()
	if err != nil {
		return &reads.Tree{} // It was loaded before.
	}
	return reads.Of(loaded)
}

// helpersOf loads the chart again, as readsOf does.
func helpersOf(c *chart.Chart) reads.Helpers {
	loaded, err := c.Shared()
	if err != nil {
		return nil // It was loaded before.
	}
	return reads.HelpersOf(loaded)
}

func (k *Checker) schema(key string, text []byte) *compiled {
	k.mu.Lock()
	build, ok := k.schemas[key]
	if !ok {
		build = sync.OnceValue(func() *compiled { return compile(text, k.Fetch) })
		k.schemas[key] = build
	}
	k.mu.Unlock()
	return build()
}
