package finding

import (
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Object names a rendered object, and optionally a field of it and the template that rendered it.
type Object struct {
	APIVersion string `json:"apiVersion,omitempty" mask:"-"`
	Kind       string `json:"kind" mask:"-"`
	Namespace  string `json:"namespace,omitempty"`
	Name       string `json:"name"`
	Field      string `json:"field,omitempty"`
	Template   string `json:"template,omitempty" mask:"-"`
}

// Cause is a short phrase that says why something was not checked. Reports count by cause, so it names no resource.
type Cause string

// The causes that several checks share.
const (
	ChartUnavailable Cause = "chart not available"
	PartNotBuilt     Cause = "part of the repository not built"
	TimedOut         Cause = "timed out"
	NotRendered      Cause = "render not completed"
	DependsOnCluster Cause = "render depends on what only the cluster knows"
)

// At returns the finding placed at the value that has the given origin.
func (f Fault) At(origin values.Origin) Fault {
	f.Field = origin.Field
	f.Source = origin.In
	return f
}

// NeedsMoreValues reports whether values that are not known yet could resolve the finding by adding a key.
func (f Fault) NeedsMoreValues() bool { return f.Value == Absent || f.Lacking }

var urlInText = regexp.MustCompile(`\w+:/\S*[^\s:,.)]`)

// WithoutCredentials removes the user information from the URLs in a text, and masks the tokens in
// their paths and queries.
func WithoutCredentials(text string) string {
	if !strings.Contains(text, ":/") {
		return text
	}
	return urlInText.ReplaceAllStringFunc(withoutUsers(text), values.WithoutCertainCredentials)
}

// withoutUsers removes the user information from URLs. A user name alone may be a token.
func withoutUsers(text string) string {
	if !strings.Contains(text, "@") {
		return text
	}
	// A URL that was cleaned like a path has one slash. The first form after it is a password with an unescaped slash, which a port
	// followed by a path is not.
	url := regexp.MustCompile(`(://|(?:https?|ssh|oci):/)(?:[^/\s:@\[]+:\d*[^\d/\s@][^\s@]*/[^\s@]*|[^/\s]+)@`)
	return url.ReplaceAllStringFunc(text, func(found string) string {
		if strings.HasSuffix(found, "/[masked]@") {
			return found
		}
		return url.ReplaceAllString(found, "$1")
	})
}
