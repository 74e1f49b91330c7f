package definition

import (
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

var (
	// urlUserInfo matches "//user:password@" in "https://user:password@example.com".
	urlUserInfo = regexp.MustCompile(`//[^/?#\s]*@`)
	// urlQuery matches a URL with a query, and captures "://example.com?" in "https://example.com?token=abc".
	urlQuery = regexp.MustCompile(`(://[^?\s]*\?)\S+`)
)

// printable formats the value of a field for a message, without revealing credentials. It masks the whole value if
// the field's path has a sensitive key, and otherwise the user information and the query of a URL.
func printable(fieldPath string, value any) string {
	// The URL path of a Harbor webhook is often its only credential, so the whole address is masked.
	isWebhookAddress := strings.HasPrefix(fieldPath, "spec.targets[") && strings.HasSuffix(fieldPath, ".address")
	if isWebhookAddress {
		return masked
	}

	if text, ok := value.(string); ok && strings.Contains(text, "//") {
		value = maskURLCredentials(text)
	}

	keys := strings.FieldsFunc(fieldPath, isPathSeparator)
	return values.Masked(keys, value)
}

func maskURLCredentials(text string) string {
	text = urlUserInfo.ReplaceAllString(text, "//"+masked+"@")
	return urlQuery.ReplaceAllString(text, "${1}"+masked)
}

func isPathSeparator(r rune) bool {
	return r == '.' || r == '[' || r == ']'
}
