package schema

import (
	"reflect"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart/schema/reads"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file decides, without rendering, whether a chart uses a key of the user's values. It relies on package reads,
// which analyses the chart's templates, and on the naming conventions of charts.

// isRead reports whether a template reads the key at a path. The siblingDefaults are the defaults of the key's map.
func (s *unknownFinder) isRead(path values.Path, siblingDefaults map[string]any) bool {
	_, key := splitPath(path)
	return s.isReadByChart(path, siblingDefaults) || s.isInUserTemplate(path, key)
}

// isReadByChart is isRead for the chart's own templates.
func (s *unknownFinder) isReadByChart(path values.Path, siblingDefaults map[string]any) bool {
	parent, key := splitPath(path)
	use := s.plan.reads().Of(path)
	if use != reads.AsAny {
		return use == reads.ByName
	}

	// The templates take any key of this map, as a loop does.
	// A near miss of a known key, such as "passwords" next to "password", still counts as a mistake.
	knownKeys := append(sortedKeys(siblingDefaults), s.keysReadByName(parent)...)
	if slices.Contains(knownKeys, key) {
		return true
	}
	return !slices.ContainsFunc(knownKeys, func(knownKey string) bool { return misspelled(key, knownKey) })
}

// isItemKeyRead is isRead for a key inside a list item. If the item is printed as a whole, only a render can tell a
// near miss from a key that the rendered object takes, such as "ports" next to "port". A list with default items
// has a shape that the chart defines, so a near miss counts there without a render.
func (s *unknownFinder) isItemKeyRead(path values.Path, hasDefaultItems bool) bool {
	reportsNearMiss := s.confirmedByRender || hasDefaultItems
	if !reportsNearMiss && s.plan.reads().PassesOn(path) {
		return true
	}
	return s.isRead(path, nil)
}

// isUnreadOverride reports whether the user changes a default that no template reads.
// An unchanged default does not count, because users often start from a copy of values.yaml.
func (s *unknownFinder) isUnreadOverride(path values.Path, value, defaultValue any) bool {
	if !changesDefault(value, defaultValue) {
		return false
	}

	isReadByHelm := path[0] == "tags"
	if isReadByHelm {
		return false
	}

	return s.plan.reads().Of(path) == reads.Never && !s.isInUserTemplate(path, path...)
}

// onlySeemsRead reports whether a chart's top-level key without a default is read only as any other key would be.
// A helper that looks up a computed path, as Bitnami's charts have, seems to read them all. A render can tell whether
// it does, unless the chart is disabled. Another setting may still select a map, so a map needs a better place too.
func (s *unknownFinder) onlySeemsRead(path values.Path, value any) bool {
	_, key := splitPath(path)
	if !changesDefault(value, nil) || s.plan.reads().Of(path) != reads.AsAny || s.isInUserTemplate(path, key) {
		return false
	}

	isEntryOfLoop := isMap(value) && s.isReadOnlyByName(path)
	if isEntryOfLoop || s.plan.firstDisabled(s.actualVariant(), path) != nil {
		return false
	}
	return !isMap(value) || len(s.findMoves(path)) > 0
}

// changesDefault reports whether a value, or any entry of a map, differs from its default. Nulls are ignored.
func changesDefault(value, defaultValue any) bool {
	written, valueIsMap := value.(map[string]any)
	if !valueIsMap {
		return value != nil && !reflect.DeepEqual(value, defaultValue)
	}

	defaults, _ := defaultValue.(map[string]any)
	for key, child := range written {
		if changesDefault(child, defaults[key]) {
			return true
		}
	}

	return false
}

// canTemplateSeeNull reports whether a null that deletes no default can still reach a template, as it does in Helm 4.
func (s *unknownFinder) canTemplateSeeNull(path values.Path) bool {
	isHelm4 := s.plan.dropsNulls
	return isHelm4 && s.plan.reads().Of(path) != reads.Never
}

// keysReadByName returns the keys that templates read by name from the map at a path.
func (s *unknownFinder) keysReadByName(mapPath values.Path) []string {
	keys, _ := s.plan.reads().Names(mapPath)
	return keys
}

// isReadOnlyByName reports whether templates read single keys of a map, and never loop over it or use it as a whole.
func (s *unknownFinder) isReadOnlyByName(mapPath values.Path) bool {
	_, onlyByName := s.plan.reads().Names(mapPath)
	return onlyByName
}

// isFreeFormKey reports whether a map with this name usually takes any key, as podAnnotations and extraEnv do.
// So does "config", which charts pass on as a file. A longer name such as appConfig does not count.
func isFreeFormKey(key string) bool {
	name := strings.ToLower(key)
	for _, suffix := range []string{"labels", "annotations", "nodeselector", "env"} {
		if strings.HasSuffix(name, suffix) {
			return true
		}
	}

	return name == "config" || strings.HasPrefix(name, "extra") || isAnchorHolder(name)
}

// isAnchorHolder reports whether a key, such as ".shared" or "x-common", by convention only holds YAML anchors.
func isAnchorHolder(key string) bool {
	return strings.HasPrefix(key, ".") || strings.HasPrefix(key, "x-")
}
