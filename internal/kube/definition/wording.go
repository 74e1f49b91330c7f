package definition

import "strings"

// Explain shortens the detail of a Kubernetes validation error, so that findings about built-in objects are worded
// like this package's findings about custom resources.
func Explain(detail string) string {
	// Errors about names end in a long hint: " (e.g. 'my-name', ... regex used for validation is '...')".
	rule, _, hasExample := strings.Cut(detail, " (e.g. ")
	if hasExample && strings.Contains(detail, "regex used for validation") {
		return plainDetail(rule)
	}
	return plainDetail(detail)
}

// Suggest corrects a misspelled field name, such as "comand" to "command".
// It returns "" if none of the known names is close enough.
func Suggest(misspelled string, knownNames []string) string {
	return nearest(misspelled, knownNames)
}
