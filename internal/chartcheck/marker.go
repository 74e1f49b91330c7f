package chartcheck

import (
	"regexp"
	"strconv"

	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// markBase is the number after which marks are counted. A mark is a number so that it survives a conversion to int and
// is valid in most names. It stays below a million, from where templates print an exponent.
const markBase = 738000

var (
	// markPattern matches a mark, such as 738001.
	markPattern = regexp.MustCompile(`738\d{3}`)
	// nonCountingKey matches the keys of numbers that no template uses as the length of a loop, such as port.
	nonCountingKey = regexp.MustCompile(`(?i)(port|timeout|seconds|interval)$`)
	// freeTextKey matches keys that take any string, such as host. A chart may restrict other keys, such as scheme, to
	// a list of choices.
	freeTextKey = regexp.MustCompile(
		`(?i)(host|name|secret|key|address|url|uri|domain|database|user|bucket|path|repository)$`,
	)
)

// valueMarker puts unique numbers, called marks, into a release's values to show which keys reach the rendered output.
// For example, it turns {host: db, user: a} into {host: db738001, user: a738002, user738002: a}.
// If the output then contains 738001 but not 738002, the chart uses the map and ignores the key "user".
type valueMarker struct {
	// request holds the copy of the values that gets the marks.
	request render.Request
	schemas *schema.Checker
	// defaults are the chart's default values.
	defaults map[string]any
	// keepKnownNumbers forbids marks in the numbers next to a suspect key.
	keepKnownNumbers bool

	markCount int
	// siblingMarks holds the result of markSiblings for the path of each map.
	siblingMarks map[string]string
	// hasMarkedKnownNumber is true once markSiblings has replaced a number.
	hasMarkedKnownNumber bool
}

// markedKey is a key that the chart may ignore, with the marks to look for in the output.
type markedKey struct {
	schema.Suspect
	// ownMark appears if the chart uses the key.
	ownMark string
	// suggestionMark appears if the chart would use the suggested key. It is empty if that key was not marked.
	suggestionMark string
	// siblingMark appears if the chart uses the known keys of the same map.
	siblingMark string
}

func (r Release) newValueMarker(tools Tools) *valueMarker {
	return &valueMarker{
		request:      r.Request(),
		schemas:      tools.Schemas,
		defaults:     tools.Schemas.Known(r.Chart),
		siblingMarks: map[string]string{},
	}
}

// markSuspects marks the suspect keys and returns their marks.
// It skips a key without a markable sibling, because the output could not show whether its map is used at all.
func (m *valueMarker) markSuspects(suspects []schema.Suspect) []markedKey {
	var markedKeys []markedKey
	for _, suspect := range suspects {
		parent := parentMap(m.request.Values, suspect.Path)
		if parent == nil {
			continue
		}

		marked := markedKey{Suspect: suspect}
		if !suspect.InMapOfSettings {
			marked.siblingMark = m.markSiblings(parent, suspect)
			if marked.siblingMark == "" {
				continue
			}
		}

		// The suggestion goes first, because it copies the key's unmarked value.
		marked.suggestionMark = m.markSuggestion(parent, suspect)
		marked.ownMark = m.markKey(parent, lastKey(suspect.Path))
		markedKeys = append(markedKeys, marked)
	}

	return markedKeys
}

// markSiblings puts one mark into the known strings next to a suspect key, or else into the known numbers.
// Each map is marked only once. The result is "" if no sibling can take a mark.
func (m *valueMarker) markSiblings(parent map[string]any, suspect schema.Suspect) string {
	mapPath := parentPath(suspect.Path).String()
	if mark, isMarked := m.siblingMarks[mapPath]; isMarked {
		return mark
	}

	siblings := m.markableStrings(suspect)
	if len(siblings) == 0 {
		siblings = m.markableNumbers(suspect)
		if len(siblings) == 0 {
			m.siblingMarks[mapPath] = ""
			return ""
		}
		m.hasMarkedKnownNumber = true
	}

	mark := m.nextMark()
	for key, value := range siblings {
		parent[key] = withMark(value, mark)
	}
	m.siblingMarks[mapPath] = mark
	return mark
}

// markableStrings returns the known strings next to a suspect key that can take a mark.
func (m *valueMarker) markableStrings(suspect schema.Suspect) map[string]any {
	siblings := map[string]any{}
	for _, key := range suspect.Siblings {
		path := siblingPath(suspect.Path, key)
		text := values.StringAt(m.request.Values, path...)
		if text == "" {
			text = values.StringAt(m.defaults, path...)
		}

		if text != "" && freeTextKey.MatchString(key) {
			siblings[key] = text
		}
	}

	return siblings
}

// markableNumbers returns the known numbers next to a suspect key that can be replaced by a mark.
func (m *valueMarker) markableNumbers(suspect schema.Suspect) map[string]any {
	if m.keepKnownNumbers {
		return nil
	}

	siblings := map[string]any{}
	for _, key := range suspect.Siblings {
		path := siblingPath(suspect.Path, key)
		value, isSet := values.Lookup(m.request.Values, path)
		if !isSet {
			value = values.At(m.defaults, path...)
		}

		// Zero often means "off", so it must stay.
		number, _ := value.(float64)
		if number != 0 && !m.mayBeLoopCount(path) {
			siblings[key] = number
		}
	}

	return siblings
}

// mayBeLoopCount reports whether a number may control a loop such as "range until (int .replicas)", where a mark would
// render 738,001 items. Such a loop needs the conversion to int.
func (m *valueMarker) mayBeLoopCount(path values.Path) bool {
	return !nonCountingKey.MatchString(lastKey(path)) && m.schemas.Converts(m.request.Chart, path)
}

// markSuggestion sets the suggested key to a marked copy of the suspect's value, and returns the mark.
// The result is "" unless the suggested key is still unset and the value is a string. A marked number could be out
// of the chart's range, which would hide all lost keys.
func (m *valueMarker) markSuggestion(parent map[string]any, suspect schema.Suspect) string {
	if suspect.Suggested == "" || parent[suspect.Suggested] != nil {
		return ""
	}

	value, _ := parent[lastKey(suspect.Path)].(string)
	if value == "" {
		return ""
	}

	mark := m.nextMark()
	parent[suspect.Suggested] = withMark(value, mark)
	return mark
}

// markKey marks the value of a key. It also adds a copy under a marked key, for templates that print only the keys.
func (m *valueMarker) markKey(parent map[string]any, key string) string {
	mark := m.nextMark()
	parent[key+mark] = parent[key]
	parent[key] = withMark(parent[key], mark)
	return mark
}

func (m *valueMarker) nextMark() string {
	m.markCount++
	return strconv.Itoa(markBase + m.markCount)
}

// withMark returns a copy of a value in which the mark is appended to each string and replaces every other scalar.
func withMark(value any, mark string) any {
	switch v := value.(type) {
	case map[string]any:
		marked := make(map[string]any, len(v))
		for key, child := range v {
			marked[key] = withMark(child, mark)
		}
		return marked
	case []any:
		marked := make([]any, len(v))
		for i, item := range v {
			marked[i] = withMark(item, mark)
		}
		return marked
	case string:
		return v + mark
	case float64:
		number, _ := strconv.ParseFloat(mark, 64) // A mark is always a number.
		return number
	default:
		return mark
	}
}
