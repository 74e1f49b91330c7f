package values

import (
	"bytes"
	"regexp"
)

// helmHeading matches the heading that "helm get values" prints, such as "USER-SUPPLIED VALUES:".
var helmHeading = regexp.MustCompile(`(?m)^(USER-SUPPLIED|COMPUTED) VALUES:`)

// WithoutHelmHeading makes the output of "helm get values" usable as a values file. It replaces the heading with
// an empty comment, which keeps the line numbers.
//
// includesDefaults reports whether the values were printed with --all, and so contain the chart's defaults.
func WithoutHelmHeading(output []byte) (text []byte, includesDefaults bool) {
	heading := helmHeading.Find(output)
	includesDefaults = bytes.HasPrefix(heading, []byte("COMPUTED"))

	return helmHeading.ReplaceAll(output, []byte("#")), includesDefaults
}
