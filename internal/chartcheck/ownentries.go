package chartcheck

import (
	"context"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// A user's annotation or environment variable can repeat an entry that the chart writes itself. Removing the user's
// entry would also remove the setting, so this file looks for the chart value behind the chart's own entry.
// In GitLab's chart, the variable TZ comes from global.time_zone.

// firstEntryMarker is the first of the numbers that replace chart values in a trial render. It is also a valid port.
const firstEntryMarker = 47101

// entryReader returns the text of a repeated entry in a trial render, or "" if the render has no such entry.
type entryReader func(render.Result) string

// adviseOnOwnEntry returns the remedy for the user's value at cause, given a render without that value.
// It returns "" if the entry is gone from that render, so that the chart does not write the entry by itself.
func (t *trace) adviseOnOwnEntry(
	ctx context.Context,
	cause values.Path,
	withoutCause render.Result,
	read entryReader,
) string {
	ownText := read(withoutCause)
	if ownText == "" {
		return ""
	}

	if source := t.findSourceOfEntry(ctx, cause, ownText, read); source != nil {
		return "remove it, and put its value into " + source.String() + ", from which the chart writes this entry"
	}
	return "remove it, because the chart writes this entry itself, and change the template if it must differ"
}

// findSourceOfEntry returns the chart value that is copied into an entry, or nil.
// Each value that equals the entry's text gets a marker of its own, so a single render tells them apart.
func (t *trace) findSourceOfEntry(ctx context.Context, cause values.Path, text string, read entryReader) values.Path {
	marked := t.release.Effective.Without(cause)
	defaults := values.Tree(values.ChartDefault, "", t.tools.Schemas.Known(t.release.Chart))

	pathByMarker := map[string]values.Path{}
	for _, leaf := range marked.Over(defaults).Leaves() {
		// A marker in a switch could turn a whole component on.
		isCandidate := scalarText(leaf.Value) == text && typeOf(leaf.Value) != aBoolean
		if isCandidate && len(pathByMarker) < maxSiblings {
			marker := strconv.Itoa(firstEntryMarker + len(pathByMarker))
			pathByMarker[marker] = leaf.Path
			marked = marked.With(leaf.Path, marker)
		}
	}
	if len(pathByMarker) == 0 {
		return nil
	}

	trial, err := t.try(ctx, marked)
	if err != nil {
		return nil
	}
	return pathByMarker[read(trial)]
}

// adviseOnRepeatedItem returns the remedy for a value that repeats the name of a list item, or "" if none is known.
func (t *trace) adviseOnRepeatedItem(ctx context.Context, p objectProblem) string {
	withoutCause, err := t.without(ctx, p.cause)
	if err != nil {
		return ""
	}

	name := scalarText(values.At(p.object.Object, p.Path...))
	listPath := parentPath(parentPath(p.Path))
	return t.adviseOnOwnEntry(ctx, p.cause, withoutCause, func(trial render.Result) string {
		for _, obj := range findCounterparts(p.object, trial) {
			for _, item := range values.MapsAt(obj.Object, listPath...) {
				if scalarText(item[lastKey(p.Path)]) == name {
					return scalarText(item["value"])
				}
			}
		}
		return ""
	})
}

// newKeyReader returns a reader for a key at any depth of an object. It reads "" if the key has several values there.
func newKeyReader(original *unstructured.Unstructured, key string) entryReader {
	return func(trial render.Result) string {
		var texts []string
		for _, obj := range findCounterparts(original, trial) {
			for _, fields := range values.All[map[string]any](obj.Object, nil) {
				if text := scalarText(fields[key]); text != "" && !slices.Contains(texts, text) {
					texts = append(texts, text)
				}
			}
		}

		if len(texts) != 1 {
			return ""
		}
		return texts[0]
	}
}
