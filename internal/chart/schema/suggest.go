package schema

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Nearest returns the name that was most likely meant, or nothing when none is near enough. Of equally near names the
// first one is taken.
func Nearest(wrong string, names []string) string {
	best, bestDistance, plainWrong := "", min(len(wrong)/3, 2), withoutSeparators(wrong)
	for _, name := range names {
		if name == wrong {
			continue
		}
		if strings.EqualFold(name, wrong) || withoutSeparators(name) == plainWrong {
			return name
		}
		if d := finding.Distance(wrong, name, bestDistance); d <= bestDistance && (best == "" || d < bestDistance) {
			best, bestDistance = name, d
		}
	}
	return best
}

// misspelled reports whether a name is another one but for a letter, or for its case and separators. Of short names many are.
func misspelled(name, other string) bool {
	swapped := len(name) == 4 && len(other) == 4 && strings.Trim(name, other)+strings.Trim(other, name) == ""
	return (len(name) > 4 || swapped) && (finding.Distance(name, other, 1) == 1 || withoutSeparators(name) == withoutSeparators(other))
}

// withoutSeparators makes names equal that differ only in how their words are joined.
func withoutSeparators(name string) string {
	return strings.ToLower(strings.Map(func(r rune) rune {
		if r == '-' || r == '_' || r == '.' {
			return -1
		}
		return r
	}, name))
}
