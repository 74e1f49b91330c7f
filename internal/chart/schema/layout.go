package schema

import (
	"slices"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/chart/schema/reads"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file infers the layout of a chart's values from its defaults and templates: where its components are, and which
// values fit at a path. The rules in rightkey.go build on it.

// accepting returns the targets at which the chart would read a wrong key's value.
func (s *unknownFinder) accepting(wrong wrongKey, targets []values.Path) []values.Path {
	return slices.DeleteFunc(slices.Clone(targets), func(target values.Path) bool { return !s.accepts(wrong, target) })
}

// accepts reports whether the chart would read a wrong key's value at another path.
func (s *unknownFinder) accepts(wrong wrongKey, target values.Path) bool {
	if wrong.overlaps(target) {
		return false
	}

	isCandidate := s.hasDefault(target) || s.mayLackDefault(target, wrong.value)
	return isCandidate && s.readsValue(target, wrong.value)
}

// isSetting reports whether the chart declares and reads a path, or prints it.
// That excludes a removed key, which templates only look for to reject it.
func (s *unknownFinder) isSetting(path values.Path) bool {
	tree := s.plan.reads()
	if s.hasDefault(path) {
		return tree.Of(path) != reads.Never
	}
	return tree.Prints(path) || tree.Converts(path)
}

// mayLackDefault reports whether a path that only the templates know is worth a suggestion.
func (s *unknownFinder) mayLackDefault(path values.Path, value any) bool {
	if _, key := splitPath(path); isMap(value) {
		// Templates also read maps that were removed, only to reject them.
		return isPodSetting(key) && s.plan.reads().Prints(path)
	}

	return !s.isDeclaredOneLevelUp(path)
}

// isDeclaredOneLevelUp reports whether a path is like hpa.minReplicas in a chart that only declares minReplicas.
// A template that reads both keys usually takes the declared key.
func (s *unknownFinder) isDeclaredOneLevelUp(path values.Path) bool {
	parent, key := splitPath(path)
	if len(parent) == 0 || !s.isWrapper(parent) || s.hasDefault(path) {
		return false
	}

	component, _ := splitPath(parent)
	return s.hasDefault(join(component, key))
}

// readsValue reports whether the chart would read a value at a known path, with every entry if the value is a map.
func (s *unknownFinder) readsValue(path values.Path, value any) bool {
	tree := s.plan.reads()
	if !s.hasShapeOf(path, value) || tree.Of(path) == reads.Never {
		return false
	}

	_, name := splitPath(path)
	entries, valueIsMap := value.(map[string]any)
	if !valueIsMap && selectsImageGlobally(path) {
		_, isDeclaredByTopChart := values.Lookup(s.plan.root.values, path)
		return isDeclaredByTopChart
	}
	if !valueIsMap {
		// Templates also test for keys that were removed, only to reject them.
		// An undeclared "enabled" is seldom the switch of a component, and more often one of several conditions.
		_, isBool := value.(bool)
		isFlag := isBool && !isSwitchWord(name) && tree.Tests(path)
		return isFlag || s.isSetting(path)
	}

	// A chart that prints resources takes all their keys, even if it also looks at resources.requests.cpu.
	// An image is different, because charts assemble its name from single keys.
	if isPodSetting(name) && name != "image" && tree.Prints(path) {
		return true
	}

	namedKeys := tree.Keys(path)
	takesAnyKey := len(namedKeys) == 0 || isFreeFormKey(name)
	for key, entry := range entries {
		entryPath := join(path, key)
		if s.hasDefault(entryPath) || slices.Contains(namedKeys, key) {
			if !s.readsValue(entryPath, entry) {
				return false
			}
		} else if !takesAnyKey || tree.Of(entryPath) == reads.Never {
			return false
		}
	}

	return true
}

// selectsImageGlobally reports whether a path is like global.image.tag. A chart that merges global.image into each
// component's image seems to read such a key, although the component's own tag always wins.
func selectsImageGlobally(path values.Path) bool {
	_, key := splitPath(path)
	return path[0] == chartutil.GlobalKey && slices.Contains([]string{"registry", "repository", "tag", "digest"}, key)
}

// hasShapeOf reports whether the chart expects a value of this shape at a path.
// For example, "smtp: false" does not fit global.smtp, whose default is a map.
func (s *unknownFinder) hasShapeOf(path values.Path, value any) bool {
	defaultValue := values.At(s.known.defaults, path...)
	entries, defaultIsMap := defaultValue.(map[string]any)

	switch {
	case value == nil:
		return true
	case defaultValue == nil, defaultIsMap && len(entries) == 0: // Charts also write {} for an unset text or list.
		return isMap(value) || len(s.plan.reads().Keys(path)) == 0
	case values.IsScalar(defaultValue):
		return values.IsScalar(value)
	default:
		return values.TypeName(defaultValue) == values.TypeName(value)
	}
}

// siblingKeys returns the keys that the chart knows in the map of a wrong key.
func (s *unknownFinder) siblingKeys(wrong wrongKey) []string {
	parent, _ := splitPath(wrong.path)
	if len(parent) > wrong.knownDepth {
		return nil
	}
	return s.knownKeysAt(parent)
}

// knownKeysAt returns the keys that the defaults, the schemas and the templates name in the map at a path.
func (s *unknownFinder) knownKeysAt(parent values.Path) []string {
	if keys, isCached := s.keysOfMaps[parent.String()]; isCached {
		return keys
	}

	schemaKeys := keyRulesOf(s.schemasAt(parent))
	keys := slices.Concat(sortedKeys(s.defaultsAt(parent)), schemaKeys.names)
	if !schemaKeys.closed {
		keys = append(keys, s.keysReadByName(parent)...)
	}

	// The declared keys stay in front, because Nearest takes the first of equally near keys.
	var distinct []string
	seen := map[string]bool{}
	for _, key := range keys {
		if !seen[key] {
			seen[key] = true
			distinct = append(distinct, key)
		}
	}

	s.keysOfMaps[parent.String()] = distinct
	return distinct
}

// isChart reports whether a path leads to the values of a subchart, or is the empty path of the chart itself.
func (s *unknownFinder) isChart(path values.Path) bool {
	_, found := s.plan.find(path)
	return found
}

// onlyGroups reports whether a path leads to a map that is about all components: the top, global or an umbrella chart.
func (s *unknownFinder) onlyGroups(path values.Path) bool {
	isGlobal := len(path) == 1 && path[0] == chartutil.GlobalKey
	return len(path) == 0 || isGlobal || s.isUmbrellaChart(path)
}

func (s *unknownFinder) isUmbrellaChart(path values.Path) bool {
	return slices.ContainsFunc(s.plan.index().umbrellas, func(other values.Path) bool {
		return slices.Equal(other, path)
	})
}

// isWrappedChart reports whether a path leads to the only subchart of a chart that has no workload of its own.
func (s *unknownFinder) isWrappedChart(path values.Path) bool {
	return len(path) == 1 && len(s.plan.root.subcharts) == 1 && s.isUmbrellaChart(nil)
}

// isNamedAfterSubchart reports whether a map is about one subchart, as both registry and global.registry are.
func (s *unknownFinder) isNamedAfterSubchart(path values.Path) bool {
	_, name := splitPath(path)
	return len(s.plan.index().subcharts[finding.WithoutSeparators(name)]) > 0
}

// isComponent reports whether a path leads to a chart, or to a map that configures pods of its own.
func (s *unknownFinder) isComponent(path values.Path) bool {
	defaults := s.defaultsAt(path)
	return s.isChart(path) || defaults["image"] != nil || defaults["resources"] != nil
}

// isInEnabledMap is false if the parent map of a path has "enabled: false", from the user or by default.
func (s *unknownFinder) isInEnabledMap(path values.Path) bool {
	parent, _ := splitPath(path)
	switchPath := join(parent, "enabled")
	if s.isHiddenFromReader(switchPath) {
		return values.At(s.known.defaults, switchPath...) != false
	}

	return s.valueOrDefault(switchPath) != false
}

// isHiddenFromReader reports whether a value comes from an object that the reader of a finding may be unable to read.
// Advice must not depend on such a value.
func (s *unknownFinder) isHiddenFromReader(path values.Path) bool {
	origin := s.effective.Origin(path)
	return origin.Kind == values.Reference && !origin.ForOwner
}

// valueOrDefault returns the value that the release sets at a path, or else the chart's default.
func (s *unknownFinder) valueOrDefault(path values.Path) any {
	if value, isSet := s.effective.Lookup(path); isSet {
		return value
	}

	return values.At(s.known.defaults, path...)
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
