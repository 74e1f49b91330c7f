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

// breaking returns the written value that breaks a template, or nil. Values that look wrong by themselves come first.
func (t *trace) breaking(ctx context.Context, one problem) values.Path {
	odd := slices.DeleteFunc(slices.Concat(t.invalidBlocks(one), t.mismatchedPaths()), t.isRemoved)
	if found := t.amongOdd(ctx, one, odd); found != nil {
		return found
	}
	if found := t.valueRead(ctx, one); found != nil {
		return found
	}
	// Without its switch a whole component is gone, whatever is wrong in it, so switches come last.
	var collections, scalars, switches []values.Path
	for _, path := range slices.DeleteFunc(t.written(), t.isRemoved) {
		value, _ := t.release.Effective.Lookup(path)
		switch {
		case typeOf(value) == aBoolean:
			switches = append(switches, path)
		case !values.IsScalar(value) || strings.Contains(scalarText(value), "\n"):
			collections = append(collections, path)
		default:
			scalars = append(scalars, path)
		}
	}
	for _, group := range [][]values.Path{collections, scalars, switches} {
		if found := t.among(ctx, one, group); found != nil {
			return found
		}
	}
	return nil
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
	return nil
}

// invalidBlocks returns the written texts of several lines that are no YAML, if a template has written none.
func (t *trace) invalidBlocks(one problem) []values.Path {
	if !isInOutput(one.failure) {
		return nil
	}
	return slices.DeleteFunc(t.written(), func(path values.Path) bool {
		value, _ := t.release.Effective.Lookup(path)
		text := scalarText(value)
		if !strings.Contains(text, "\n") || strings.Contains(text, "{{") {
			return true
		}
		_, err := values.YAMLToJSON([]byte(text))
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
