package schema

import (
	"context"
	"reflect"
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

// Unknown returns warnings for what a person wrote without effect: keys that neither the default
// values of the chart and its subcharts nor their schemas have and that no template reads at that
// place, with the nearest known key, and nulls that delete nothing. Maps in which any key is as
// good as another (labels, annotations) are left alone, and so is what Check refuses, whose faults
// it takes. The error says that the chart cannot be loaded, or that ctx ended.
func (k *Checker) Unknown(
	ctx context.Context,
	c *chart.Chart,
	e values.Effective,
	violations []finding.Fault,
) ([]finding.Fault, error) {
	found, err := k.unknown(ctx, c, e, false)
	faults := make([]finding.Fault, len(found))
	for i, suspect := range found {
		faults[i] = suspect.Fault
	}
	return withoutRefused(faults, violations), err
}

// Suspect is a warning about a written key that a render can confirm or refute.
type Suspect struct {
	Path  values.Path
	Fault finding.Fault
	// Likely says that it is worth reporting even where nothing is rendered.
	Likely bool
	// Suggested is the key of the same map that the warning suggests, or empty.
	Suggested string
	// Siblings are the keys that the chart knows in that map, and WithoutSuggestion replaces Fault if the suggestion
	// has no effect. Only InCopiedMaps sets them.
	Siblings          []string
	WithoutSuggestion finding.Fault
}

// Suspects returns the keys that may have no effect, the likely ones first: those of Unknown, keys
// that the chart declares and no template seems to read, and keys that no template mentions in a
// chart that passes its values around as a whole.
func (k *Checker) Suspects(ctx context.Context, c *chart.Chart, e values.Effective) ([]Suspect, error) {
	found, err := k.unknown(ctx, c, e, true)
	var likely, others []Suspect
	for _, suspect := range found {
		switch {
		case suspect.Fault.Code != finding.UnknownValue:
		case suspect.Likely:
			likely = append(likely, suspect)
		default:
			others = append(others, suspect)
		}
	}
	return append(likely, others...), err
}

func (k *Checker) unknown(ctx context.Context, c *chart.Chart, e values.Effective, rendered bool) ([]Suspect, error) {
	s, err := k.finder(c, e, rendered)
	if err != nil {
		return nil, err
	}
	err = s.table(ctx, s.written, s.known.defaults, nil)
	return s.found, err
}

func (k *Checker) finder(c *chart.Chart, e values.Effective, rendered bool) (*unknownFinder, error) {
	p, err := k.plan(c)
	if err != nil {
		return nil, err
	}
	written := e.Written()
	return &unknownFinder{
		reporter: reporter{plan: p, effective: e},
		known:    p.known(),
		written:  written,
		texts:    templatesIn(written),
		rendered: rendered,
	}, nil
}

// withoutRefused drops the warnings about nulls at fields where an error stands: a null that breaks
// the schema has an effect.
func withoutRefused(warnings, violations []finding.Fault) []finding.Fault {
	refused := map[string]bool{}
	for _, f := range violations {
		refused[f.Field] = refused[f.Field] || f.Severity == finding.Error
	}
	return slices.DeleteFunc(warnings, func(f finding.Fault) bool {
		return f.Code == finding.NullWithoutEffect && refused[f.Field]
	})
}

// unknownFinder walks what was written and what is known side by side.
type unknownFinder struct {
	reporter
	known   *known
	written map[string]any
	// texts are the templates that a person wrote among the values.
	texts []string
	// rendered says that the caller confirms what is found, so that weaker signs count too.
	rendered bool
	found    []Suspect
}

func (s *unknownFinder) table(ctx context.Context, written, defaults map[string]any, at []string) error {
	if err := canceled(ctx); err != nil {
		return err
	}

	schemaKeys := sync.OnceValue(func() keyRules { return keyRulesOf(s.schemasAt(at)) })
	_, isChart := s.plan.find(at)
	for _, key := range sortedKeys(written) {
		if len(s.found) >= maxFindings {
			return nil
		}

		path := join(at, key)
		fallback, there := defaults[key]
		if key == chartutil.GlobalKey && isChart {
			fallback = s.known.globals
			there = true
		}

		below, isTable := written[key].(map[string]any)
		declared := there || holdsAnchors(key) || schemaKeys().closed || schemaKeys().allows(key)
		names := func() []string { return slices.Concat(sortedKeys(defaults), schemaKeys().names, s.namesRead(at)) }
		switch {
		case !declared && !s.isRead(path, defaults):
			s.unknown(path, true, names)
		case s.rendered && !declared && isChart && !isTable && !s.mentioned(key):
			s.unknown(path, false, names)
		case s.rendered && (there || schemaKeys().allows(key)) && differs(written[key], fallback) && s.neverRead(path):
			s.unread(path)
		case written[key] == nil && !there && (!s.plan.dropsNulls || s.plan.reads().Of(path) == reads.Never): // Helm 4 shows it to templates.
			s.nullWithoutEffect(path)
		case isTable:
			if known, _ := fallback.(map[string]any); (len(known) > 0 && !freeFormKey(key)) || s.readsOnlyNames(path) {
				if err := s.table(ctx, below, known, path); err != nil {
					return err
				}
			}
		case s.rendered:
			s.inItems(written[key], path)
		}
	}

	return nil
}

// inItems nominates the near misses among the keys of list items. Defaults rarely show an item, so
// the templates decide.
func (s *unknownFinder) inItems(value any, at values.Path) {
	items, _ := value.([]any)
	for i, item := range items {
		s.inItems(item, join(at, strconv.Itoa(i)))
	}

	table, _ := value.(map[string]any)
	for _, key := range sortedKeys(table) {
		if len(s.found) >= maxHints {
			return
		}
		if path := join(at, key); s.isRead(path, nil) {
			s.inItems(table[key], path)
		} else if near := nearestInItem(key, s.namesRead(at)); near != "" && table[near] == nil {
			s.unknown(path, false, func() []string { return []string{near} })
		}
	}
}

// nearestInItem also knows that charts differ in whether they write secret or secretName.
func nearestInItem(key string, names []string) string {
	if short, found := strings.CutSuffix(key, "Name"); found && slices.Contains(names, short) {
		return short
	}
	return Nearest(key, names)
}

// isRead reports whether a template reads a key. One that is read only as any key of its map is
// still a mistake where it is nearly the name of another.
func (s *unknownFinder) isRead(path values.Path, siblings map[string]any) bool {
	key := path[len(path)-1]
	if s.inTexts(key) {
		return true
	}

	switch s.plan.reads().Of(path) {
	case reads.ByName:
		return true
	case reads.AsAny:
		known := append(sortedKeys(siblings), s.namesRead(path[:len(path)-1])...)
		return slices.Contains(known, key) || !slices.ContainsFunc(known, func(name string) bool {
			return misspelled(key, name)
		})
	case reads.Never:
	}

	return false
}

func (s *unknownFinder) inTexts(key string) bool {
	return slices.ContainsFunc(s.texts, func(text string) bool { return strings.Contains(text, key) })
}

func (s *unknownFinder) mentioned(key string) bool {
	return s.inTexts(key) || s.plan.reads().Mentions(key)
}

// neverRead is about a key that the chart declares. Helm itself reads tags.
func (s *unknownFinder) neverRead(path values.Path) bool {
	return path[0] != "tags" && !slices.ContainsFunc(path, s.inTexts) && s.plan.reads().Of(path) == reads.Never
}

// differs reports whether a written value changes anything in its default. People start from a copy of the defaults.
func differs(written, fallback any) bool {
	table, ok := written.(map[string]any)
	if !ok {
		return written != nil && !reflect.DeepEqual(written, fallback)
	}
	defaults, _ := fallback.(map[string]any)
	for key, below := range table {
		if differs(below, defaults[key]) {
			return true
		}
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
func templatesIn(value any) (found []string) {
	for _, text := range values.All[string](value, nil) {
		if strings.Contains(text, "{{") {
			found = append(found, text)
		}
	}
	return found
}

// freeFormKey reports whether a map of that name takes any key, unless templates read it by name
// only. Of the names that end in config only the plain one does: charts hand such a map on as a
// file.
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
