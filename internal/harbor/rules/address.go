package rules

import (
	"net/url"
	"strings"
)

// CanonicalAddress returns a URL with its host in lower case and its path escaped, so that two spellings of one
// address compare as equal. An address that cannot be parsed is returned as it is.
func CanonicalAddress(address string) string {
	parsed, err := url.Parse(address)
	if err != nil {
		return address
	}

	parsed.Host = strings.ToLower(parsed.Host)
	return parsed.String()
}
