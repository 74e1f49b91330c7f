package definition

import (
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

var (
	userInfo = regexp.MustCompile(`//[^/?#\s]*@`)
	urlQuery = regexp.MustCompile(`(://[^?\s]*\?)\S+`)
)

// printable is a value as a message may show it: masked below a sensitive key, and without the user
// part and the query of an address.
func printable(name string, value any) string {
	// The path in the address of a Harbor webhook is often its only credential.
	if strings.HasPrefix(name, "spec.targets[") && strings.HasSuffix(name, ".address") {
		return masked
	}
	if text, ok := value.(string); ok && strings.Contains(text, "//") {
		value = urlQuery.ReplaceAllString(userInfo.ReplaceAllString(text, "//"+masked+"@"), "${1}"+masked)
	}
	return values.Masked(strings.FieldsFunc(name, func(r rune) bool { return r == '.' || r == '[' || r == ']' }), value)
}
