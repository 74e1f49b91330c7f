package chartcheck

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// LostKeys judges the keys of maps that the templates copy, whose text cannot show which keys count. It adds a warning
// for each key that reaches no object, and takes a suggestion out of the findings if that would reach none either. It
// renders only if there is such a key: once, or twice if the chart refuses a marked number.
func (r Release) LostKeys(ctx context.Context, tools Tools, faults []finding.Fault) []finding.Fault {
	for _, s := range r.lostKeys(ctx, tools) {
		faults = slices.DeleteFunc(faults, func(f finding.Fault) bool {
			return f.Code == s.Fault.Code && f.Field == s.Fault.Field
		})
		faults = append(faults, s.Fault)
	}
	return faults
}

func (r Release) lostKeys(ctx context.Context, tools Tools) []schema.Suspect {
	suspects, _ := tools.Schemas.InCopiedMaps(
		ctx,
		r.Chart,
		r.Effective,
	) // CheckValues reports a chart that does not load.
	if len(suspects) == 0 {
		return nil
	}

	request := r.Request()
	m := r.newMarker(tools, request)
	marked := m.markAll(suspects)
	if len(marked) == 0 {
		return nil
	}

	rendered, err := tools.Renderer.Render(ctx, request)
	if chartSpoke(err) && m.hasNumberWitness {
		// A number that is out of the chart's range must not hide the lost keys of other maps.
		request = r.Request()
		m = r.newMarker(tools, request)
		m.mayMarkNumber = func(values.Path) bool { return false }
		marked = m.markAll(suspects)
		if len(marked) == 0 {
			return nil
		}
		rendered, err = tools.Renderer.Render(ctx, request)
	}
	if err != nil { // A chart may refuse a mark, which says nothing about the other keys.
		tools.markIfSkipped(err)
		return nil
	}

	shown := marksIn(rendered)
	var lost []schema.Suspect
	for _, key := range marked {
		if key.suggestion != "" && !shown[key.suggestion] {
			key.Fault = key.WithoutSuggestion
		}
		if shown[key.witness] && !shown[key.own] {
			lost = append(lost, key.Suspect)
		}
	}

	return lost
}

// markedKey has the marks that a render shows if it uses the key, the suggested key, and the map that they are in.
type markedKey struct {
	schema.Suspect
	own, suggestion, witness string
}

// A mark is a number, so that it survives a conversion and is valid in most names. Below a million,
// templates print it whole.
const firstMark = 738000

var markPattern = regexp.MustCompile(`738\d{3}`)

// marker puts marks into the values of a request.
type marker struct {
	values, defaults map[string]any
	witnesses        map[string]string
	count            int
	// mayMarkNumber reports whether the number at a path can be replaced by a much larger one.
	mayMarkNumber func(values.Path) bool
	// hasNumberWitness says that such a number was replaced.
	hasNumberWitness bool
}

// countsNothing matches the keys of numbers that no template loops over.
var countsNothing = regexp.MustCompile(`(?i)(port|timeout|seconds|interval)$`)

func (r Release) newMarker(tools Tools, request render.Request) *marker {
	return &marker{
		values:    request.Values,
		defaults:  tools.Schemas.Known(r.Chart),
		witnesses: map[string]string{},
		// A mark in "range until (int .replicas)" would render 738,001 items. Such a loop needs the conversion.
		mayMarkNumber: func(path values.Path) bool {
			return countsNothing.MatchString(path[len(path)-1]) || !tools.Schemas.Converts(r.Chart, path)
		},
	}
}

// markAll marks the keys whose map has a witness, and returns them.
func (m *marker) markAll(suspects []schema.Suspect) []markedKey {
	var marked []markedKey
	for _, s := range suspects {
		witness := m.markWitness(s)
		if witness == "" {
			continue
		}

		suggestion := m.markSuggestion(s)
		own := m.markKey(s)
		marked = append(marked, markedKey{Suspect: s, witness: witness, suggestion: suggestion, own: own})
	}

	return marked
}

func (m *marker) next() string {
	m.count++
	return strconv.Itoa(firstMark + m.count)
}

func (m *marker) tableOf(s schema.Suspect) map[string]any {
	table, _ := values.At(m.values, s.Path[:len(s.Path)-1]...).(map[string]any)
	return table
}

