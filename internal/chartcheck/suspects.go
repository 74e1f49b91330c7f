package chartcheck

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// The scores of a value, by how it relates to the wrong field. They only decide the order in which values are tried.
const (
	// scoreEqual is for a value that equals the field.
	scoreEqual = 40
	// scoreKeyAsName is for a value whose key equals the field, as when a key becomes the name of a port.
	scoreKeyAsName = 30
	// scoreSubstring is for a value that is part of the field, as a tag is part of an image.
	scoreSubstring = 20
	// scoreEmpty is for null or an empty string.
	scoreEmpty = 4
	// scoreNearby is for a value that equals an entry of the field or a neighbour of the field.
	scoreNearby = 3
	// scoreEnablesObject is for a key such as "enabled". Removing it removes the whole object, whatever is wrong in it.
	scoreEnablesObject = -20

	// bonusEqualParent is added to scoreEqual if the enclosing maps or lists are equal too.
	bonusEqualParent = 10
	// bonusFullCoverage is added to scoreSubstring, in proportion to how much of the field the value covers.
	bonusFullCoverage = 15
	// bonusPerKey is added for each key in the value's path that matches the field's path or description.
	bonusPerKey = 2
)

const (
	// minMatchLength is the length below which a key or a substring matches too often by chance.
	minMatchLength = 3
	// minDistinctiveLength is the length from which an equal string is unlikely to be a coincidence.
	minDistinctiveLength = 4
	// maxSiblings limits the size of the maps and lists that are searched again for each of the user's values.
	maxSiblings = 64

	digits = "0123456789"
)

// rankedValue is a value of the user that may cause a wrong field in a rendered object.
type rankedValue struct {
	path values.Path
	// removalPath is the path that a trial render deletes to remove the value.
	removalPath values.Path
	// score is higher for a likelier cause.
	score int
	// isCopied is true if the field contains the value or its key.
	isCopied bool
	// isDistinctive is true if the match is unlikely to be a coincidence, as for a host name but not for the number 1.
	isDistinctive bool
}

// rankSuspects orders the user's values by how likely they are to cause a symptom, a wrong field in a rendered object.
// Confirming a cause costs a render, so the likeliest value comes first. Of values that can only be removed together,
// such as the items of a list, the best match represents all.
func rankSuspects(allValues []writtenValue, symptom Symptom) []rankedValue {
	field := newWrongField(symptom)

	var suspects []rankedValue
	for _, written := range allValues {
		if path, found := findInEmbeddedObject(written, symptom); found {
			return []rankedValue{{path: path, isDistinctive: true}}
		}

		suspect := field.rate(written)
		if written.isSection && !suspect.isCopied {
			continue // The entries of this map are rated separately.
		}

		// Values that are removed together follow each other.
		last := len(suspects) - 1
		if last < 0 || !slices.Equal(suspects[last].removalPath, suspect.removalPath) {
			suspects = append(suspects, suspect)
		} else if suspect.outranks(suspects[last]) {
			suspects[last] = suspect
		}
	}

	slices.SortStableFunc(suspects, func(a, b rankedValue) int { return cmp.Compare(b.score, a.score) })
	return suspects
}

// outranks reports whether a value is a better match than an earlier value.
// A copied value wins a tie, because the second of two equal list items is the duplicate.
func (v rankedValue) outranks(earlier rankedValue) bool {
	if v.score == earlier.score {
		return v.isCopied
	}

	return v.score > earlier.score
}

// findInEmbeddedObject checks whether a value is the whole manifest of the symptom's object.
// If so, it returns the path in the values of the wrong field, or of its closest existing parent.
func findInEmbeddedObject(written writtenValue, symptom Symptom) (values.Path, bool) {
	manifest, isMap := written.value.(map[string]any)
	if !isMap || manifest["kind"] != symptom.Object.GetKind() {
		return nil, false
	}

	name, _ := values.Nearest(manifest, values.Path{"metadata", "name"})
	if name != any(symptom.Object.GetName()) {
		return nil, false
	}

	_, depth := values.Nearest(manifest, symptom.Field)
	return slices.Concat(written.path, symptom.Field[:depth]), true
}

// wrongField is the field of a symptom, or its closest existing parent if the field is missing.
type wrongField struct {
	path  values.Path
	value any
	// parent is the map or list that contains the value.
	parent any
	// description joins the symptom's path, the object's kind and name, and the hint, in lower case.
	description string
}

