package schema

import (
	"cmp"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// unknownKeyRemedy is the advice for a key that resembles no key of the chart.
const unknownKeyRemedy = "correct its spelling or indentation, or remove it"

// unknown reports a key with what it could have been meant to be: one of the known names, or the
// same key at another depth.
func (s *unknownFinder) unknown(path values.Path, likely bool, known func() []string) {
	key := path[len(path)-1]
	message := "unknown key"
	remedy := ""
	minor := false
	suggested := ""
	if len(s.found) < maxHints {
		near := Nearest(key, known())
		var places []values.Path
		if near == "" || !misspelled(key, near) {
			places = s.rightPlaces(path)
		}

		// A key that resembles nothing is mostly left over from an older chart.
		minor = s.isSetAt(path, places) || (near == "" && len(places) == 0)
		remedy = placesRemedy(path[:len(path)-1], places)
		if remedy == "" {
			suggested = near
		}

		remedy = cmp.Or(remedy, finding.DidYouMean(near))
		if remedy == "" && s.rendered {
			message += "; it has no effect"
			remedy = unknownKeyRemedy
		} else if remedy == "" {
			message += "; it may have no effect"
			remedy = "check its spelling and indentation"
		}
	}

	s.add(finding.UnknownValue, path, likely, message, remedy)
	s.found[len(s.found)-1].Fault.Minor = minor
	s.found[len(s.found)-1].Suggested = suggested
}

// unread reports a declared key that no template reads. The condition of a nested subchart declares
// its name at the top too.
func (s *unknownFinder) unread(path values.Path) {
	if places := s.inSubchart(path, len(path)-1); len(places) > 0 && !s.isChart(path) {
		s.add(finding.UnknownValue, path, false, "unknown key", placesRemedy(path[:len(path)-1], places))
		return
	}
	s.add(
		finding.UnknownValue,
		path,
		false,
		"the chart declares this key, but no template reads it, so it has no effect",
		"remove it",
	)
}

// nullWithoutEffect reports a null that deletes nothing, unless it takes away what a layer below it
// set. One that the chart's own values have as well is left alone: people start from a copy of
// them.
func (s *unknownFinder) nullWithoutEffect(path values.Path) {
	if s.effective.SetAnywhere(path) {
		return
	}
	s.add(finding.NullWithoutEffect, path, true, "null has no effect, since the chart has no default here", "remove it")
}

func (s *unknownFinder) add(code finding.Code, path values.Path, likely bool, message, remedy string) {
	s.found = append(s.found, Suspect{Path: path, Fault: s.warning(code, path, message, remedy), Likely: likely})
}

func (s *unknownFinder) warning(code finding.Code, path values.Path, message, remedy string) finding.Fault {
	value, _ := s.effective.Lookup(path)
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     code,
		Message:  message,
		Value:    values.Digest(map[string]any{"": value}),
	}.Advise(remedy)
	return fault.WithSource(s.source(nil, "")).At(s.effective.Origin(path))
}
