package values

import (
	"slices"
	"strings"
)

// MayBeEqual reports whether two texts may be the same once their placeholders are replaced.
// For example, "${STAGE}-cache" may be "prod-cache", but neither "data" nor "cache".
// A placeholder has the same content in both texts, so "${APP}" is never "${APP}-data".
func MayBeEqual(a, b string) bool {
	if slices.Equal(wholePlaceholder.FindAllString(a, -1), wholePlaceholder.FindAllString(b, -1)) {
		return a == b
	}

	restOfA, restOfB := trimCommonEnds(splitSymbols(a), splitSymbols(b))
	partsOfA := wholePlaceholder.Split(restOfA, -1)
	partsOfB := wholePlaceholder.Split(restOfB, -1)

	switch {
	case len(partsOfA) == 1:
		return mayBecome(partsOfB, restOfA)
	case len(partsOfB) == 1:
		return mayBecome(partsOfA, restOfB)
	default:
		// The texts now differ at both ends, so each end needs a placeholder.
		mayStartAlike := partsOfA[0] == "" || partsOfB[0] == ""
		mayEndAlike := partsOfA[len(partsOfA)-1] == "" || partsOfB[len(partsOfB)-1] == ""
		return mayStartAlike && mayEndAlike
	}
}

// splitSymbols splits a text into its placeholders and its other characters.
func splitSymbols(text string) []string {
	symbols := make([]string, 0, len(text))
	start := 0
	for _, match := range wholePlaceholder.FindAllStringIndex(text, -1) {
		symbols = append(symbols, strings.Split(text[start:match[0]], "")...)
		symbols = append(symbols, text[match[0]:match[1]])
		start = match[1]
	}

	return append(symbols, strings.Split(text[start:], "")...)
}

// trimCommonEnds joins two lists of symbols, without those that both start or end with.
func trimCommonEnds(a, b []string) (restOfA, restOfB string) {
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}

	return strings.Join(a, ""), strings.Join(b, "")
}

// mayBecome reports whether a plain text has, in their order, the parts between the placeholders of another text.
// The texts have no common ends, so the first and the last part must be empty.
func mayBecome(parts []string, plain string) bool {
	for _, part := range parts {
		_, rest, found := strings.Cut(plain, part)
		if !found {
			return false
		}
		plain = rest
	}

	return parts[0] == "" && parts[len(parts)-1] == ""
}
