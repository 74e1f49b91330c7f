package finding

import (
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// The parts of a pattern that matches a URL up to the "@" after its user information.
const (
	// schemeEnd also matches "https:/", which is left when a URL was cleaned like a file path.
	schemeEnd = `://|(?:https?|ssh|oci):/`
	// userInfoWithSlash matches a password with an unescaped slash, as in https://ci:p/w@host.
	// It does not match a port followed by a path, as in oci://host:5000/a@sha256:1.
	userInfoWithSlash = `[^/\s:@\[]+:\d*[^\d/\s@][^\s@]*/[^\s@]*`
	// plainUserInfo matches the "ci:pw" of https://ci:pw@host.
	plainUserInfo = `[^/\s]+`
)

var (
	// urlUserInfo captures the end of the scheme, which is the only part of the match to keep.
	urlUserInfo = regexp.MustCompile(`(` + schemeEnd + `)(?:` + userInfoWithSlash + `|` + plainUserInfo + `)@`)
	// urlInText matches a URL in a sentence, without the punctuation that follows it.
	urlInText = regexp.MustCompile(`\w+:/\S*[^\s:,.)]`)
)

// WithoutCredentials makes the URLs in a message safe to print. It removes their user information, so that
// https://ci:pw@host/a becomes https://host/a, and masks the tokens in their paths and queries.
func WithoutCredentials(text string) string {
	if !strings.Contains(text, ":/") {
		return text
	}
	return urlInText.ReplaceAllStringFunc(removeUserInfo(text), values.WithoutCertainCredentials)
}

// removeUserInfo removes the user name as well as the password, because a user name alone may be a token.
func removeUserInfo(text string) string {
	if !strings.Contains(text, "@") {
		return text
	}

	return urlUserInfo.ReplaceAllStringFunc(text, func(match string) string {
		alreadyMasked := strings.HasSuffix(match, "/[masked]@")
		if alreadyMasked {
			return match
		}
		return urlUserInfo.ReplaceAllString(match, "$1")
	})
}