// markWitness marks the texts that the chart knows beside a key, or else the numbers. If none shows, the whole map is
// unused, as for a component that is off, and says nothing about its keys.
func (m *marker) markWitness(s schema.Suspect) string {
	parent := s.Path[:len(s.Path)-1]
	table := m.tableOf(s)
	if mark, done := m.witnesses[parent.String()]; done || table == nil {
		return mark
	}

	witnesses := m.textsBeside(s)
	if len(witnesses) == 0 {
		witnesses = m.numbersBeside(s)
		m.hasNumberWitness = m.hasNumberWitness || len(witnesses) > 0
	}

	mark := ""
	if len(witnesses) > 0 {
		mark = m.next()
	}

	for name, value := range witnesses {
		table[name] = withMark(value, mark)
	}

	m.witnesses[parent.String()] = mark

	return mark
}

// textsBeside returns the known texts in the map of a key that can take a mark.
func (m *marker) textsBeside(s schema.Suspect) map[string]any {
	texts := map[string]any{}
	for _, name := range s.Siblings {
		path := siblingPath(s.Path, name)
		text := cmp.Or(values.StringAt(m.values, path...), values.StringAt(m.defaults, path...))
		if text != "" && takesAnyText.MatchString(name) {
			texts[name] = text
		}
	}

	return texts
}

// numbersBeside returns the known numbers in the map of a key that can take a mark. A zero often
// means "off", and stays.
func (m *marker) numbersBeside(s schema.Suspect) map[string]any {
	numbers := map[string]any{}
	for _, name := range s.Siblings {
		path := siblingPath(s.Path, name)
		value, written := values.Lookup(m.values, path)
		if !written {
			value = values.At(m.defaults, path...)
		}

		number, _ := value.(float64)
		if number != 0 && m.mayMarkNumber(path) {
			numbers[name] = number
		}
	}

	return numbers
}

func siblingPath(path values.Path, name string) values.Path {
	return slices.Concat(path[:len(path)-1], values.Path{name})
}

// takesAnyText matches the keys whose value a chart does not compare with a list of choices, as it does a scheme.
var takesAnyText = regexp.MustCompile(
	`(?i)(host|name|secret|key|address|url|uri|domain|database|user|bucket|path|repository)$`,
)

// markSuggestion sets the suggested key. Only a text or a number can show.
func (m *marker) markSuggestion(s schema.Suspect) string {
	table := m.tableOf(s)
	value := table[s.Path[len(s.Path)-1]]
	_, isSwitch := value.(bool)
	canShow := scalarText(value) != "" && !isSwitch
	if s.Suggested == "" || table[s.Suggested] != nil || !canShow {
		return ""
	}
	mark := m.next()
	table[s.Suggested] = withMark(value, mark)
	return mark
}

// markKey marks a value, and adds a copy under a marked key for the templates that print only the keys.
func (m *marker) markKey(s schema.Suspect) string {
	table := m.tableOf(s)
	key := s.Path[len(s.Path)-1]
	mark := m.next()
	table[key+mark] = table[key]
	table[key] = withMark(table[key], mark)
	return mark
}

// withMark returns a copy of a value that has the mark in each of its scalars.
func withMark(value any, mark string) any {
	switch v := value.(type) {
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, below := range v {
			out[key] = withMark(below, mark)
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			out[i] = withMark(item, mark)
		}
		return out
	case string:
		return v + mark
	case float64:
		number, _ := strconv.ParseFloat(mark, 64)
		return number
	}

	return mark
}

func marksIn(rendered render.Result) map[string]bool {
	shown := map[string]bool{}
	note := func(text string) {
		for _, mark := range markPattern.FindAllString(text, -1) {
			shown[mark] = true
		}
	}
	note(rendered.Notes)
	for _, u := range rendered.WithHooks() {
		note(fmt.Sprint(u.Object))
		for _, text := range values.All[string]([]any{u.Object["data"], u.Object["binaryData"]}, nil) {
			decoded, _ := base64.StdEncoding.DecodeString(text) // Other texts were searched as they are.
			note(string(decoded))
		}
	}

	return shown
}
