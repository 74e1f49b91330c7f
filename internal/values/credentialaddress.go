package values

import "regexp"

var (
	// addressParts captures the user information of a URL, and everything after its host. The scheme is optional.
	addressParts = regexp.MustCompile(`(?s)^(?:\w+://)?(?:([^/?#]*)@)?[^/?#]*[/?#]?(.*)$`)
	// longSegment matches a part of a path or a query that is long enough to be a token.
	longSegment = regexp.MustCompile(`[\w.~+%-]{12,}`)
)

// findInWebhookAddress returns the parts of a webhook URL that must be masked. Services put their token into the
// path, as in https://chat.example.com/hooks/TOKEN, so only the scheme and the host stay visible.
func findInWebhookAddress(address string) []span {
	// The pattern matches every string.
	match := addressParts.FindStringSubmatchIndex(address)
	userStart, userEnd := match[2], match[3]
	pathStart, pathEnd := match[4], match[5]

	spans := appendAddressPart(nil, address, userStart, userEnd)
	return appendAddressPart(spans, address, pathStart, pathEnd)
}

// appendAddressPart appends the spans that mask address[start:end], unless that part is missing or empty.
func appendAddressPart(spans []span, address string, start, end int) []span {
	if start == end {
		return spans
	}
	spans = append(spans, span{start: start, end: end, evidence: certain})

	// The secret of a span is masked in other objects too. Only tokens qualify for that, because a path such as
	// "api/v1/events" may also be the path of an Ingress.
	for _, segment := range longSegment.FindAllString(address[start:end], -1) {
		if looksLikeToken(segment) {
			spans = append(spans, span{start: start, end: end, secret: segment, evidence: certain})
		}
	}
	return spans
}

// looksLikeToken reports whether a URL segment is random, or has digits without being an ordinary name.
func looksLikeToken(segment string) bool {
	if looksRandom(segment) {
		return true
	}
	return hasDigit(segment) && !hyphenatedWords.MatchString(segment)
}
