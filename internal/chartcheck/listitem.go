package chartcheck

import (
	"context"
	"maps"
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
		if t.left == 0 || ctx.Err() != nil {
			return parentPath(parentPath(suspect)) // The search may be incomplete, so only the list is certain.
		}
		return unmentioned[last]
	}

	for _, key := range mentioned[:min(len(mentioned), maxMentions)] {
		if passesWithout(key) {
			return key
		}
	}
	return nil
}

// otherItemKeys returns the other keys of all items in the suspect's list, by whether the chart's words have them.
// It leaves out "enabled", whose removal hides any mistake in an item.
func (t *trace) otherItemKeys(refusal problem, suspect values.Path) (mentioned, unmentioned []values.Path) {
	listPath := parentPath(parentPath(suspect))
	list, _ := t.release.Effective.Lookup(listPath)
	items, _ := list.([]any)
	words := wordingOf(refusal.said)

	for i, item := range items {
		entries, _ := item.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(entries)) {
			path := slices.Concat(listPath, values.Path{strconv.Itoa(i), key})
			if key == "enabled" || slices.Equal(path, suspect) {
				continue
			}

			if len(words[plainWord(key)]) > 0 {
				mentioned = append(mentioned, path)
			} else {
				unmentioned = append(unmentioned, path)
			}
		}
	}
	return mentioned, unmentioned
}

// withoutItemKeys renders the chart without some keys of the items of one list, and keeps the rest of that list.
func (t *trace) withoutItemKeys(ctx context.Context, keys ...values.Path) (render.Result, error) {
	remaining := t.release.Effective.Without(t.removed...)
	edited := remaining.Values()
	for _, key := range keys {
		item, _ := values.At(edited, parentPath(key)...).(map[string]any)
		delete(item, lastKey(key))
	}

	listPath := parentPath(parentPath(keys[0]))
	return t.try(ctx, remaining.With(listPath, values.At(edited, listPath...)))
}
