package chartcheck

import (
	"context"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// breaking returns the written value that breaks a template, or nil. Values that look wrong by themselves come first.
func (t *trace) breaking(ctx context.Context, one problem) values.Path {
	odd := slices.DeleteFunc(slices.Concat(t.invalidBlocks(one), t.mismatchedPaths()), t.isRemoved)
	if found := t.amongOdd(ctx, one, odd); found != nil {
		return found
	}
	if found := t.valueRead(ctx, one); found != nil {
		return found
	}

	var blocks, collections, scalars, switches []values.Path
	for _, path := range slices.DeleteFunc(t.written(), t.isRemoved) {
		value, _ := t.release.Effective.Lookup(path)
		switch {
		case strings.Contains(scalarText(value), "\n"):
			blocks = append(blocks, path)
		case !values.IsScalar(value):
			collections = append(collections, path)
		case typeOf(value) == aBoolean:
			switches = append(switches, path)
		default:
			scalars = append(scalars, path)
		}
	}

	// A value without which the template writes nothing may only switch it on. It is the cause only
	// if it is a list or a block, and no other value is.
	var wholeInput values.Path
	for i, group := range [][]values.Path{blocks, collections, scalars, switches} {
		for found := t.among(ctx, one, group); found != nil; found = t.among(ctx, one, group) {
			if t.keptOutputOf(one.template) {
				return found
			}
			if isScalar := i >= 2; wholeInput == nil && !isScalar {
				wholeInput = found
			}
			group = slices.DeleteFunc(group, func(path values.Path) bool { return slices.Equal(path, found) })
		}
	}

	untried := t.left == 0 || ctx.Err() != nil
	if untried && isInOutput(one.failure) { // Any text can make YAML invalid.
		return nil
	}

	return wholeInput
}

// keptOutputOf reports whether the last trial still had an object from a template, as far as that can be told.
func (t *trace) keptOutputOf(template string) bool {
	writesObjects := strings.HasSuffix(template, ".yaml") || strings.HasSuffix(template, ".yml")
	return !writesObjects || t.last.Templates == nil ||
		slices.Contains(slices.Collect(maps.Values(t.last.Templates)), template)
}

// amongOdd is among for values that look wrong. Another broken template then counts as a second mistake.
func (t *trace) amongOdd(ctx context.Context, one problem, suspects []values.Path) values.Path {
	if len(suspects) == 0 {
		return nil
	}

	_, err := t.without(ctx, suspects...)
	switch {
	case err != nil && !chartSpoke(err), one.persists(err):
		return nil
	case len(suspects) > 1:
		half := (len(suspects) + 1) / 2
		if found := t.amongOdd(ctx, one, suspects[:half]); found != nil {
			return found
		}
		return t.amongOdd(ctx, one, suspects[half:])
	case err == nil || getsFurther(err, one.failure):
		return suspects[0]
	}

	other, _ := errors.AsType[*render.Error](err)
	samePhase := other.Kind == one.failure.Kind && isInOutput(other) == isInOutput(one.failure)
	if samePhase && !t.mismatched[suspects[0].String()].guessed {
		return suspects[0]
	}

	// The chart may need the value, so it gets the right type instead.
	rest := t.release.Effective.Without(t.removed...)
	value, _ := rest.Lookup(suspects[0])
	if meant := unwrapped(value); meant != nil && !one.shows(t.try(ctx, rest.With(suspects[0], meant))) {
		t.replaced = true
		return suspects[0]
	}

	return nil
}

// unwrapped returns the switch in a quoted text, or the only item of a list. It is nil for any other value.
func unwrapped(value any) any {
	if list, _ := value.([]any); len(list) == 1 {
		return list[0]
	}
	if value == "true" || value == "false" {
		return value == "true"
	}
	return nil
}

var templateAction = regexp.MustCompile(`(?s)\{\{.*?\}\}`)

// invalidBlocks returns the written texts of several lines that are no YAML, if a template has written none.
func (t *trace) invalidBlocks(one problem) []values.Path {
	if !isInOutput(one.failure) {
		return nil
	}
	return slices.DeleteFunc(t.written(), func(path values.Path) bool {
		value, _ := t.release.Effective.Lookup(path)
		text := scalarText(value)
		if !strings.Contains(text, "\n") {
			return true
		}
		_, err := values.YAMLToJSON([]byte(templateAction.ReplaceAllString(text, "")))
		return err == nil
	})
}

// mismatchedPaths returns the values of another type than the chart's, first those for which it has a default.
func (t *trace) mismatchedPaths() []values.Path {
	var declared, guessed []values.Path
	for _, key := range slices.Sorted(maps.Keys(t.mismatched)) {
		if m := t.mismatched[key]; m.guessed {
			guessed = append(guessed, m.path)
		} else {
			declared = append(declared, m.path)
		}
	}
	return append(declared, guessed...)
}
