package rules

import (
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// matchAll is the glob pattern that matches every name. The reconciler sends it in place of an empty pattern.
const matchAll = "**"

// These expressions find valid globs that were probably written for a shell or as a regular expression.
var (
	// repeatCount matches a quantifier, as in [0-9a-f]{40} or sha-?{7,}.
	repeatCount = regexp.MustCompile(`[\]?]\{\d+,?\}`)
	// repeatRange matches a quantifier with two bounds, as in v[0-9]{1,3}.
	repeatRange = regexp.MustCompile(`[\]?]\{\d+,\d+\}`)
	// shellRange matches a shell's sequence expression, such as {1..9} or {a..f}.
	shellRange = regexp.MustCompile(`\{(\d+\.\.\d+|[a-zA-Z]\.\.[a-zA-Z])(\.\.\d+)?\}`)
	// optionalSuffix matches a star and an empty alternative at the end of a path segment, as in v*{,-alpine}.
	optionalSuffix = regexp.MustCompile(`\*(\{(,[^{}]*|[^{}]*,|[^{}]*,,[^{}]*)\})+($|[,}/])`)
	// regexpWildcard matches release-.*, but not v1.* or *-rc.*, where the literal dot is intended.
	regexpWildcard = regexp.MustCompile(`^[A-Za-z_/-]+\.\*$|[-_/]\.\*`)
	// partialDoubleStar matches a ** that cannot cross a slash, because it is only part of a path segment, as in
	// team**, or opens an alternative, as in {**/api,b}.
	partialDoubleStar = regexp.MustCompile(`[^/]\*\*|\*\*[^/,}]`)
)

// checkPattern reports a tag or repository pattern that does not match the names that it appears to match.
// Harbor stores such a pattern without complaint, and a retention rule then fails to retain those artifacts.
func checkPattern(field, pattern string, kind nameKind) []finding.Fault {
	if err := validateGlob(pattern, kind); err != nil {
		rejection := reject(finding.RuleMisread, field, "Harbor misreads the pattern %q: %v", pattern, err)
		return withRemedy(rejection, "%s", suggestPattern(pattern, kind))
	}

	findings := checkBraces(field, pattern)
	findings = append(findings, checkSingleStar(field, pattern, kind)...)
	if len(findings) > 0 {
		return findings
	}

	for _, alternative := range splitAlternatives(pattern) {
		if regexpWildcard.MatchString(alternative) {
			warning := warn(finding.RuleMisread, field, "%q is a glob, so its dot matches only a dot", alternative)
			return withRemedy(warning, "for any characters write %q", strings.ReplaceAll(alternative, ".*", "*"))
		}
	}

	if kind != tagName && partialDoubleStar.MatchString(pattern) {
		warning := warn(finding.RuleMisread, field, `in %q, ** does not match a slash`, pattern)
		return withRemedy(warning,
			`for nested repositories make it a whole path segment, as in "team/**" or "**/{api,web}"`)
	}

	return nil
}

// checkBraces reports braces that Harbor reads differently from a shell or a regular expression.
func checkBraces(field, pattern string) []finding.Fault {
	const (
		repeatFormat = `in %q, braces are alternatives, not a repeat count`
		repeatRemedy = `repeat the character class, or follow it with "*"`
	)

	switch {
	case repeatCount.MatchString(pattern):
		rejection := reject(finding.RuleMisread, field, repeatFormat, pattern)
		return withRemedy(rejection, repeatRemedy)
	case repeatRange.MatchString(pattern):
		// {1,3} may really mean "1 or 3", so this is only a warning.
		warning := warn(finding.RuleMisread, field, repeatFormat, pattern)
		return withRemedy(warning, repeatRemedy)
	case shellRange.MatchString(pattern):
		rejection := reject(finding.RuleMisread, field,
			"in %q, Harbor matches %s literally", pattern, shellRange.FindString(pattern))
		return withRemedy(rejection, `write a character class such as "[1-9]", or list the alternatives`)
	case optionalSuffix.MatchString(pattern):
		rejection := reject(finding.RuleMisread, field,
			"in %q, Harbor never matches an empty alternative after a star", pattern)
		return withRemedy(rejection, `write each alternative in full, as in "{v*,v*-alpine}"`)
	}

	return nil
}

// checkSingleStar warns about a "*" that seems meant to match all repositories, but misses the nested ones.
func checkSingleStar(field, pattern string, kind nameKind) []finding.Fault {
	if kind == tagName || strings.Contains(pattern, "/") {
		return nil
	}
	if !slices.Contains(splitAlternatives(pattern), "*") {
		return nil
	}

	warning := warn(finding.RuleMisread, field, `"*" does not match a repository with a slash, such as team/web`)
	return withRemedy(warning, `for all repositories write %q`, matchAll)
}
