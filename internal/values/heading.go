package values

import (
	"bytes"
	"regexp"
)

var helmHeading = regexp.MustCompile(`(?m)^(USER-SUPPLIED|COMPUTED) VALUES:`)

// WithoutHelmHeading turns the heading that "helm get values" prints into a comment, which keeps
// the line numbers. Computed says that the values were printed with --all, and so include the
// chart's defaults.
func WithoutHelmHeading(output []byte) (text []byte, computed bool) {
	return helmHeading.ReplaceAll(output, []byte("#")), bytes.HasPrefix(helmHeading.Find(output), []byte("COMPUTED"))
}
