package finding

import "strings"

// Shorten cuts a text after at most maxBytes, without splitting a character, and appends the mark if it has cut.
func Shorten(text string, maxBytes int, mark string) string {
	if len(text) <= maxBytes {
		return text
	}
	return strings.ToValidUTF8(text[:maxBytes], "") + mark
}
