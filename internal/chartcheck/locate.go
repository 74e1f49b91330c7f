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

const (
	// maxSingleTrials is how many of the likeliest values are removed one by one before the search bisects.
	maxSingleTrials = 3
	// firstBisectStep is the largest number of values that the first halving of a bisection removes.
	firstBisectStep = 4
)

// Symptom is a wrong field in a rendered object, such as an invalid port of a Service.
// Users edit values and not rendered objects, so Locate traces the symptom back to a value.
type Symptom struct {
	Object *unstructured.Unstructured
	// Field is the path of the field in the object. The field need not exist.
	Field values.Path
	// Hint describes the problem. Values whose keys occur in the hint are tried earlier.
	Hint string
	// Persists reports whether a render with other values has the symptom too.
	// If it is nil, the symptom persists as long as the field is unchanged.
	Persists func(render.Result) bool
	// Quick limits the search to the values that seem to be copied into the field.
	Quick bool
	// occursByDefault, which may be nil, limits the search like Quick if the chart has the symptom by default.
	// It costs a render, so it is called only when no copied value is the cause.
	occursByDefault func() bool
}

// Locate returns, for each symptom, the path of the user's value that causes it, or nil if no cause is found.
// It ranks the values by their similarity to the field, and confirms a cause by rendering the chart without it.
// These trial renders are limited in number and time.
func (r Release) Locate(ctx context.Context, tools Tools, symptoms []Symptom) []values.Path {
	causes, _ := r.locateInTime(ctx, tools, symptoms)
	return causes
}

// locateInTime is like Locate, and also reports whether the search ran out of time.
func (r Release) locateInTime(ctx context.Context, tools Tools, symptoms []Symptom) ([]values.Path, bool) {
	if len(symptoms) == 0 {
		return nil, false
	}

	ctx, cancel := tools.tracingContext(ctx)
	defer cancel()

	search := locator{
		release:       r,
		tools:         tools,
		symptoms:      symptoms,
		written:       listWrittenValues(r.Effective),
		removalTrials: map[string][]trialOutcome{},
		editTrials:    map[string][]bool{},
	}
	causes := make([]values.Path, len(symptoms))
	for i := range symptoms {
		// After the deadline, the first symptoms still get their likeliest value, which needs no render.
		if ctx.Err() == nil || i < maxTrials {
			causes[i] = search.findCause(ctx, i)
		}
	}

	return causes, ctx.Err() != nil
}

// originOfCause returns the field that sets a value found by Locate, or the release as a whole for a nil cause.
func (r Release) originOfCause(cause values.Path) values.Origin {
	if cause == nil {
		return values.Origin{Field: r.Fields.Spec}
	}

	return r.Effective.Origin(cause)
}

// tracingContext limits a search to at most half of the remaining time, so that the caller can still answer.
// Without a deadline the limit is generous, so that a slow machine reports the same lines as a fast machine.
// The returned function ends the search, and sets Untraced if the limit was reached.
func (t Tools) tracingContext(ctx context.Context) (context.Context, context.CancelFunc) {
	limit := time.Minute
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(maxTracing, time.Until(deadline)/2)
	}

	ctx, cancel := context.WithTimeout(ctx, limit)
	return ctx, func() {
		if ctx.Err() != nil && t.Untraced != nil {
			t.Untraced.Store(true)
		}
		cancel()
	}
}

// trialOutcome says how a symptom responds to the removal of some values.
type trialOutcome int

const (
	// outcomeUnknown means that the trial was skipped or did not finish.
	outcomeUnknown trialOutcome = iota
	// outcomePersists means that the chart renders and still has the symptom.
	outcomePersists
	// outcomeResolved means that the chart renders without the symptom.
	outcomeResolved
	// outcomeChartFails means that the chart does not render without the values.
	outcomeChartFails
)

func (o trialOutcome) endsSymptom() bool { return o == outcomeResolved || o == outcomeChartFails }

// locator holds the state of one call of Locate.
// One value often causes many symptoms, so each trial is evaluated for all symptoms and cached.
type locator struct {
	release  Release
	tools    Tools
	symptoms []Symptom
	written  []writtenValue
	// removalTrials maps a set of removed values to the outcome for each symptom.
	removalTrials map[string][]trialOutcome
	// editTrials maps the path of an edited string to whether the field of each symptom stayed the same.
	editTrials map[string][]bool
}

