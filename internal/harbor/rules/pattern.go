package rules

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// everything matches every name. The reconciler sends it for an empty pattern.
const everything = "**"

var (
	// regexpWildcard is a word followed by ".*", unlike the globs v1.* and *-rc.*, whose dot is meant.
	regexpWildcard = regexp.MustCompile(`^[A-Za-z_/-]+\.\*$|[-_/]\.\*`)
	// partialDoubleStar is a ** that is not a whole path segment, or opens an alternative: it does not cross a slash.
	partialDoubleStar = regexp.MustCompile(`[^/]\*\*|\*\*[^/,}]`)
	// globStar is a star after a letter, digit or dash, which a regular expression would write as ".*".
	globStar    = regexp.MustCompile(`(^|[^\\])[\w-]\*`)
	separators  = regexp.MustCompile(`\s*[,;|]\s*|\s+`)
	stars       = regexp.MustCompile(`\*+`)
	paddedBrace = regexp.MustCompile(`(\{)\s+|\s+(\})`)
)

// checkPattern reports a pattern that does not match what it appears to.
func checkPattern(field, pattern string, of subject) []finding.Fault {
	if err := globError(pattern, of); err != nil {
		return advise(
			reject(finding.RuleMisread, field, "Harbor misreads the pattern %q: %v", pattern, err),
			"%s",
			correction(pattern, of),
		)
	}
	if found := append(checkBraces(field, pattern), checkSingleStar(field, pattern, of)...); len(found) > 0 {
		return found
	}

	for _, part := range alternatives(pattern) {
		if regexpWildcard.MatchString(part) {
			return advise(warn(finding.RuleMisread, field, "%q is a glob, so its dot matches only a dot", part),
				"for any characters write %q", strings.ReplaceAll(part, ".*", "*"))
		}
	}

	if of != tags && partialDoubleStar.MatchString(pattern) {
		return advise(warn(finding.RuleMisread, field, `in %q, ** does not match a slash`, pattern),
			`for nested repositories make it a whole path segment, as in "team/**" or "**/{api,web}"`)
	}

	return nil
}

// correction suggests the spelling that a wrong pattern most likely stands for, if there is a valid one.
func correction(pattern string, of subject) string {
	fixed := paddedBrace.ReplaceAllString(strings.TrimSpace(pattern), "$1$2")
	if strings.HasPrefix(fixed, "[") && strings.Index(fixed, "]") == len(fixed)-1 && strings.ContainsAny(fixed, ",|*") {
		fixed = strings.Trim(fixed, "[]")
	}
	if strings.ContainsAny(fixed, `\^$()+`) || strings.HasPrefix(fixed, ".") {
		if strings.Contains(fixed, "?") || strings.Contains(fixed, "{") {
			return "" // Quantifiers and variables have no translation.
		}
		wildcard := "*"
		if globStar.MatchString(fixed) {
			wildcard = ".*" // The stars are those of a glob, so a dot before one is meant.
		}
		fixed = strings.NewReplacer(`\.`, ".", ".*", wildcard, ".+", "?*", `\d+`, "[0-9]*", `\d`, "[0-9]", "]+", "]*",
			"[^", "[^", "^", "", "$", "", "(", "{", ")", "}").Replace(fixed)
		if of == tags {
			fixed = stars.ReplaceAllString(fixed, "*")
		}
	}

	fixed = union(separators.ReplaceAllString(strings.ReplaceAll(fixed, "[!", "[^"), ","))
	if of == repositories {
		fixed = strings.ToLower(fixed)
	}

	fixed = strings.TrimPrefix(fixed, "/")
	if strings.HasSuffix(fixed, "/") {
		fixed += everything
	}
	if fixed == "*" {
		fixed = everything
	}
	if fixed == "" || globError(fixed, of) != nil {
		return ""
	}

	return fmt.Sprintf("write %q", fixed)
}
