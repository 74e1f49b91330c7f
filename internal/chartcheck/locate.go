package chartcheck

import (
	"context"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Symptom is a field of a rendered object whose cause is looked for among the written values.
type Symptom struct {
	Object *unstructured.Unstructured
	// Field is the path in the object. It need not exist.
	Field values.Path
	// Hint is a text that may name other fields involved.
	Hint string
	// Persists reports whether another render has the symptom too. If nil: whether the field has the same value there.
	Persists func(render.Result) bool
	// Quick limits the search to values that resemble the field.
	Quick bool
	// inherent, if set, makes it Quick where it returns true. It costs a render, so it is asked
	// only if those values are not the cause.
	inherent func() bool
}

func (s Symptom) isQuick() bool {
	if s.Quick || s.inherent == nil {
		return s.Quick
	}
	return s.inherent()
}

// Locate returns, for each symptom, the path of the written value that causes it, or nil if none was found.
// Values are ranked by their likeness to the field, and confirmed by a bounded number of renders without them.
func (r Release) Locate(ctx context.Context, tools Tools, symptoms []Symptom) []values.Path {
	if len(symptoms) == 0 {
		return nil
	}

	ctx, cancel := tracingContext(ctx)
	defer cancel()
	l := locator{
		release:  r,
		tools:    tools,
		symptoms: symptoms,
		written:  writtenValues(r.Effective),
		trials:   map[string][]outcome{},
		altered:  map[string][]bool{},
	}
	out := make([]values.Path, len(symptoms))
	for i := range symptoms {
		if ctx.Err() == nil || i < maxTrials { // Out of time, the first ones still get their likeliest value.
			out[i] = l.locate(ctx, i)
		}
	}

	return out
}

// tracingContext leaves the caller time to answer. Without a deadline it is generous, so that a slow
// machine reports the same lines.
func tracingContext(ctx context.Context) (context.Context, context.CancelFunc) {
	if deadline, ok := ctx.Deadline(); ok {
		return context.WithTimeout(ctx, min(maxTracing, time.Until(deadline)/2))
	}
	return context.WithTimeout(ctx, time.Minute)
}

// outcome is what became of a symptom in a render without some values.
type outcome int

const (
	untried outcome = iota
	persists
	cured
	unrenderable
)

func (o outcome) endsSymptom() bool { return o == cured || o == unrenderable }

type locator struct {
	release  Release
	tools    Tools
	symptoms []Symptom
	written  []writtenValue
	// trials holds the outcomes of all symptoms by the removed values: one value often causes many.
	trials map[string][]outcome
	// altered holds, by a value that was given another text, which fields stayed as they are.
	altered map[string][]bool
}

// maxSingles is how many of the likeliest values are tried one by one.
const maxSingles = 3

func (l *locator) locate(ctx context.Context, symptom int) values.Path {
	suspects := rank(l.written, l.symptoms[symptom])
	if len(suspects) == 0 {
		return nil
	}

	for suspects[0].distinctive && l.coincides(ctx, symptom, suspects[0]) {
		suspects[0].copied, suspects[0].distinctive = false, false
		suspects = append(suspects[1:], suspects[0])
	}

	hasRival := len(suspects) > 1 && suspects[1].copied
	if suspects[0].distinctive && !hasRival {
		return suspects[0].path
	}

	for i, s := range suspects[:min(maxSingles, len(suspects))] {
		if isFirstGuess := i == 0 && !s.copied && !l.symptoms[symptom].isQuick(); !s.copied && !isFirstGuess {
			break
		}
		got := l.without(ctx, symptom, suspects[i:i+1])
		if got == cured {
			return s.path
		}
		if got != persists && s.copied && !l.coincides(ctx, symptom, s) {
			return s.path
		}
	}

	if suspects[0].distinctive { // Written twice, or in two layers.
		return suspects[0].path
	}
	if l.symptoms[symptom].isQuick() {
		return nil
	}

	return l.bisect(ctx, symptom, suspects)
}

// coincides reports whether a value only has the same text as the field: with another text in its
// place, the field stays as it is. The webhook has no time to doubt a value that also has the
// field's key.
func (l *locator) coincides(ctx context.Context, symptom int, s suspect) bool {
	tree := l.release.Effective.Values()
	text, isText := values.At(tree, s.path...).(string)
	trusted := l.release.Applier == Operator && sharedSuffix(s.path, l.symptoms[symptom].Field) > 0
	if !isText || !s.copied || trusted {
		return false
	}

	key := s.path.String()
	if l.altered[key] == nil {
		if len(l.altered) >= maxTrials || ctx.Err() != nil {
			return false
		}

		last := s.path[len(s.path)-1]
		switch parent := values.At(tree, s.path[:len(s.path)-1]...).(type) {
		case map[string]any:
			parent[last] = "x" + text
		case []any:
			index, _ := strconv.Atoi(last)
			parent[index] = "x" + text
		}

		request := l.release.Request()
		request.Values = l.release.Moment.withReused(tree)
		result, err := l.tools.Renderer.Render(ctx, request)
		for _, other := range l.symptoms {
			l.altered[key] = append(l.altered[key], err == nil && Symptom{
				Object: other.Object,
				Field:  other.Field,
			}.in(result))
		}
	}

	return l.altered[key][symptom]
}

// bisect finds the shortest run of the likeliest suspects without which the symptom is gone. Its last one is the cause.
// A value that the chart cannot render without stays, and the search goes on behind it.
func (l *locator) bisect(ctx context.Context, symptom int, suspects []suspect) values.Path {
	low := 0 // The symptom persists without the suspects before it.
	for low < len(suspects) {
		high := len(suspects)
		last := l.without(ctx, symptom, suspects)
		for high-low > 1 && last.endsSymptom() {
			middle := min((low+high)/2, 2*low+4) // The cause is usually near the front.
			if got := l.without(ctx, symptom, suspects[:middle]); got == persists {
				low = middle
			} else {
				high = middle
				last = got
			}
		}

		switch last {
		case cured:
			return suspects[low].path
		case unrenderable:
			suspects = slices.Delete(suspects, low, high)
		case persists, untried:
			return nil
		}
	}

	return nil
}

func (l *locator) without(ctx context.Context, symptom int, suspects []suspect) outcome {
	paths := make([]values.Path, len(suspects))
	names := make([]string, len(suspects))
	for i, s := range suspects {
		paths[i], names[i] = s.unit, s.unit.String()
	}

	slices.Sort(names)
	key := strings.Join(names, "\n")
	if l.trials[key] == nil {
		if len(l.trials) >= maxTrials || ctx.Err() != nil {
			return untried
		}
		l.trials[key] = l.try(ctx, paths)
	}

	return l.trials[key][symptom]
}

func (l *locator) try(ctx context.Context, removed []values.Path) []outcome {
	release := l.release
	release.Effective = release.Effective.Without(removed...)
	result, err := l.tools.Renderer.Render(ctx, release.Request())
	out := make([]outcome, len(l.symptoms))
	for i, s := range l.symptoms {
		switch {
		case chartSpoke(err):
			out[i] = unrenderable
		case err != nil:
		case s.in(result):
			out[i] = persists
		default:
			out[i] = cured
		}
	}

	return out
}

func (s Symptom) in(other render.Result) bool {
	if s.Persists != nil {
		return s.Persists(other)
	}
	value, depth := values.Nearest(s.Object.Object, s.Field)
	return slices.ContainsFunc(counterparts(s.Object, other), func(u *unstructured.Unstructured) bool {
		got, reached := values.Nearest(u.Object, s.Field)
		if depth < len(s.Field) {
			return reached < len(s.Field)
		}
		return reached == depth && reflect.DeepEqual(got, value)
	})
}

// counterparts returns the same object in another render, or all of its kind if none has its name:
// values can change names.
func counterparts(u *unstructured.Unstructured, other render.Result) []*unstructured.Unstructured {
	var kind, named []*unstructured.Unstructured
	for _, candidate := range other.WithHooks() {
		if candidate.GetKind() == u.GetKind() {
			kind = append(kind, candidate)
			if candidate.GetName() == u.GetName() {
				named = append(named, candidate)
			}
		}
	}
	if len(named) > 0 {
		return named
	}
	return kind
}