// findCause returns the value that causes one symptom, or nil. It takes the cheapest steps first.
func (l *locator) findCause(ctx context.Context, symptomIndex int) values.Path {
	symptom := l.symptoms[symptomIndex]
	suspects := rankSuspects(l.written, symptom)
	if len(suspects) == 0 {
		return nil
	}

	suspects = l.demoteCoincidences(ctx, symptomIndex, suspects)
	likeliest := suspects[0]
	hasRival := len(suspects) > 1 && suspects[1].isCopied
	if likeliest.isDistinctive && !hasRival {
		return likeliest.path
	}

	if cause := l.removeOneByOne(ctx, symptomIndex, suspects); cause != nil {
		return cause
	}

	// Removing a single value does not help if the user wrote it twice, or in two sources of values.
	if likeliest.isDistinctive {
		return likeliest.path
	}
	if symptom.isQuick() {
		return nil
	}

	return l.bisect(ctx, symptomIndex, suspects)
}

// demoteCoincidences moves the leading suspects to the end if they only equal the field by chance.
func (l *locator) demoteCoincidences(ctx context.Context, symptomIndex int, suspects []rankedValue) []rankedValue {
	for suspects[0].isDistinctive && l.isCoincidence(ctx, symptomIndex, suspects[0]) {
		demoted := suspects[0]
		demoted.isCopied = false
		demoted.isDistinctive = false
		suspects = append(suspects[1:], demoted)
	}

	return suspects
}

// removeOneByOne renders the chart without each of the likeliest suspects in turn, and returns the cause or nil.
func (l *locator) removeOneByOne(ctx context.Context, symptomIndex int, suspects []rankedValue) values.Path {
	for i, suspect := range suspects[:min(maxSingleTrials, len(suspects))] {
		// A value that is not copied into the field is worth a render only as the first guess of a full search.
		isFirstGuess := i == 0 && !suspect.isCopied && !l.symptoms[symptomIndex].isQuick()
		if !suspect.isCopied && !isFirstGuess {
			return nil
		}

		outcome := l.outcomeWithout(ctx, symptomIndex, []rankedValue{suspect})
		if outcome == outcomeResolved {
			return suspect.path
		}

		isInconclusive := outcome != outcomePersists
		if isInconclusive && suspect.isCopied && !l.isCoincidence(ctx, symptomIndex, suspect) {
			return suspect.path
		}
	}

	return nil
}

// bisect finds the shortest prefix of the suspects whose removal ends the symptom. Its last value is the cause.
func (l *locator) bisect(ctx context.Context, symptomIndex int, suspects []rankedValue) values.Path {
	// The symptom persists without suspects[:low], and highOutcome is the outcome without suspects[:high].
	low := 0
	for low < len(suspects) {
		high := len(suspects)
		highOutcome := l.outcomeWithout(ctx, symptomIndex, suspects)

		for high-low > 1 && highOutcome.endsSymptom() {
			// The cause is usually near the front, so the first steps are small.
			middle := min((low+high)/2, 2*low+firstBisectStep)
			outcome := l.outcomeWithout(ctx, symptomIndex, suspects[:middle])
			if outcome == outcomePersists {
				low = middle
			} else {
				high = middle
				highOutcome = outcome
			}
		}

		switch highOutcome {
		case outcomeResolved:
			return suspects[low].path
		case outcomeChartFails:
			// The chart needs this value, so leave it set and search among the remaining suspects.
			suspects = slices.Delete(suspects, low, high)
		case outcomePersists, outcomeUnknown:
			return nil
		}
	}

	return nil
}

// outcomeWithout returns the outcome of removing some suspects, from the cache or from a new trial.
func (l *locator) outcomeWithout(ctx context.Context, symptomIndex int, suspects []rankedValue) trialOutcome {
	paths := make([]values.Path, len(suspects))
	pathNames := make([]string, len(suspects))
	for i, suspect := range suspects {
		paths[i] = suspect.removalPath
		pathNames[i] = suspect.removalPath.String()
	}

	slices.Sort(pathNames)
	cacheKey := strings.Join(pathNames, "\n")
	if l.removalTrials[cacheKey] == nil {
		if len(l.removalTrials) >= maxTrials || ctx.Err() != nil {
			return outcomeUnknown
		}
		l.removalTrials[cacheKey] = l.runRemovalTrial(ctx, paths)
	}

	return l.removalTrials[cacheKey][symptomIndex]
}

