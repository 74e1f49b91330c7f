package chartcheck

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxMentions is how many of the values that a text speaks of are tried.
const maxMentions = 4

// meant returns the written value that a chart speaks of when it refuses its values in its own words. The rule:
//
//   - Written values count by the words of the text that are keys on the way to them, or the value itself. Where the text names a path, its
//     keys must be among them: persistence.size is said of persistence.data.size as well.
//   - The likeliest are taken away in turn. The first without which the chart refuses nothing is the value.
//   - Where the chart only refuses something else instead, the value is still meant if two words lead to it and no other value, but for a map
//     around it, satisfies the chart.
//
// Without such a value, search and deepest look for one that the text does not name, and likelyField says where the fault stands if they find
// none. A wrong line is worse than one too far up.
func (t *trace) meant(ctx context.Context, one problem) values.Path {
	if one.said == "" {
		return nil
	}
	var changed values.Path
	for _, m := range t.candidates(one) {
		result, err := t.without(ctx, m.path)
		if err != nil && !chartSpoke(err) {
			break
		}
		if !one.shows(result, err) {
			if changed == nil || !changed.Within(m.path) {
				return m.path
			}
			break
		}
		if changed == nil && m.score > 1 && !repeats(err, one.said) {
			changed = m.path
		}
	}
	t.replaced = t.replaced || changed != nil
	return changed
}

// likelyField is where a problem stands that no value is proven to be behind: the value that the chart's words name, written or not, or the
// nearest map that was written above what the template reads. Where there is neither, it is that of all values.
func (t *trace) likelyField(one problem) values.Origin {
	e := t.release.Effective
	for _, path := range one.named {
		if origin := e.Origin(path); origin.Field != "" && e.SetAnywhere(path) {
			return origin
		}
	}
	if len(one.named) > 0 {
		return values.Origin{Field: e.FieldFor(one.named[0])}
	}
	if one.code != finding.RenderFailed || !one.traceable {
		return values.Origin{Field: one.field}
	}
	for _, path := range one.paths {
		for i := len(path) - 1; i > 0; i-- {
			if e.SetAnywhere(path[:i]) {
				return e.Origin(path[:i])
			}
		}
	}
	mentions := wordingOf(one.said).mentions(e.Written())
	if i := slices.IndexFunc(mentions, func(m mention) bool { return m.spelled }); i >= 0 {
		return e.Origin(mentions[i].path)
	}
	if all := e.Origin(nil); all.Kind == values.FreeForm {
		return all
	}
	return values.Origin{Field: one.field}
}

// repeats reports whether a chart still says a text.
func repeats(err error, text string) bool {
	e, ok := errors.AsType[*render.Error](err)
	return ok && e.Kind == render.Failed && slices.Contains(findings(e.Text), text)
}

// candidates are the values to try, the likeliest first.
func (t *trace) candidates(one problem) []mention {
	var out []mention
	for _, m := range wordingOf(one.said).mentions(t.release.Effective.Written()) {
		if len(one.named) > 0 && !slices.ContainsFunc(one.named, func(name values.Path) bool { return leadsThrough(m.path, name) }) {
			continue
		}
		if len(out) < maxMentions && !t.isRemoved(m.path) {
			out = append(out, m)
		}
	}
	return out
}

// deepest returns the written value furthest down without which a chart refuses nothing any more. It can be a map, for want of a key in it.
func (t *trace) deepest(ctx context.Context, one problem) values.Path {
	var found values.Path
	for next := t.among(ctx, one, t.below(nil)); next != nil; next = t.among(ctx, one, t.below(found)) {
		found = next
	}
	return found
}

// among returns the one of some values, or a value below one, without which a chart refuses nothing any more. Where it refuses something else
// without all of them, it may still be one.
func (t *trace) among(ctx context.Context, one problem, suspects []values.Path) values.Path {
	if len(suspects) == 0 {
		return nil
	}
	result, err := t.without(ctx, suspects...)
	gone := !one.shows(result, err)
	switch {
	case err != nil && !chartSpoke(err), one.persists(err):
		return nil
	case len(suspects) > 1:
		half := (len(suspects) + 1) / 2
		if found := t.among(ctx, one, suspects[:half]); found != nil {
			return found
		}
		return t.among(ctx, one, suspects[half:])
	case gone:
		return suspects[0]
	}
	return t.among(ctx, one, t.below(suspects[0]))
}

// below returns the values in a map that a field of the resource sets.
func (t *trace) below(path values.Path) []values.Path {
	value, _ := t.release.Effective.Lookup(path)
	table, _ := value.(map[string]any)
	var out []values.Path
	for _, key := range slices.Sorted(maps.Keys(table)) {
		if at := append(slices.Clip(path), key); t.release.Effective.Origin(at).Field != "" {
			out = append(out, at)
		}
	}
	return out
}

// leadsThrough reports whether a path has all keys of another in their order.
func leadsThrough(path, keys values.Path) bool {
	for _, key := range path {
		if len(keys) > 0 && key == keys[0] {
			keys = keys[1:]
		}
	}
	return len(keys) == 0
}
