package values

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// minNameLength is the length of the shortest name whose assignments are searched for, such as "pwd".
const minNameLength = 3

// span is the position of a credential inside a text.
type span struct {
	// start and end are the byte offsets of the part to mask.
	start, end int
	// secret is the credential without the quotes, escapes and indentation that it has in the text.
	secret string
	// evidence says how likely the part is to be a credential.
	evidence evidence
}

// findInText returns the credentials inside the string at this place, such as a script, a URL or a configuration
// file. A string that is YAML or JSON is searched both by its structure and as plain text.
func (p place) findInText(text string) []span {
	if len(text) < minSecret || p.inSchema {
		return nil
	}

	spans, isYAML := p.findInDocument(text)
	if p.inWebhookPolicy && p.key == "address" {
		spans = append(spans, findInWebhookAddress(text)...)
	}
	if p.holdsHost() {
		spans = append(spans, p.findInHost(text)...)
	}

	spans = appendKnownFormats(spans, text)
	return appendAssignedValues(spans, text, isYAML)
}

// findInPlainText returns the credentials in a text that is not parsed, such as an error message.
func findInPlainText(text string) []span {
	const isYAML = false

	spans := appendKnownFormats(nil, text)
	return appendAssignedValues(spans, text, isYAML)
}

// appendKnownFormats appends the credentials that match one of the credentialFormats.
func appendKnownFormats(spans []span, text string) []span {
	for _, format := range credentialFormats() {
		if strings.Contains(text, format.marker) {
			spans = appendMatches(spans, text, format.pattern)
		}
	}
	return spans
}

// appendAssignedValues appends the values that are assigned to the name of a credential, as in "password=pw".
// If isYAML is set, it skips the entries that the YAML parser has already seen.
func appendAssignedValues(spans []span, text string, isYAML bool) []span {
	hasSeparator := strings.ContainsAny(text, "=:> ")
	if !hasSeparator || !mentionsCredential(text) {
		return spans
	}

	for start, end := range runs(text, minNameLength, isNameByte) {
		if !mentionsCredential(text[start:end]) {
			continue
		}

		candidate, ok := parseAssignment(text, start, end)
		if !ok || (isYAML && candidate.isYAMLEntry()) {
			continue
		}
		if value := candidate.valueSpan(); value.evidence != harmless {
			spans = append(spans, value)
		}
	}

	return spans
}

// appendMatches appends the first capture group of every match as a certain credential.
func appendMatches(spans []span, text string, pattern *regexp.Regexp) []span {
	for _, match := range pattern.FindAllStringSubmatchIndex(text, -1) {
		start, end := match[2], match[3]
		spans = append(spans, span{start: start, end: end, secret: text[start:end], evidence: certain})
	}
	return spans
}

// isNameByte reports whether c is an ASCII letter, a digit, "-", "_" or ".".
func isNameByte(c byte) bool {
	if c == '+' || c == '/' {
		return false
	}
	return c == '.' || isBase64(c)
}

// maskSpans replaces each span of a text with Mask. Spans that touch or overlap become one mask.
// It sorts the spans in place.
func maskSpans(text string, spans []span) string {
	if len(spans) == 0 {
		return text
	}
	slices.SortFunc(spans, func(a, b span) int { return a.start - b.start })

	var masked strings.Builder
	maskedUntil := 0
	for i, s := range spans {
		if i == 0 || s.start > maskedUntil {
			masked.WriteString(text[maskedUntil:s.start] + Mask)
		}
		maskedUntil = max(maskedUntil, s.end)
	}
	return masked.String() + text[maskedUntil:]
}

// credentialFormat recognizes a credential by its syntax, whatever key it is stored under.
type credentialFormat struct {
	// marker is a substring that a text must contain before the slower pattern is tried.
	marker string
	// pattern captures the secret part in its only group.
	pattern *regexp.Regexp
}

func newFormat(marker, pattern string) credentialFormat {
	return credentialFormat{marker: marker, pattern: regexp.MustCompile(pattern)}
}

