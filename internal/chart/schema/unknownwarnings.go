package schema

import (
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The messages of the warnings about values that a chart ignores.
const (
	unknownKeyMessage    = "unknown key"
	noEffectMessage      = "unknown key; it has no effect"
	maybeNoEffectMessage = "unknown key; it may have no effect"
	unreadKeyMessage     = "the chart declares this key, but no template reads it, so it has no effect"
	uselessNullMessage   = "null has no effect, since the chart has no default here"
)

// unknownKeyRemedy is the advice for a key that resembles no key of the chart.
const unknownKeyRemedy = "correct its spelling or indentation, or remove it"

// newUnknownKeySuspect builds the warning about a key that the chart does not know. If possible, the warning suggests
// a similar key of the same map, such as "replicas" for "replica", or the same key at another depth.
// That search is slow, so it stops after maxHints suspects, and knownKeys is then no longer called.
func (s *unknownFinder) newUnknownKeySuspect(path values.Path, knownKeys func() []string) Suspect {
	if len(s.suspects) >= maxHints {
		return s.newSuspect(path, unknownKeyMessage, "")
	}

	parent, key := splitPath(path)
	similarKey := Nearest(key, knownKeys())
	isTypo := similarKey != "" && misspelled(key, similarKey)

	var intendedPaths []values.Path
	if !isTypo {
		intendedPaths = s.findIntendedPaths(path)
	}
	pathAdvice := suggestPaths(parent, intendedPaths)

	var suspect Suspect
	switch {
	case pathAdvice != "":
		suspect = s.newSuspect(path, unknownKeyMessage, pathAdvice)
	case similarKey != "":
		suspect = s.newSuspect(path, unknownKeyMessage, finding.DidYouMean(similarKey))
		suspect.Suggested = similarKey
	case s.confirmedByRender:
		suspect = s.newSuspect(path, noEffectMessage, unknownKeyRemedy)
	default:
		suspect = s.newSuspect(path, maybeNoEffectMessage, "check its spelling and indentation")
	}

	// A key that resembles nothing is usually left over from an older version of the chart.
	isLeftover := similarKey == "" && len(intendedPaths) == 0
	suspect.Fault.Minor = isLeftover || s.isAlreadyInEffect(path, intendedPaths)
	return suspect
}

// isAlreadyInEffect reports whether moving a misplaced key would change nothing, because all intended paths already
// have its value.
func (s *unknownFinder) isAlreadyInEffect(path values.Path, intendedPaths []values.Path) bool {
	if len(intendedPaths) == 0 {
		return false
	}

	value, _ := s.effective.Lookup(path)
	hasDifference := values.Any(value, nil, func(subPath values.Path, wanted any) bool {
		if entries, _ := wanted.(map[string]any); len(entries) > 0 {
			return false // Maps are merged, so only their entries are compared.
		}

		return slices.ContainsFunc(intendedPaths, func(intended values.Path) bool {
			actual := s.valueOrDefault(slices.Concat(intended, subPath))
			return !reflect.DeepEqual(actual, wanted)
		})
	})

	return !hasDifference
}

// valueOrDefault returns the value that the release sets at a path, or else the chart's default.
func (s *unknownFinder) valueOrDefault(path values.Path) any {
	if value, isSet := s.effective.Lookup(path); isSet {
		return value
	}

	defaultValue, _ := values.Lookup(s.known.defaults, path)
	return defaultValue
}

// reportUnreadKey reports a key that the chart declares, but that no template reads.
func (s *unknownFinder) reportUnreadKey(path values.Path) {
	// The condition of a nested subchart also declares the subchart's name at the top level.
	// Values under that name are misplaced, so the user should move them and not remove them.
	subchartPaths := s.pathsInSubchart(path)
	if len(subchartPaths) > 0 && !s.isChart(path) {
		parent, _ := splitPath(path)
		advice := suggestPaths(parent, subchartPaths)
		s.suspects = append(s.suspects, s.newSuspect(path, unknownKeyMessage, advice))
		return
	}

	s.suspects = append(s.suspects, s.newSuspect(path, unreadKeyMessage, "remove it"))
}

// reportNullWithoutEffect reports a null at a path where the chart has no default to delete.
// Callers skip a null that is also in the chart's values.yaml, because users often start from a copy of that file.
func (s *unknownFinder) reportNullWithoutEffect(path values.Path) {
	if s.effective.SetAnywhere(path) {
		return // The null deletes a value from another source, such as a ConfigMap in valuesFrom.
	}

	warning := s.newWarning(finding.NullWithoutEffect, path, uselessNullMessage, "remove it")
	s.suspects = append(s.suspects, Suspect{Path: path, Fault: warning, Likely: true})
}

func (s *unknownFinder) newSuspect(path values.Path, message, remedy string) Suspect {
	return Suspect{Path: path, Fault: s.newWarning(finding.UnknownValue, path, message, remedy)}
}

// newWarning returns a warning that points to the field where the user wrote the value at a path.
func (s *unknownFinder) newWarning(code finding.Code, path values.Path, message, remedy string) finding.Fault {
	value, _ := s.effective.Lookup(path)
	warning := finding.Fault{
		Severity: finding.Warning,
		Code:     code,
		Message:  message,
		Value:    values.Digest(map[string]any{"": value}),
	}

	topChart := s.source(nil, "")
	return warning.Advise(remedy).WithSource(topChart).At(s.effective.Origin(path))
}
