package schema

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// misspelled reports whether a name is another one but for a letter, or for its case and separators. Of short names many are.
func misspelled(name, other string) bool {
	swapped := len(name) == 4 && len(other) == 4 && strings.Trim(name, other)+strings.Trim(other, name) == ""
	if len(name) <= 4 && !swapped {
		return false
	}
	return finding.Distance(name, other, 1) == 1 || finding.WithoutSeparators(name) == finding.WithoutSeparators(other)
}