// credentialFormats returns the known formats. In the examples, SECRET is the part that is masked.
// Many patterns skip a password that starts with $, <, { or [, because charts print such placeholders in advice.
//
//nolint:gochecknoglobals // constant, and too slow to compile for every string
var credentialFormats = sync.OnceValue(func() []credentialFormat {
	// token matches one character of a token.
	const token = `[\w.~+/=-]`

	return []credentialFormat{
		// postgres://u:SECRET@db:5432/x
		newFormat("@", `://[^\s:/@"']*:([^\s/"$<{\[][^\s/"]*|(?:[^\s/"$<{\[\d]|\d+[A-Za-z])[^\s"@]*)@`),
		// https://SECRET@git.example.com
		newFormat("@", `https?://([\w-]{16,})@`),
		// root:SECRET@tcp(db:3306)/x
		newFormat("@", `\w:([^\s"$<{\[/][^\s"]*)@(?:tcp|unix)\(`),
		// A private key in PEM format, even if its end is cut off.
		newFormat("PRIVATE KEY", `(?s)(-----BEGIN [A-Z ]*PRIVATE KEY.*?(?:-----END [A-Z ]*-----|$))`),
		// "got Bearer SECRET here", but not "a Bearer token is required".
		newFormat("earer ", `\b[Bb]earer +(`+token+`{16,}|`+token+`*[\d_-]`+token+`*)`),
		// A whole header value, such as "Bearer SECRET" or "Basic SECRET".
		newFormat("Bearer ", `(?:^|["'])Bearer +(`+token+`{6,})(?:$|["'\\])`),
		newFormat("Basic ", `(?:^|["'])Basic +(`+token+`{6,})(?:$|["'\\])`),
		// Authorization: Basic SECRET
		newFormat("uthorization", `(?i)authorization\\?["']?[:=] *\\?["']?(?:bearer|basic|token) +(`+token+`+)`),
		// curl -s -u me:SECRET
		newFormat("curl ", `curl .*(?:-u|--user) +["']?[^\s:]+:([^\s"'$][^\s"']*)`),
		// mysql -uroot -pSECRET
		newFormat("mysql", `\bmysql\w* (?:[^\n;|&]*? )?-p([^\s"'$;-][^\s"';]{3,})`),
		// sshpass -p SECRET
		newFormat("sshpass ", `sshpass +-p *["']?([^\s"'$][^\s"']*)`),
		// redis-cli -h a -a SECRET
		newFormat("redis-cli ", `redis-cli (?:[^\n;|&]* )?-a +["']?([^\s"'$\\{][^\s"']*)`),
		// A .netrc file: machine a login b password SECRET
		newFormat("machine ", `machine \S+\s+login \S+\s+password ([^\s$]\S*)`),
		// HAProxy: "stats auth me:SECRET" and "user a insecure-password SECRET".
		newFormat("stats auth ", `stats auth [^\s:]+:([^\s"'${]\S*)`),
		newFormat("insecure-password ", `insecure-password ([^\s"'${]\S*)`),
		// LDAP: bindpw SECRET
		newFormat("bindpw ", `(?m)^\s*bindpw +([^\s"'${=]\S*)`),
		// jdbc:oracle:thin:me/SECRET@db
		newFormat("jdbc:oracle", `jdbc:oracle:\w+:\w+/([^\s@$][^\s@]*)@`),
		// https://api.telegram.org/botSECRET/send
		newFormat("telegram", `api\.telegram\.org/bot(\d+:[\w-]{16,})`),
		// A Stripe key: sk_live_...
		newFormat("k_live_", `\b([sr]k_live_\w{16,})`),
		// SQL: IDENTIFIED BY 'SECRET'
		newFormat("IDENTIFIED ", `IDENTIFIED (?:WITH \w+ )?BY '([^'$]+)'`),
		// A chat webhook: https://hooks.slack.com/services/SECRET
		newFormat(
			"hook",
			`https://(?:hooks\.slack\.com/\w+|[\w.]+/api/webhooks?|[\w.]*webhook\.office\.com)/([\w@/-]{16,})`,
		),
		// A password hash: $apr1$abcdefgh$ijklmnopqrstuv
		newFormat("$", `(\$(?:2[abxy]|apr1|argon2id?|6|pbkdf2[\w-]*)\$[\w./$=,+-]{16,})`),
		// An age private key.
		newFormat("AGE-SECRET", `(AGE-SECRET-KEY-\w+)`),
		// A JSON Web Token.
		newFormat("eyJ", `\b(eyJ[\w-]{8,}\.eyJ[\w-]{8,}\.[\w-]+)`),
		// GitHub tokens: ghp_... and github_pat_...
		newFormat("gh", `\b(gh[opsur]_\w{30,})`),
		newFormat("github_pat_", `(github_pat_\w{20,})`),
		// A GitLab token: glpat-...
		newFormat("t-", `\b(gl(?:pa|r|d|pt)t-[\w.-]{16,})`),
		// A Slack token: xoxb-...
		newFormat("xox", `\b(xox[abprs]-[\w-]{16,})`),
	}
})
