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
	noEffectMessage      = "unknown key, so the setting is not applied"
	maybeNoEffectMessage = "unknown key, so the setting is probably not applied"
	unreadKeyMessage     = "the chart declares this key, but no template reads it, so the setting is not applied"
	uselessNullMessage   = "null has no effect, since the chart has no default here"
)

// newUnknownKeySuspect builds the warning about a key that the chart does not know. If possible, the warning names the
// key that does the job. That search is slow, so it stops after maxHints suspects.
func (s *unknownFinder) newUnknownKeySuspect(path values.Path) Suspect {
	suspect := Suspect{Path: path, Fault: s.newWarning(finding.UnknownValue, path, unknownKeyMessage, "")}
	if len(s.suspects) >= maxHints {
		return suspect
	}

	moves := s.findMoves(path)
	switch {
	case len(moves) > 0:
		suspect.Fault = s.adviseMoves(suspect.Fault, moves)
		if moves[0].isRename() {
			_, suspect.Suggested = splitPath(moves[0].targets[0])
		}
	case s.confirmedByRender:
		suspect.Fault = s.newWarningWithoutSuggestion(path, noEffectMessage)
	default:
		suspect.Fault = s.newWarningWithoutSuggestion(path, maybeNoEffectMessage)
	}

	// A key that resembles nothing is usually left over from an older version of the chart.
	suspect.Fault.Minor = suspect.Suggested == "" && !slices.ContainsFunc(moves, s.changesValue)
	return suspect
}

// changesValue reports whether a move would give a target a value that the target does not have yet.
func (s *unknownFinder) changesValue(m move) bool {
	return values.Any(m.value, nil, func(subPath values.Path, wanted any) bool {
		if entries, _ := wanted.(map[string]any); len(entries) > 0 {
			return false // Maps are merged, so only their entries are compared.
		}

		return slices.ContainsFunc(m.targets, func(target values.Path) bool {
			actual := s.valueOrDefault(slices.Concat(target, subPath))
			return !reflect.DeepEqual(actual, wanted)
		})
	})
}

// reportUnreadKey reports a key that the chart declares, but that no template reads.
func (s *unknownFinder) reportUnreadKey(path values.Path) {
	warning := s.newWarningWithoutSuggestion(path, unreadKeyMessage)
	if moves := s.findMoves(path); len(moves) > 0 {
		warning = s.adviseMoves(s.newWarning(finding.UnknownValue, path, "no template reads this key", ""), moves)
	}

	s.suspects = append(s.suspects, Suspect{Path: path, Fault: warning})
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

func (s *unknownFinder) newWarningWithoutSuggestion(path values.Path, message string) finding.Fault {
	warning := s.newWarning(finding.UnknownValue, path, message, "")
	if place := s.findWithheldPlace(path); place != nil {
		note := "the chart reads such a map at " + place.String() + ", but not for this section alone"
		warning = warning.WithNote(note)
	}

	mapPath, key := splitPath(path)
	return warning.WithNote(s.keysReadAt(mapPath).note(key)).WithFix(removeKeyFix())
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
