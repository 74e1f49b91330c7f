package schema

import (
	"slices"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file infers the layout of a chart's values from its defaults and templates: where its components are, and which
// values fit at a path. The search for the right place of a misplaced key, in depth.go, builds on it.

// acceptsValue reports whether the chart knows a path, and expects a value of this shape there.
// For example, "smtp: false" does not fit global.smtp, whose default is a map.
func (s *unknownFinder) acceptsValue(path values.Path, value any) bool {
	defaultValue, hasDefault := values.Lookup(s.known.defaults, path)
	if written, valueIsMap := value.(map[string]any); valueIsMap {
		// A map needs a default, because templates also read maps that were removed, only to reject them.
		return hasDefault && s.acceptsMap(path, written, defaultValue)
	}

	if !hasDefault {
		parent, key := splitPath(path)
		return slices.Contains(s.plan.reads().Keys(parent), key)
	}

	bothScalars := values.IsScalar(defaultValue) && values.IsScalar(value)
	return defaultValue == nil || bothScalars || values.TypeName(defaultValue) == values.TypeName(value)
}

// acceptsMap reports whether the user's map fits at a path.
// The chart must know at least half of the map's keys there, unless it takes any key.
func (s *unknownFinder) acceptsMap(path values.Path, written map[string]any, defaultValue any) bool {
	defaults, _ := defaultValue.(map[string]any)
	if defaultValue != nil && defaults == nil { // The default is a scalar or a list.
		return false
	}

	_, mapName := splitPath(path)
	knownKeys := append(sortedKeys(defaults), s.plan.reads().Keys(path)...)
	if len(knownKeys) == 0 || isFreeFormKey(mapName) {
		return true
	}

	matches := 0
	for key := range written {
		if slices.Contains(knownKeys, key) {
			matches++
		}
	}

	return 2*matches >= len(written)
}

// defaultMapsBelow returns the paths of the default maps that are exactly the given number of levels below parent.
// It skips free-form maps, nested copies of the globals, and "metrics", which repeats the keys of its component.
func (s *unknownFinder) defaultMapsBelow(parent values.Path, levels int) []values.Path {
	if levels == 0 {
		return []values.Path{parent}
	}

	defaults := s.defaultsAt(parent)

	var paths []values.Path
	for _, key := range sortedKeys(defaults) {
		isCopyOfGlobals := key == chartutil.GlobalKey && len(parent) > 0
		if isCopyOfGlobals || key == "metrics" {
			continue
		}
		if isMap(defaults[key]) && !isFreeFormKey(key) {
			paths = append(paths, s.defaultMapsBelow(join(parent, key), levels-1)...)
		}
	}

	return paths
}

// isChart reports whether a path leads to the values of a subchart, or is the empty path of the chart itself.
func (s *unknownFinder) isChart(path values.Path) bool {
	_, found := s.plan.find(path)
	return found
}

// isUmbrellaChart reports whether a path leads to a chart that only groups subcharts, and has no image of its own.
func (s *unknownFinder) isUmbrellaChart(path values.Path) bool {
	hasImage := s.defaultsAt(path)["image"] != nil
	return !hasImage && slices.ContainsFunc(s.defaultMapsBelow(path, 1), s.isChart)
}

// isComponent reports whether a path leads to a chart, or to a map that configures pods of its own.
func (s *unknownFinder) isComponent(path values.Path) bool {
	defaults := s.defaultsAt(path)
	return s.isChart(path) || defaults["image"] != nil || defaults["resources"] != nil
}

// hasDefault reports whether the chart declares a value at a path, even if that value is null.
func (s *unknownFinder) hasDefault(path values.Path) bool {
	_, found := values.Lookup(s.known.defaults, path)
	return found
}

// defaultsAt returns the default map at a path, or nil if the default is missing or not a map.
func (s *unknownFinder) defaultsAt(path values.Path) map[string]any {
	defaults, _ := values.At(s.known.defaults, path...).(map[string]any)
	return defaults
}
