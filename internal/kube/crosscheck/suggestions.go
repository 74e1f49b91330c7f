package crosscheck

import (
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

const (
	// maxListedNames limits the number of names that one message lists.
	maxListedNames = 5
	// minLengthPerEdit keeps short names from counting as typos of each other.
	minLengthPerEdit = 3
)

// suggestName returns the remedy for a key, port or listener that is not among the available names.
// For a typo such as "pasword", it asks `did you mean "password"?` and also returns that name as the suggestion.
// Otherwise it lists the available names, or returns remedyIfNone if there are none.
func suggestName(wrong string, available []string, remedyIfNone string) (remedy, suggestion string) {
	if closest := closestName(wrong, available); closest != "" {
		return finding.DidYouMean(closest), closest
	}
	return listAvailableNames(available, remedyIfNone), ""
}

func listAvailableNames(available []string, remedyIfNone string) string {
	if len(available) == 0 {
		return remedyIfNone
	}
	return "use one that it has: " + quoteNames(available...)
}

// closestName returns the name that wrong is most likely a typo of, or "". Numbers are never corrected.
func closestName(wrong string, names []string) string {
	if isNumber(wrong) {
		return ""
	}

	// Sorting makes the choice between equally close names deterministic.
	names = sortedUnique(names)
	maxEdits := min(references.MaxEdits, len(wrong)/minLengthPerEdit)
	for edits := 1; edits <= maxEdits; edits++ {
		for _, name := range names {
			if references.EditDistance(wrong, name) <= edits {
				return name
			}
		}
	}
	return ""
}

// quoteNames formats names as a sorted list for a message. Numbers, such as ports, are not quoted.
func quoteNames(names ...string) string {
	quoted := sortedUnique(names)
	for i, name := range quoted {
		if !isNumber(name) {
			quoted[i] = strconv.Quote(name)
		}
	}
	return finding.List(quoted, maxListedNames)
}

// sortedUnique returns a sorted copy of the names without duplicates.
func sortedUnique(names []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// isNumber reports whether a text contains only digits. It is also true for the empty text.
func isNumber(text string) bool { return strings.Trim(text, "0123456789") == "" }
