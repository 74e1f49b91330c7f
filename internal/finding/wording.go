package finding

import (
	"fmt"
	"strings"
)

// Distance returns the edit distance between two names, which is used to suggest corrections for typos.
// Inserting, deleting or replacing a byte is one edit, and so is swapping two adjacent bytes.
// If the lengths alone differ by more than limit, it returns limit+1 without comparing the names.
func Distance(a, b string, limit int) int {
	if len(a)-len(b) > limit || len(b)-len(a) > limit {
		return limit + 1
	}
	if a == b {
		return 0
	}

	// Column j of row i is the distance between a[:i] and b[:j]. A row depends only on the two previous rows.
	twoRowsUp := make([]int, len(b)+1)
	oneRowUp := make([]int, len(b)+1)
	for j := range oneRowUp {
		oneRowUp[j] = j
	}

	for i := 1; i <= len(a); i++ {
		row := make([]int, len(b)+1)
		row[0] = i
		for j := 1; j <= len(b); j++ {
			replaceCost := 1
			if a[i-1] == b[j-1] {
				replaceCost = 0
			}
			row[j] = min(oneRowUp[j]+1, row[j-1]+1, oneRowUp[j-1]+replaceCost)

			isSwapped := i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1]
			if isSwapped {
				row[j] = min(row[j], twoRowsUp[j-2]+1)
			}
		}

		twoRowsUp = oneRowUp
		oneRowUp = row
	}

	return oneRowUp[len(b)]
}

// Nearest returns the name that was most likely meant, or nothing when none is near enough. Of equally near names the
// first one is taken.
func Nearest(wrong string, names []string) string {
	best, bestDistance, plainWrong := "", min(len(wrong)/3, 2), WithoutSeparators(wrong)
	for _, name := range names {
		if name == wrong {
			continue
		}
		if strings.EqualFold(name, wrong) || WithoutSeparators(name) == plainWrong {
			return name
		}

		distance := Distance(wrong, name, bestDistance)
		isFirstMatch := best == "" && distance == bestDistance
		if isFirstMatch || distance < bestDistance {
			best, bestDistance = name, distance
		}
	}
	return best
}

// WithoutSeparators makes names equal that differ only in how their words are joined.
func WithoutSeparators(name string) string {
	return strings.ToLower(strings.Map(func(r rune) rune {
		if r == '-' || r == '_' || r == '.' {
			return -1
		}
		return r
	}, name))
}

// List joins at most limit names for a message and counts the rest, as in "a, b and 3 more".
func List(names []string, limit int) string {
	if len(names) <= limit {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:limit], ", "), len(names)-limit)
}

// DidYouMean returns the remedy that suggests name in place of a misspelling. It returns "" for an empty name.
func DidYouMean(name string) string {
	if name == "" {
		return ""
	}
	return fmt.Sprintf("did you mean %q?", name)
}
