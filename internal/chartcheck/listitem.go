package chartcheck

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"sort"
	"strconv"

	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// refusedItemKey checks a suspect that is a key of a list item. It returns the key that the chart refuses instead,
// or nil if the suspect stands.
//
// The other trials remove a list as a whole, so only the chart's words have chosen the suspect. In "an entry may have
// a name and a title", those words are the allowed keys.
func (t *trace) refusedItemKey(ctx context.Context, refusal problem, suspect values.Path) values.Path {
	mentioned, unmentioned := t.otherItemKeys(refusal, suspect)
	if refusal.said == "" || len(mentioned)+len(unmentioned) == 0 {
		return nil
	}

	// A chart often quotes the item's name, so a message that changes without the name proves nothing.
	result, err := t.withoutItemKeys(ctx, suspect)
	isOnlyQuoted := lastKey(suspect) == "name" && refusal.shows(result, err)
	if !refusal.persists(err) && !isOnlyQuoted {
		return nil
	}

	passesWithout := func(keys ...values.Path) bool { return !refusal.shows(t.withoutItemKeys(ctx, keys...)) }
	if len(unmentioned) > 0 && passesWithout(unmentioned...) {
		// Several keys may be refused. The shortest prefix whose removal satisfies the chart ends with one of them.
		last := sort.Search(len(unmentioned)-1, func(i int) bool { return passesWithout(unmentioned[:i+1]...) })

		// A key such as "type: s3" may only turn on the check of the suspect. A refused key is refused when empty too.
		isRefused := refusal.shows(t.withEmptyItemKey(ctx, unmentioned[last], unmentioned[:last]))
		if t.left == 0 || ctx.Err() != nil {
			return parentPath(parentPath(suspect)) // The search may be incomplete, so only the list is certain.
		}
		if isRefused {
			return unmentioned[last]
		}
	}

	for _, key := range mentioned[:min(len(mentioned), maxMentions)] {
		if passesWithout(key) {
			return key
		}
	}
	return nil
}

// otherItemKeys returns the other keys of all items in the suspect's list, by whether the chart's words have them.
// "enabled" counts as unmentioned and comes last, because its removal may hide any mistake in an item.
func (t *trace) otherItemKeys(refusal problem, suspect values.Path) (mentioned, unmentioned []values.Path) {
	listPath := parentPath(parentPath(suspect))
	list, _ := t.release.Effective.Lookup(listPath)
	items, _ := list.([]any)
	words := wordingOf(refusal.said)

	var switches []values.Path
	for i, item := range items {
		entries, _ := item.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(entries)) {
			path := slices.Concat(listPath, values.Path{strconv.Itoa(i), key})
			if slices.Equal(path, suspect) {
				continue
			}

			switch {
			case key == "enabled":
				switches = append(switches, path)
			case len(words[plainWord(key)]) > 0:
				mentioned = append(mentioned, path)
			default:
				unmentioned = append(unmentioned, path)
			}
		}
	}
	return mentioned, append(unmentioned, switches...)
}

// withoutItemKeys renders the chart without some keys of the items of one list, and keeps the rest of that list.
func (t *trace) withoutItemKeys(ctx context.Context, keys ...values.Path) (render.Result, error) {
	return t.tryList(ctx, parentPath(parentPath(keys[0])), t.valuesWithoutItemKeys(keys))
}

// withEmptyItemKey is withoutItemKeys for the removed keys, and gives one more key the empty value of its type.
func (t *trace) withEmptyItemKey(ctx context.Context, key values.Path, removed []values.Path) (render.Result, error) {
	edited := t.valuesWithoutItemKeys(removed)
	item, _ := values.At(edited, parentPath(key)...).(map[string]any)
	if value := item[lastKey(key)]; value != nil {
		item[lastKey(key)] = reflect.Zero(reflect.TypeOf(value)).Interface()
	}

	return t.tryList(ctx, parentPath(parentPath(key)), edited)
}

func (t *trace) valuesWithoutItemKeys(keys []values.Path) map[string]any {
	edited := t.release.Effective.Without(t.removed...).Values()
	for _, key := range keys {
		item, _ := values.At(edited, parentPath(key)...).(map[string]any)
		delete(item, lastKey(key))
	}
	return edited
}

// tryList renders the chart with one list taken from the edited values.
func (t *trace) tryList(ctx context.Context, list values.Path, edited map[string]any) (render.Result, error) {
	remaining := t.release.Effective.Without(t.removed...)
	return t.try(ctx, remaining.With(list, values.At(edited, list...)))
}
