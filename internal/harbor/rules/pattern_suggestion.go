package rules

import (
	"fmt"
	"regexp"
	"strings"
)

var (
	// paddedBrace matches a brace with white space on its inner side, as in "{ v*, latest }".
	paddedBrace = regexp.MustCompile(`(\{)\s+|\s+(\})`)
	// listSeparator matches the ways in which people separate items, as in "v*|latest" or "v* latest".
	listSeparator = regexp.MustCompile(`\s*[,;|]\s*|\s+`)
	// globStar matches a star after a letter, digit or dash, as in "v*". A regular expression would have "v.*".
	globStar = regexp.MustCompile(`(^|[^\\])[\w-]\*`)
	// repeatedStars matches a run of stars, such as "**".
	repeatedStars = regexp.MustCompile(`\*+`)
)

// suggestPattern returns a remedy with the glob that the author of an invalid pattern most likely meant, such as
// `write "{v*,latest}"` for "v*|latest". It returns "" if it finds no valid glob.
func suggestPattern(pattern string, kind nameKind) string {
	glob := paddedBrace.ReplaceAllString(strings.TrimSpace(pattern), "$1$2")
	if isBracketedList(glob) {
		glob = strings.Trim(glob, "[]")
	}

	isRegexp := strings.ContainsAny(glob, `\^$()+`) || strings.HasPrefix(glob, ".")
	if isRegexp {
		if strings.ContainsAny(glob, "?{") {
			return "" // Quantifiers and variables have no equivalent in a glob.
		}
		glob = translateRegexp(glob, kind)
	}

	glob = normalizeGlob(glob, kind)
	if glob == "" || validateGlob(glob, kind) != nil {
		return ""
	}

	return fmt.Sprintf("write %q", glob)
}

// isBracketedList reports whether a pattern is written like a YAML list, such as "[v*, latest]".
func isBracketedList(pattern string) bool {
	isEnclosed := strings.HasPrefix(pattern, "[") && strings.Index(pattern, "]") == len(pattern)-1
	return isEnclosed && strings.ContainsAny(pattern, ",|*")
}

// translateRegexp approximates a regular expression with glob syntax. For example, `v\d+` becomes "v[0-9]*".
func translateRegexp(expression string, kind nameKind) string {
	// If the stars are already glob stars, as in "v*.*.*$", the dot before a star is a literal dot.
	dotStar := "*"
	if globStar.MatchString(expression) {
		dotStar = ".*"
	}

	glob := strings.NewReplacer(
		`\.`, ".",
		".*", dotStar,
		".+", "?*",
		`\d+`, "[0-9]*",
		`\d`, "[0-9]",
		"]+", "]*",
		"[^", "[^", // Protects a negated class from the removal of "^" below.
		"^", "",
		"$", "",
		"(", "{",
		")", "}",
	).Replace(expression)

	if kind == tagName {
		// Tags have no slashes, so one star matches as much as two.
		return repeatedStars.ReplaceAllString(glob, "*")
	}

	return glob
}

// normalizeGlob corrects negation, separators, case and outer slashes.
// For example, "[!a]*" becomes "[^a]*", and "team/" becomes "team/**".
func normalizeGlob(glob string, kind nameKind) string {
	glob = strings.ReplaceAll(glob, "[!", "[^")
	glob = listSeparator.ReplaceAllString(glob, ",")
	glob = joinPatterns(glob) // Adds the braces that alternatives need.
	if kind == repositoryName {
		glob = strings.ToLower(glob)
	}

	glob = strings.TrimPrefix(glob, "/")
	switch {
	case strings.HasSuffix(glob, "/"):
		return glob + matchAll
	case glob == "*":
		return matchAll
	default:
		return glob
	}
}
