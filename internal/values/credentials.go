package values

import (
	"maps"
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
		regexp.MustCompile(`(?i)(?:` + name + `|\bsecret)(?: += *| *= +)([^\s"'\\$<{\[=` + "`" + `][^\s"'\\;]*)`),
		regexp.MustCompile(`(?i)(?:--[\w-]*(?:password|passwd|passphrase|token|api-key)|\brequirepass|\bmasterauth) +["']?([^\s"'\\$<{\[-][^\s"'\\]*)`),
		regexp.MustCompile(`(?s)(-----BEGIN [A-Z ]*PRIVATE KEY.*?(?:-----END [A-Z ]*-----|$))`),
		regexp.MustCompile(`\b[Bb]earer +(` + token + `{16,}|` + token + `*[\d_-]` + token + `*)`),
		regexp.MustCompile(`(?:^|["'])(?:Bearer|Basic) +(` + token + `{6,})(?:$|["'\\])`),
	}
})

// mayHoldCredential is a cheap test that most strings fail.
func mayHoldCredential(text string) bool {
	return strings.ContainsAny(text, "=@") || slices.ContainsFunc([]string{": ", `":`, "earer ", "Basic ", "--", "requirepass ", "masterauth "}, func(sign string) bool {
		return strings.Contains(text, sign)
	})
}

// inlineCredentials returns the start and end of each credential in a string, ordered by start.
func inlineCredentials(text string) [][2]int {
	if !mayHoldCredential(text) {
		return nil
	}
	return spansOf(text, credentialPatterns())
}

func spansOf(text string, patterns []*regexp.Regexp) [][2]int {
	var spans [][2]int
	for _, pattern := range patterns {
		for _, match := range pattern.FindAllStringSubmatchIndex(text, -1) {
			spans = append(spans, [2]int{match[2], match[3]})
		}
	}
	slices.SortFunc(spans, func(a, b [2]int) int { return a[0] - b[0] })
	return spans
}

// WithoutCredentials masks what is a credential by its form, whatever key it came from: the password of a URL or connection string,
// password=… and its relatives, and the token of an Authorization header.
func WithoutCredentials(text string) string { return maskSpans(text, inlineCredentials(text)) }

// MaskSettings is WithoutCredentials for a value, which unlike a message may be a configuration file: it also masks the rest of
// each line that sets something named like a credential.
func MaskSettings(text string) string {
	if !mayHoldCredential(text) && !strings.Contains(text, ":") {
		return text
	}
	return maskSpans(text, spansOf(text, slices.Concat(credentialPatterns(), settingPatterns())))
}

// credentialWord matches the end of a name whose value is a secret. Names of references, such as secretName, end otherwise.
const credentialWord = `(?:password|passwd|passphrase|pwd|[-_.]pass|token|secret|credentials?|authorization|dsn|` +
	`(?:api|access|account|secret|private|license|encryption|signing|master|auth|app|ssh|deploy|tls|client|shared|admin|gpg)[-_.]?key(?:[-_]?base)?|_key)`

var credentialName = regexp.MustCompile(`(?i)` + credentialWord + `$`)

//nolint:gochecknoglobals // constant, and too slow to compile for every string
var settingPatterns = sync.OnceValue(func() []*regexp.Regexp {
	return []*regexp.Regexp{
		regexp.MustCompile(`(?i)(?:` + credentialWord + `["'\]]*[ \t]*(?:=>?|:[ \t"'])[ \t]*|(?:--[\w-]*` + credentialWord + `|bearer) +)(\S.*)`),
		regexp.MustCompile(`(?i)` + credentialWord + `["']?\s*\n\s*value: *(\S.*)`),
		regexp.MustCompile(`://[^/\s:@]*:([^\s/]+)@`),
	}
})

// NamesCredential reports whether a key, variable or flag is named like one whose value is a secret.
func NamesCredential(name string) bool {
	lower := strings.ToLower(name)
	return !strings.HasPrefix(lower, "existing") && !strings.HasSuffix(lower, "pullsecret") && credentialName.MatchString(name)
}

// FollowsCredentialFlag reports whether an item of a list of arguments is the value of a flag such as --db-password.
func FollowsCredentialFlag(arguments []any, i int) bool {
	if i == 0 {
		return false
	}
	flag, _ := arguments[i-1].(string)
	return strings.HasPrefix(flag, "-") && !strings.Contains(flag, "=") && (NamesCredential(flag) || flag == "--requirepass")
}

func maskSpans(text string, spans [][2]int) string {
	var out strings.Builder
	done := 0
	for _, span := range spans {
		if span[0] >= done {
			out.WriteString(text[done:span[0]] + maskText)
		}
		done = max(done, span[1])
	}
	return out.String() + text[done:]
}

// CredentialsIn returns what is a credential by its form in the strings and argument lists of a value.
func CredentialsIn(value any) []any {
	switch v := value.(type) {
	case map[string]any:
		return CredentialsIn(slices.Collect(maps.Values(v)))
	case []any:
		var out []any
		for i, item := range v {
			if FollowsCredentialFlag(v, i) {
				out = append(out, item)
			}
			out = append(out, CredentialsIn(item)...)
		}
		return out
	}
	return credentialsInString(value)
}

func credentialsInString(value any) []any {
	text, _ := value.(string)
	var out []any
	for _, span := range inlineCredentials(text) {
		// A password that is also the scheme, user or host would blank that word everywhere.
		if secret := text[span[0]:span[1]]; !strings.Contains(text[max(0, span[0]-maxPrinted):span[0]], secret) {
			out = append(out, secret)
		}
	}
	return out
}
