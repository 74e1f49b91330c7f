package values

import (
	"regexp"
	"strings"
)

var (
	// addressParts has the user of an address, and everything after its host.
	addressParts = regexp.MustCompile(`(?s)^(?:\w+://)?(?:([^/?#]*)@)?[^/?#]*[/?#]?(.*)$`)
	// longSegment is a part of a path or a query that is long enough for a token.
	longSegment = regexp.MustCompile(`[\w.~+%-]{12,}`)
)

// inWebhookAddress returns all of an address but its scheme and host, since services put their
// token into the path. Only the segments that look like a token are also masked in other places:
// "api/v1/events" may be the path of an Ingress too.
func inWebhookAddress(text string) []span {
	var out []span
	match := addressParts.FindStringSubmatchIndex(text)
	for group := 2; group < len(match); group += 2 {
		start := match[group]
		end := match[group+1]
		if start == end {
			continue
		}
		out = append(out, span{start: start, end: end, evidence: certain})
		for _, segment := range longSegment.FindAllString(text[start:end], -1) {
			if looksRandom(segment) ||
				(strings.ContainsAny(segment, "0123456789") && !hyphenatedWords.MatchString(segment)) {
				out = append(out, span{start: start, end: end, secret: segment, evidence: certain})
			}
		}
	}

	return out
}
