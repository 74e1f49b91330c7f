package rules

import (
	"net/url"
	"strings"
)

// CanonicalAddress returns a URL with its host in lower case, its path escaped and no lone slash, so that two spellings
// of one address compare as equal. An address that cannot be parsed is returned as it is.
func CanonicalAddress(address string) string {
	parsed, err := url.Parse(address)
	if err != nil {
		return address
	}

	parsed.Host = strings.ToLower(parsed.Host)
	if parsed.Path == "/" {
		parsed.Path = "" // A client sends the same request for both.
	}
	return parsed.String()
}