func newWrongField(symptom Symptom) wrongField {
	value, depth := values.Nearest(symptom.Object.Object, symptom.Field)
	path := symptom.Field[:depth]
	words := slices.Concat(symptom.Field, []string{symptom.Object.GetKind(), symptom.Object.GetName(), symptom.Hint})

	return wrongField{
		path:        path,
		value:       value,
		parent:      values.At(symptom.Object.Object, parentPath(path)...),
		description: strings.ToLower(strings.Join(words, " ")),
	}
}

// rate scores a value by how much its content and its path resemble the field.
func (f wrongField) rate(written writtenValue) rankedValue {
	commonKeys := commonSuffixLength(written.path, f.path)

	suspect := f.rateContent(written, commonKeys)
	suspect.path = written.path
	suspect.removalPath = written.removalPath
	suspect.score += bonusPerKey * (commonKeys + f.countMentionedKeys(written.path))
	return suspect
}

// rateContent gives a value its base score. commonKeys is the number of trailing keys that it shares with the field.
func (f wrongField) rateContent(written writtenValue, commonKeys int) rankedValue {
	key := lastKey(written.path)
	text := scalarText(written.value)
	fieldText := scalarText(f.value)

	_, isBool := written.value.(bool)
	isSearchable := text != "" && !isBool
	// "enabled: true" is everywhere, so it only counts as equal if the key of its map matches too.
	isCommonFlag := isBool && key == "enabled" && commonKeys <= 1
	// A short key such as TZ is only convincing as a name. Elsewhere, a list index can equal any small number.
	isNameField := len(f.path) > 0 && lastKey(f.path) == "name"
	isKeyAsName := key == fieldText && (len(key) >= minMatchLength || isNameField && !written.isInList)

	switch {
	case isLooselyEqual(written.value, f.value) && !isCommonFlag:
		return f.rateEqualValue(written, commonKeys)
	case isSearchable && len(text) >= minMatchLength && strings.Contains(fieldText, text):
		return rankedValue{score: scoreSubstring + bonusFullCoverage*len(text)/len(fieldText), isCopied: true}
	case isKeyAsName:
		return rankedValue{score: scoreKeyAsName, isCopied: true}
	case isSearchable && f.hasNearby(text):
		return rankedValue{score: scoreNearby}
	case written.value == nil || written.value == "":
		return rankedValue{score: scoreEmpty}
	case key == "enabled" || key == "create" || key == "install":
		return rankedValue{score: scoreEnablesObject}
	default:
		return rankedValue{}
	}
}

// rateEqualValue scores a value that equals the field, and decides whether that is distinctive.
func (f wrongField) rateEqualValue(written writtenValue, commonKeys int) rankedValue {
	score := scoreEqual
	if entries(written.parent) <= maxSiblings && isLooselyEqual(written.parent, f.parent) {
		score += bonusEqualParent
	}

	text, _ := written.value.(string)
	isWord := len(text) >= minDistinctiveLength && !strings.ContainsAny(text[:1], digits)
	isCollectionWithSameKey := commonKeys > 0 && !written.isSection && entries(written.value) > 0

	return rankedValue{score: score, isCopied: true, isDistinctive: isWord || isCollectionWithSameKey}
}

// countMentionedKeys counts the keys of a path that occur in the description, ignoring case and a plural "s".
func (f wrongField) countMentionedKeys(path values.Path) int {
	count := 0
	for _, key := range path {
		singular := strings.TrimSuffix(strings.ToLower(key), "s")
		if len(key) >= minMatchLength && strings.Contains(f.description, singular) {
			count++
		}
	}

	return count
}

// hasNearby reports whether an entry of the field, or a neighbour of the field, has the given text.
func (f wrongField) hasNearby(text string) bool {
	return hasEntryWithText(f.value, text) || hasEntryWithText(f.parent, text)
}

// hasEntryWithText reports whether a value is a small map that has the text as one of its values.
func hasEntryWithText(value any, text string) bool {
	fields, _ := value.(map[string]any)
	if len(fields) > maxSiblings {
		return false
	}

	for _, entry := range fields {
		if scalarText(entry) == text {
			return true
		}
	}
	return false
}

// commonSuffixLength counts the trailing keys that two paths share. Any list index matches any other index, so
// service.ports[0].name and spec.ports[2].name share three keys.
func commonSuffixLength(a, b values.Path) int {
	limit := min(len(a), len(b))
	for i := range limit {
		keyA := strings.Trim(a[len(a)-1-i], digits)
		keyB := strings.Trim(b[len(b)-1-i], digits)
		if keyA != keyB {
			return i
		}
	}

	return limit
}
