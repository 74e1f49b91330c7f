package schema

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema/reads"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Unknown returns warnings for what a person wrote without effect: keys that neither the default values of the chart and
// its subcharts nor their schemas have and that no template reads at that place, with the nearest known key, and nulls that
// delete nothing. Maps in which any key is as good as another (labels, annotations) are left alone, and so is what Check
// refuses, whose faults it takes. The error says that the chart cannot be loaded, or that ctx ended.
func (k *Checker) Unknown(ctx context.Context, c *chart.Chart, e values.Effective, violations []finding.Fault) ([]finding.Fault, error) {
	p, err := k.plan(c)
	if err != nil {
		return nil, err
	}
	written := e.Written()
	s := unknownFinder{reporter: reporter{plan: p, effective: e}, known: p.known(), texts: templatesIn(written, nil)}
	if err := s.table(ctx, written, s.known.defaults, nil); err != nil {
		return nil, err
	}
	return withoutRefused(complete(s.faults), violations), nil
}

// withoutRefused drops the warnings about nulls at fields where an error stands: a null that breaks the schema has an effect.
func withoutRefused(warnings, violations []finding.Fault) []finding.Fault {
	refused := map[string]bool{}
	for _, f := range violations {
		refused[f.Field] = refused[f.Field] || f.Severity == finding.Error
	}
	return slices.DeleteFunc(warnings, func(f finding.Fault) bool { return f.Code == finding.NullWithoutEffect && refused[f.Field] })
}

// known is what a chart lets a person set.
type known struct {
	defaults map[string]any // the whole release, all subcharts, with their switches
	globals  map[string]any // of all charts together: a global reaches every one of them
}

func newKnown(p *plan) *known {
	k := &known{defaults: p.root.defaults(), globals: map[string]any{}}
	for _, condition := range p.projection.conditions {
		if _, there := lookup(k.defaults, condition); !there {
			addNull(k.defaults, condition)
		}
	}
	if _, there := k.defaults["tags"]; !there {
		k.defaults["tags"] = nil
	}
	p.root.collectGlobals(k.globals)
	k.defaults[chartutil.GlobalKey] = k.globals
	return k
}

func addNull(into map[string]any, path []string) {
	for _, key := range path[:len(path)-1] {
		switch next := into[key].(type) {
		case map[string]any:
			into = next
		case nil:
			below := map[string]any{}
			into[key] = below
			into = below
		default:
			return
		}
	}
	if last := path[len(path)-1]; into[last] == nil {
		into[last] = nil
	}
}

func (o *outline) collectGlobals(into map[string]any) {
	if global, ok := o.values[chartutil.GlobalKey].(map[string]any); ok {
		addDefaults(into, global, true)
	}
	for _, dep := range o.deps {
		dep.collectGlobals(into)
	}
}

// unknownFinder walks what was written and what is known side by side.
type unknownFinder struct {
	reporter
	known *known
	// texts are the templates that a person wrote among the values.
	texts []string
}

func (s *unknownFinder) table(ctx context.Context, written, defaults map[string]any, at []string) error {
	if err := canceled(ctx); err != nil {
		return err
	}
	schemaKeys := sync.OnceValue(func() keyRules { return keyRulesOf(s.schemasAt(at)) })
	_, isChart := s.plan.find(at)
	for _, key := range sortedKeys(written) {
		if len(s.faults) >= maxFindings {
			return nil
		}
		path := join(at, key)
		fallback, there := defaults[key]
		if key == chartutil.GlobalKey && isChart {
			fallback, there = s.known.globals, true
		}
		below, isTable := written[key].(map[string]any)
		switch {
		case !there && !holdsAnchors(key) && !schemaKeys().closed && !schemaKeys().allows(key) && !s.isRead(path, defaults):
			s.unknown(path, func() []string { return slices.Concat(sortedKeys(defaults), schemaKeys().names, s.namesRead(at)) })
		case written[key] == nil && !there:
			s.nullWithoutEffect(path)
		case isTable && !freeFormKey(key):
			if known, _ := fallback.(map[string]any); len(known) > 0 || s.readsOnlyNames(path) {
				if err := s.table(ctx, below, known, path); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// isRead reports whether a template reads a key. One that is read only as any key of its map is still a mistake where it is
// nearly the name of another.
func (s *unknownFinder) isRead(path values.Path, siblings map[string]any) bool {
	key := path[len(path)-1]
	if slices.ContainsFunc(s.texts, func(text string) bool { return strings.Contains(text, key) }) {
		return true
	}
	switch s.plan.reads().Of(path) {
	case reads.ByName:
		return true
	case reads.AsAny:
		known := append(sortedKeys(siblings), s.namesRead(path[:len(path)-1])...)
		return slices.Contains(known, key) || !slices.ContainsFunc(known, func(name string) bool { return misspelled(key, name) })
	case reads.Never:
	}
	return false
}

// namesRead returns the keys of a map that templates ask for.
func (s *unknownFinder) namesRead(path values.Path) []string {
	names, _ := s.plan.reads().Names(path)
	return names
}

func (s *unknownFinder) readsOnlyNames(path values.Path) bool {
	_, only := s.plan.reads().Names(path)
	return only
}

// templatesIn returns the texts among values that tpl may evaluate.
func templatesIn(value any, into []string) []string {
	switch v := value.(type) {
	case string:
		if strings.Contains(v, "{{") {
			into = append(into, v)
		}
	case map[string]any:
		for _, below := range v {
			into = templatesIn(below, into)
		}
	case []any:
		for _, item := range v {
			into = templatesIn(item, into)
		}
	}
	return into
}

// freeFormKey reports whether a map of that name takes any key in every chart there is. Of the names that end in config
// only the plain one does: charts hand such a map on as a file.
func freeFormKey(key string) bool {
	lower := strings.ToLower(key)
	for _, ending := range []string{"labels", "annotations", "nodeselector", "env"} {
		if strings.HasSuffix(lower, ending) {
			return true
		}
	}
	return lower == "config" || strings.HasPrefix(lower, "extra") || holdsAnchors(lower)
}

// holdsAnchors reports whether a key is one by which people mark maps that only hold YAML anchors.
func holdsAnchors(key string) bool {
	return strings.HasPrefix(key, ".") || strings.HasPrefix(key, "x-")
}

// unknown reports a key; known are the names it could have been meant to be.
func (s *unknownFinder) unknown(path values.Path, known func() []string) {
	fault := s.warning(finding.UnknownValue, path)
	fault.Message = "unknown key"
	hint := func() string {
		if near := Nearest(path[len(path)-1], known()); near != "" {
			return "; did you mean " + strconv.Quote(near) + "?"
		}
		return "; it may have no effect"
	}
	s.faults = append(s.faults, pendingFault{Fault: fault, hint: hint, rest: " " + s.source(nil, "")})
}

// nullWithoutEffect reports a null that deletes nothing, unless it takes away what a layer below it set. One that the chart's own
// values have as well is left alone: people start from a copy of them.
func (s *unknownFinder) nullWithoutEffect(path values.Path) {
	if s.effective.SetAnywhere(path) {
		return
	}
	fault := s.warning(finding.NullWithoutEffect, path)
	fault.Message = "null has no effect, since the chart has no default here; remove it " + s.source(nil, "")
	s.faults = append(s.faults, pendingFault{Fault: fault})
}

func (s *unknownFinder) warning(code finding.Code, path values.Path) finding.Fault {
	value, _ := s.effective.Lookup(path)
	return finding.Fault{
		Severity: finding.Warning, Code: code,
		Value: values.Digest(map[string]any{"": value}),
	}.At(s.effective.Origin(path))
}
