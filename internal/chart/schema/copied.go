package schema

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema/reads"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// InCopiedMaps returns the user's keys that may be mistakes, in maps that the templates copy or loop over.
//
// A template that loops over global.psql seems to read every key, even the wrong key "user". A key is suspect if the
// chart neither declares it nor reads it by name, while templates do read other keys of its map by name.
// Only a render can tell whether such a key has an effect, so the caller must confirm each result.
func (k *Checker) InCopiedMaps(ctx context.Context, c *chart.Chart, effective values.Effective) ([]Suspect, error) {
	finder, err := k.newUnknownFinder(c, effective)
	if err != nil {
		return nil, err
	}
	finder.confirmedByRender = true

	err = finder.checkCopiedMap(ctx, finder.written, finder.known.defaults, nil)
	return finder.suspects, err
}

// checkCopiedMap collects the suspect keys of the user's map at mapPath, and of the known maps below it.
func (s *unknownFinder) checkCopiedMap(
	ctx context.Context,
	written, defaults map[string]any,
	mapPath values.Path,
) error {
	if err := canceled(ctx); err != nil {
		return err
	}
	if isComponentDisabled(written, defaults) {
		return nil
	}

	schemaKeys := keyRulesOf(s.schemasAt(mapPath))
	templateKeys := s.keysReadByName(mapPath)
	for _, key := range sortedKeys(written) {
		if len(s.suspects) >= maxHints {
			return nil
		}
		if isFreeFormKey(key) || written[key] == nil {
			continue
		}

		path := join(mapPath, key)
		defaultValue, hasDefault := defaults[key]
		isCoveredBySchema := schemaKeys.closed || slices.Contains(schemaKeys.names, key)
		isKnown := hasDefault || isCoveredBySchema || slices.Contains(templateKeys, key)
		writtenChild, isChildMap := written[key].(map[string]any)

		switch {
		case isKnown && isChildMap:
			childDefaults, _ := defaultValue.(map[string]any)
			if err := s.checkCopiedMap(ctx, writtenChild, childDefaults, path); err != nil {
				return err
			}
		case !isKnown && len(templateKeys) > 0 && s.isOnlyCopied(path) && !s.isInUserTemplate(path, path...):
			s.reportCopiedKey(path, slices.Concat(sortedKeys(defaults), templateKeys))
		}
	}

	return nil
}

// isComponentDisabled reports whether a map has "enabled: false", either from the user or by default.
func isComponentDisabled(written, defaults map[string]any) bool {
	if written["enabled"] != nil {
		return written["enabled"] == false
	}

	return defaults["enabled"] == false
}

// isOnlyCopied reports whether templates read a key only along with all other keys of its map.
// The top-level keys of a chart or subchart do not count.
func (s *unknownFinder) isOnlyCopied(path values.Path) bool {
	mapPath, _ := splitPath(path)
	return !s.isChart(mapPath) && s.plan.reads().Of(path) == reads.AsAny
}

// isMapOfSettings reports whether templates parse a printed copy of a map, and then read single values from it.
// That excludes a map such as "resources", of which they name at most further maps.
func (s *unknownFinder) isMapOfSettings(mapPath values.Path) bool {
	if !s.plan.reads().Reparsed(mapPath) {
		return false
	}

	defaults := s.defaultsAt(mapPath)
	return slices.ContainsFunc(s.keysReadByName(mapPath), func(key string) bool { return !isMap(defaults[key]) })
}

// reportCopiedKey adds a suspect, with the details that the caller needs to confirm it by rendering.
func (s *unknownFinder) reportCopiedKey(path values.Path, siblings []string) {
	suspect := s.newUnknownKeySuspect(path)
	suspect.Siblings = siblings
	mapPath, _ := splitPath(path)
	suspect.InMapOfSettings = s.isMapOfSettings(mapPath)
	// The map is in use, so the key is seldom a harmless leftover from an older chart.
	suspect.Fault.Minor = false
	suspect.WithoutSuggestion = s.newWarningWithoutSuggestion(path, noEffectMessage)

	s.suspects = append(s.suspects, suspect)
}