// runRemovalTrial renders the chart without some values, and returns the outcome for each symptom.
func (l *locator) runRemovalTrial(ctx context.Context, removed []values.Path) []trialOutcome {
	trial := l.release
	trial.Effective = trial.Effective.Without(removed...)
	result, err := l.tools.Renderer.Render(ctx, trial.Request())

	outcomes := make([]trialOutcome, len(l.symptoms))
	for i, symptom := range l.symptoms {
		switch {
		case chartSpoke(err):
			outcomes[i] = outcomeChartFails
		case err != nil:
			outcomes[i] = outcomeUnknown
		case symptom.occursIn(result):
			outcomes[i] = outcomePersists
		default:
			outcomes[i] = outcomeResolved
		}
	}

	return outcomes
}

// isCoincidence reports whether a string only seems to be copied into the field: editing it leaves the field unchanged.
func (l *locator) isCoincidence(ctx context.Context, symptomIndex int, suspect rankedValue) bool {
	valuesCopy := l.release.Effective.Values()
	text, isString := values.At(valuesCopy, suspect.path...).(string)
	if !isString || !suspect.isCopied {
		return false
	}

	// The operator's webhook has no time to test a value that has the same key as the field, too.
	hasSameKey := commonSuffixLength(suspect.path, l.symptoms[symptomIndex].Field) > 0
	if l.release.Applier == Operator && hasSameKey {
		return false
	}

	cacheKey := suspect.path.String()
	if l.editTrials[cacheKey] == nil {
		if len(l.editTrials) >= maxTrials || ctx.Err() != nil {
			return false
		}
		replaceString(valuesCopy, suspect.path, "x"+text)
		l.editTrials[cacheKey] = l.runEditTrial(ctx, valuesCopy)
	}

	return l.editTrials[cacheKey][symptomIndex]
}

// runEditTrial renders the chart with edited values, and reports for each symptom whether its field is unchanged.
func (l *locator) runEditTrial(ctx context.Context, edited map[string]any) []bool {
	isUnchanged := make([]bool, len(l.symptoms))

	request := l.release.Request()
	request.Values = l.release.Moment.withReused(edited)
	result, err := l.tools.Renderer.Render(ctx, request)
	if err != nil {
		return isUnchanged // A failed render proves no coincidence.
	}

	for i, symptom := range l.symptoms {
		isUnchanged[i] = symptom.isFieldUnchangedIn(result)
	}
	return isUnchanged
}

// replaceString overwrites the map entry or list item at a path, which must exist.
func replaceString(root map[string]any, path values.Path, text string) {
	switch parent := values.At(root, parentPath(path)...).(type) {
	case map[string]any:
		parent[lastKey(path)] = text
	case []any:
		index, _ := strconv.Atoi(lastKey(path)) // The path exists, so its last key is an index.
		parent[index] = text
	}
}

func (s Symptom) isQuick() bool {
	if s.Quick {
		return true
	}

	return s.occursByDefault != nil && s.occursByDefault()
}

// occursIn reports whether a trial render has the symptom.
func (s Symptom) occursIn(trial render.Result) bool {
	if s.Persists != nil {
		return s.Persists(trial)
	}

	return s.isFieldUnchangedIn(trial)
}

// isFieldUnchangedIn reports whether the field has the same value in a trial render, or is missing there too.
func (s Symptom) isFieldUnchangedIn(trial render.Result) bool {
	original, existed := values.Lookup(s.Object.Object, s.Field)

	return slices.ContainsFunc(findCounterparts(s.Object, trial), func(obj *unstructured.Unstructured) bool {
		value, exists := values.Lookup(obj.Object, s.Field)
		return exists == existed && reflect.DeepEqual(value, original)
	})
}

// findCounterparts returns the objects of a trial render that have the kind and name of the original.
// Values can change names, so if no name matches, it returns all objects of that kind.
func findCounterparts(original *unstructured.Unstructured, trial render.Result) []*unstructured.Unstructured {
	var sameKind, sameName []*unstructured.Unstructured
	for _, candidate := range trial.WithHooks() {
		if candidate.GetKind() != original.GetKind() {
			continue
		}

		sameKind = append(sameKind, candidate)
		if candidate.GetName() == original.GetName() {
			sameName = append(sameName, candidate)
		}
	}

	if len(sameName) > 0 {
		return sameName
	}
	return sameKind
}
