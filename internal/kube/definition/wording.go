package definition

import "strings"

// Explain shortens the detail of a validation error of Kubernetes, as the findings of this package do.
func Explain(detail string) string {
	if before, _, ok := strings.Cut(detail, " (e.g. "); ok && strings.Contains(detail, "regex used for validation") {
		detail = before
	}
	return plainDetail(detail)
}

// Suggest returns the known field that an unknown one is a misspelling of, or "".
func Suggest(name string, known []string) string { return nearest(name, known) }
