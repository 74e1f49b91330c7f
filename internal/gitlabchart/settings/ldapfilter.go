package settings

import (
	"regexp"
	"strings"
)

// maxFilterLength is the length of the longest LDAP filter that is parsed. A longer one is assumed to be valid.
const maxFilterLength = 16 << 10

// comparisonPrefix matches a comparison such as "objectClass=person", and captures the value. The value may contain
// anything but parentheses, because releases of net-ldap differ in the characters that they allow.
//
// Every part is optional, so the pattern always matches. Like net-ldap, it also consumes an incomplete comparison.
var comparisonPrefix = regexp.MustCompile(`^\s*(?:[-\w:.]*\w\s*(?:(?:<=|>=|!=|:=|=)([^()]+)?)?)?`)

// isLDAPFilter reports whether net-ldap, the Ruby library that GitLab uses, may accept a search filter.
// For example, it accepts "(&(a=b)(c=d))", but neither "(&(a=b)(c=d)" nor "admins".
//
// Go's LDAP libraries would refuse filters that work, because net-ldap is more lenient than RFC 4515: it skips white
// space, needs no outer parentheses, and ignores any text after the filter.
func isLDAPFilter(filter string) bool {
	if len(filter) > maxFilterLength {
		return true
	}

	parser := filterParser{rest: filter}
	return parser.parseComparison() || parser.parseGroup()
}

// filterParser is a recursive descent parser without backtracking for this grammar:
//
//	filter = comparison | group
//	group  = "(" ( "&" group+ | "|" group+ | "!" group | comparison ) ")"
type filterParser struct {
	// rest is the input that has not been consumed yet.
	rest string
}

// parseGroup consumes a filter in parentheses, and reports whether it is valid.
func (p *filterParser) parseGroup() bool {
	if !p.consume("(") {
		return false
	}

	hasOperand := false
	switch {
	case p.consume("&"), p.consume("|"):
		for p.parseGroup() {
			hasOperand = true
		}
	case p.consume("!"):
		hasOperand = p.parseGroup()
	default:
		hasOperand = p.parseComparison()
	}

	return hasOperand && p.consume(")")
}

// parseComparison consumes as much of a comparison as there is, and reports whether it is complete.
func (p *filterParser) parseComparison() bool {
	match := comparisonPrefix.FindStringSubmatch(p.rest)
	consumed, value := match[0], match[1]

	p.rest = p.rest[len(consumed):]
	return value != ""
}

// consume skips white space and the token. If the token does not come next, it consumes nothing and returns false.
func (p *filterParser) consume(token string) bool {
	rest, found := strings.CutPrefix(strings.TrimSpace(p.rest), token)
	if found {
		p.rest = rest
	}
	return found
}
