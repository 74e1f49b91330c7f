package schema

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// plainKey matches a key that needs no quotes in YAML.
var plainKey = regexp.MustCompile(`^[A-Za-z_][\w-]*$`)

// adviseMoves adds the fix that makes the chart read the value of an unknown key.
func (s *unknownFinder) adviseMoves(fault finding.Fault, moves []move) finding.Fault {
	steps := make([]finding.Step, len(moves))
	for i, m := range moves {
		steps[i] = s.describeMove(m)
		if note := s.preconditionNote(m); !slices.Contains(fault.Notes, note) {
			fault = fault.WithNote(note)
		}
	}

	switch {
	case len(steps) > 1:
		return fault.WithFix(finding.Fix{Do: "move its keys one by one", Steps: steps})
	case steps[0].Copy == "":
		return fault.Advise(steps[0].Do)
	default:
		return fault.WithFix(finding.Fix{Do: steps[0].Do, Copy: steps[0].Copy})
	}
}

// describeMove returns the advice for one value. A place in another map is also shown as YAML, because a reader would
// otherwise write the path as one key with dots.
func (s *unknownFinder) describeMove(m move) finding.Step {
	names := make([]string, len(m.targets))
	for i, target := range m.targets {
		if _, key := splitPath(target); m.isRename() {
			names[i] = strconv.Quote(key)
		} else {
			names[i] = strconv.Quote(target.String())
		}
	}

	places := strings.Join(names, " or ")
	shown := m.targets[:1]
	if m.needsBothBounds() {
		places = "both " + strings.Join(names, " and ")
		shown = m.targets
	}
	if m.isRename() {
		return finding.Step{Do: "did you mean " + places + "?"}
	}

	subject := "it"
	if entry := m.path[m.knownDepth+1:]; len(entry) > 0 {
		subject = "its " + strconv.Quote(entry.String())
	}
	return finding.Step{
		Do:   fmt.Sprintf("move %s to %s, which from the top of the values reads:", subject, places),
		Copy: nestedYAML(shown, s.shownValue(m.wrongKey)),
	}
}

// isRename reports whether the value stays in its map.
func (m move) isRename() bool {
	return !slices.ContainsFunc(m.targets, func(target values.Path) bool { return !areSiblings(target, m.path) })
}

// needsBothBounds reports whether the targets are a minimum and a maximum, which only together fix a number.
func (m move) needsBothBounds() bool {
	bounds := make([]string, 0, len(m.targets))
	for _, target := range m.targets {
		_, key := splitPath(target)
		bounds = append(bounds, boundOf(key))
	}

	slices.Sort(bounds)
	return slices.Equal(bounds, []string{"max", "min"}) && areSiblings(m.targets[0], m.targets[1])
}

func areSiblings(a, b values.Path) bool {
	return slices.Equal(a[:len(a)-1], b[:len(b)-1])
}

// preconditionNote says what else a move takes to work. It is usually empty.
func (s *unknownFinder) preconditionNote(m move) string {
	target := m.targets[0]
	targetMap, key := splitPath(target)
	sourceMap, _ := splitPath(m.path)

	_, isWritten := values.Lookup(s.written, target)
	wouldRepeatKey := isWritten && s.effective.Origin(target).Source == s.effective.Origin(m.path).Source

	movesWithSwitch := len(sourceMap) > m.knownDepth && values.At(s.written, join(sourceMap, "enabled")...) != nil
	entersDisabledMap := !m.isRename() && key != "enabled" && !movesWithSwitch && !s.isInEnabledMap(target)

	switch {
	case !s.hasShapeOf(target, m.value):
		return fmt.Sprintf("the likely key, %s, takes %s", target, s.expectedType(target))
	case wouldRepeatKey && isMap(m.value):
		return fmt.Sprintf("the likely key, %s, is set too, so merge the two maps", target)
	case wouldRepeatKey:
		return fmt.Sprintf("the likely key, %s, is set too, so replace its value", target)
	case entersDisabledMap:
		return fmt.Sprintf("the likely key is in %s, which may also need enabled: true", targetMap)
	default:
		return ""
	}
}

// expectedType names the type for a path that has refused a value's shape. Without a default, only a map does that.
func (s *unknownFinder) expectedType(target values.Path) string {
	if defaultValue := values.At(s.known.defaults, target...); defaultValue != nil {
		return shape(defaultValue, nil)
	}
	return "a map"
}

// shownValue returns a boolean or a number as the user wrote it. Other values may be long or secret, and become "...".
func (s *unknownFinder) shownValue(wrong wrongKey) string {
	switch wrong.value.(type) {
	case bool, float64:
		if text := values.Printable(wrong.path, wrong.value, s.effective.Origin(wrong.path)); text != values.Mask {
			return text
		}
	}
	return "..."
}

// nestedYAML sets some keys of one map to a value, on one line: "registry: {hpa: {minReplicas: 1}}".
func nestedYAML(siblings []values.Path, value string) string {
	entries := make([]string, len(siblings))
	for i, sibling := range siblings {
		_, key := splitPath(sibling)
		entries[i] = yamlKey(key) + ": " + value
	}

	text := strings.Join(entries, ", ")
	parent, _ := splitPath(siblings[0])
	for _, key := range slices.Backward(parent) {
		text = yamlKey(key) + ": {" + text + "}"
	}
	return text
}

func yamlKey(key string) string {
	if plainKey.MatchString(key) {
		return key
	}
	return strconv.Quote(key)
}
