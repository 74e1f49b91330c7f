package chartcheck

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// breaking returns the path of the user's value that makes a template crash or print invalid YAML, or nil.
//
// Such an error points into the template, so the chart is rendered again without some values until the error is gone.
// These trial renders are limited, and the likeliest values are therefore tried first.
func (t *trace) breaking(ctx context.Context, broken problem) values.Path {
	malformed := slices.Concat(t.invalidYAMLPaths(broken), t.mismatchedPaths())
	malformed = slices.DeleteFunc(malformed, t.isRemoved)
	if cause := t.bisectMalformed(ctx, broken, malformed); cause != nil {
		return cause
	}

	// Next comes the value that the template was reading when it failed.
	if cause := t.valueRead(ctx, broken); cause != nil {
		return cause
	}

	return t.searchAllValues(ctx, broken)
}

// bisectMalformed searches for the cause among values that look wrong by themselves, by halving the suspects.
func (t *trace) bisectMalformed(ctx context.Context, broken problem, suspects []values.Path) values.Path {
	if len(suspects) == 0 {
		return nil
	}

	_, err := t.without(ctx, suspects...)
	isInconclusive := err != nil && !chartSpoke(err)
	if isInconclusive || broken.persists(err) {
		return nil
	}

	if len(suspects) > 1 {
		half := (len(suspects) + 1) / 2
		if cause := t.bisectMalformed(ctx, broken, suspects[:half]); cause != nil {
			return cause
		}
		return t.bisectMalformed(ctx, broken, suspects[half:])
	}

	path := suspects[0]
	if err == nil || getsFurther(err, broken.failure) {
		return path
	}

	// If the value is known to be malformed, another error of the same kind is taken for a second mistake.
	isOnlyGuessed := t.mismatched[path.String()].guessed
	if failsInSamePhase(err, broken.failure) && !isOnlyGuessed {
		return path
	}

	// The chart may need the value, so correct its type instead of removing it.
	if t.isFixedByRightType(ctx, broken, path) {
		t.replaced = true // Stop tracing, since further renders without the value would only miss it.
		return path
	}

	return nil
}

// failsInSamePhase reports whether two renders stopped in the same phase, such as while parsing the templates' output.
func failsInSamePhase(err error, original *render.Error) bool {
	failure, isRenderError := errors.AsType[*render.Error](err)
	return isRenderError && failure.Kind == original.Kind && isInOutput(failure) == isInOutput(original)
}

// isFixedByRightType reports whether the problem disappears once a value loses its quotes or its list brackets,
// or once a reference to a Secret takes its place.
func (t *trace) isFixedByRightType(ctx context.Context, broken problem, path values.Path) bool {
	remaining := t.release.Effective.Without(t.removed...)
	value, _ := remaining.Lookup(path)
	corrected := unwrapValue(value)
	if t.mismatched[path.String()].wantsSecret {
		corrected = map[string]any{"secret": "example", "key": "example"}
	}
	if corrected == nil {
		return false
	}

	result, err := t.try(ctx, remaining.With(path, corrected))
	return !broken.shows(result, err)
}

// unwrapValue turns "true" or "false" into a boolean, and a list of one item into that item. Otherwise it returns nil.
func unwrapValue(value any) any {
	if list, _ := value.([]any); len(list) == 1 {
		return list[0]
	}
	if value == "true" || value == "false" {
		return value == "true"
	}

	return nil
}

// searchAllValues searches for the cause among all the user's values.
//
// Removing a value such as "enabled: true" also ends the error, but only because the template then prints nothing.
// Such a value is just a fallback, and only if it is a collection or a multi-line string.
func (t *trace) searchAllValues(ctx context.Context, broken problem) values.Path {
	var fallback values.Path
	for _, group := range t.groupValuesByType() {
		remaining := group.paths
		for {
			candidate := t.among(ctx, broken, remaining)
			if candidate == nil {
				break
			}
			if t.lastTrialHasOutputOf(broken.template) {
				return candidate
			}

			if fallback == nil && group.canBeFallback {
				fallback = candidate
			}
			remaining = slices.DeleteFunc(remaining, func(path values.Path) bool {
				return slices.Equal(path, candidate)
			})
		}
	}

	// Any string can make the output invalid YAML, so the fallback is unreliable while some values are untried.
	isIncomplete := t.left == 0 || ctx.Err() != nil
	if isIncomplete && isInOutput(broken.failure) {
		return nil
	}

	return fallback
}

// valueGroup holds values of one type, which are searched together.
type valueGroup struct {
	paths []values.Path
	// canBeFallback is true if such a value can be the whole input of a template, and not merely enable the template.
	canBeFallback bool
}

// groupValuesByType groups the user's remaining values, starting with the types most likely to break a template.
func (t *trace) groupValuesByType() []valueGroup {
	var multiLineStrings, collections, scalars, booleans []values.Path
	for _, path := range slices.DeleteFunc(t.written(), t.isRemoved) {
		value, _ := t.release.Effective.Lookup(path)
		switch {
		case strings.Contains(scalarText(value), "\n"):
			multiLineStrings = append(multiLineStrings, path)
		case !values.IsScalar(value):
			collections = append(collections, path)
		case typeOf(value) == aBoolean:
			booleans = append(booleans, path)
		default:
			scalars = append(scalars, path)
		}
	}

	return []valueGroup{
		{paths: multiLineStrings, canBeFallback: true},
		{paths: collections, canBeFallback: true},
		{paths: scalars},
		{paths: booleans},
	}
}

// lastTrialHasOutputOf reports whether a template still printed an object in the last trial render.
// It also returns true if that is unknown, as for a file of helpers or a trial that failed.
func (t *trace) lastTrialHasOutputOf(template string) bool {
	isManifest := strings.HasSuffix(template, ".yaml") || strings.HasSuffix(template, ".yml")
	if !isManifest || t.last.Templates == nil {
		return true
	}

	for _, source := range t.last.Templates {
		if source == template {
			return true
		}
	}
	return false
}

// invalidYAMLPaths returns the user's multi-line strings that are invalid YAML, if the template's output is too.
func (t *trace) invalidYAMLPaths(broken problem) []values.Path {
	if !isInOutput(broken.failure) {
		return nil
	}

	var paths []values.Path
	for _, path := range t.written() {
		value, _ := t.release.Effective.Lookup(path)
		text := scalarText(value)
		if !strings.Contains(text, "\n") {
			continue
		}

		// The chart may pass the string through tpl, so its {{ }} actions need not be valid YAML.
		withoutActions := templateAction.ReplaceAllString(text, "")
		if _, err := values.YAMLToJSON([]byte(withoutActions)); err != nil {
			paths = append(paths, path)
		}
	}

	return paths
}

// mismatchedPaths returns the values that have another type than the chart expects.
// Values that contradict a default come before values whose expected type was guessed from the templates.
func (t *trace) mismatchedPaths() []values.Path {
	var declared, guessed []values.Path
	for _, key := range slices.Sorted(maps.Keys(t.mismatched)) {
		value := t.mismatched[key]
		if value.guessed {
			guessed = append(guessed, value.path)
		} else {
			declared = append(declared, value.path)
		}
	}

	return append(declared, guessed...)
}
