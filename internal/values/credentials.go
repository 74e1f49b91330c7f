package values

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// credentialPatterns match credentials inside a longer string. The one group of each is the secret part. A value that starts with
// $, <, { or [ is a placeholder, as in the advice that charts print.
//
//nolint:gochecknoglobals // constant, and too slow to compile for every string
var credentialPatterns = sync.OnceValue(func() []*regexp.Regexp {
	const name = `(?:password|passwd|passphrase|pwd|[_-]pass|token|[a-z_-]secret|(?:api|access|account|secret|private)[_-]?key|signature|[?&;](?:sig|key|secret|pass))`
	const token = `[\w.~+/=-]`
	return []*regexp.Regexp{
		regexp.MustCompile(`://[^\s:/@"']*:([^\s/"$<{\[][^\s/"]*|[^\s/"$<{\[\d][^\s"@]*)@`),
		regexp.MustCompile(`https?://([\w-]{16,})@`),
		regexp.MustCompile(`\w:([^\s"$<{\[/][^\s"]*)@(?:tcp|unix)\(`),
		regexp.MustCompile(`(?i)` + name + `=([^\s"'\\&;$<{\[=` + "`" + `][^\s"'\\&;]*)`),
		regexp.MustCompile(`(?i)` + name + `(?: ?= ?|\\?": ?)\\?["']([^"'\\$<{\[\n][^"'\\\n]*)`),
		regexp.MustCompile(`(?i)(?:authorization\\?["']?[:=] *\\?["']?(?:bearer|basic|token)|(?:private-token|x-api-key|x-auth-token):) +(` + token + `+)`),
		// YAML in a string, as charts take extra containers and configuration files. A value with spaces is more likely a sentence.
		regexp.MustCompile(`(?i)name: *["']?\w*` + name + `["']?(?:,|\s*\n)\s*value: *["']?([^\s"'$<{\[|>][^\n"'}]*)`),
		regexp.MustCompile(`(?im)^[ -]*\w*(?:password|passphrase|token|client_?secret|api_?key|secret_access_key): +["']?([^\s"'$<{\[|>*&#][^\s"']{5,})["']?\r?$`),
		regexp.MustCompile(`\b[Bb]earer +(` + token + `{16,}|` + token + `*[\d_-]` + token + `*)`),
		regexp.MustCompile(`(?:^|["'])(?:Bearer|Basic) +(` + token + `{6,})(?:$|["'\\])`),
	}
})

// mayHoldCredential is a cheap test that most strings fail.
func mayHoldCredential(text string) bool {
	return strings.ContainsAny(text, "=@") || slices.ContainsFunc([]string{": ", `":`, "earer ", "Basic "}, func(sign string) bool {
		return strings.Contains(text, sign)
	})
}

// inlineCredentials returns the start and end of each credential in a string, ordered by start.
func inlineCredentials(text string) [][2]int {
	if !mayHoldCredential(text) {
		return nil
	}
	var spans [][2]int
	for _, pattern := range credentialPatterns() {
		for _, match := range pattern.FindAllStringSubmatchIndex(text, -1) {
			spans = append(spans, [2]int{match[2], match[3]})
		}
	}
	slices.SortFunc(spans, func(a, b [2]int) int { return a[0] - b[0] })
	return spans
}

// WithoutCredentials masks what is a credential by its form, whatever key it came from: the password of a URL or connection string,
// password=… and its relatives, and the token of an Authorization header.
func WithoutCredentials(text string) string {
	var out strings.Builder
	done := 0
	for _, span := range inlineCredentials(text) {
		if span[0] >= done {
			out.WriteString(text[done:span[0]] + maskText)
		}
		done = max(done, span[1])
	}
	return out.String() + text[done:]
}
