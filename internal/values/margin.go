package values

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// This file adds a safety margin to the masking in messages of the operator and the webhook. Their readers may
// not be allowed to see the chart values, and no rendered objects are available to tell a name from a credential.
// So these messages also hide any value that is merely near a sensitive word such as "password" or "key".

// Concealed returns a copy of the value at a path that is safe to show to any reader. Besides the credentials, it
// masks all strings and numbers below a key that contains a sensitive word.
func Concealed(path Path, value any) any {
	isSensitive := slices.ContainsFunc(path, isSensitiveKey)
	masked := mapScalars(value, isSensitive, concealScalar)
	return Redactor{}.Value(nil, path, masked)
}

// WithoutCredentials masks everything in a message that has the format of a credential: the password in a URL or
// connection string, assignments such as password=x, and the token of an Authorization header.
func WithoutCredentials(text string) string {
	return maskSpans(text, findInMessage(text))
}

// WithoutCertainCredentials is like WithoutCredentials, but masks only the parts that are certainly credentials.
func WithoutCertainCredentials(text string) string {
	return maskSpans(text, keepCertain(findInPlainText(text)))
}

func concealScalar(scalar any, isSensitive bool) any {
	if isSensitive && scalar != "" {
		return Mask
	}

	text, isText := scalar.(string)
	if !isText {
		return normal(scalar)
	}

	spans := keepCertain(place{}.findInText(text))
	spans = appendMarginMatches(spans, text, valuePatterns)
	return maskSpans(text, spans)
}

func findInMessage(text string) []span {
	spans := keepCertain(findInPlainText(text))
	return appendMarginMatches(spans, text, messagePatterns)
}

func keepCertain(spans []span) []span {
	return slices.DeleteFunc(spans, func(s span) bool { return s.evidence < certain })
}

// mapScalars returns a copy of a value in which each string and number has gone through replace.
// isSensitive means that the value is below a sensitive key, or belongs to a sensitive variable or flag.
func mapScalars(value any, isSensitive bool, replace func(scalar any, isSensitive bool) any) any {
	switch v := value.(type) {
	case map[string]any:
		copied := make(map[string]any, len(v))
		for key, entry := range v {
			copied[key] = mapScalars(entry, isSensitive || isSensitiveEntry(v, key), replace)
		}
		return copied
	case []any:
		copied := make([]any, len(v))
		for i, item := range v {
			followsSensitiveFlag := i > 0 && isSensitiveFlag(textOf(v[i-1]))
			copied[i] = mapScalars(item, isSensitive || followsSensitiveFlag, replace)
		}
		return copied
	case nil, bool:
		return v
	}

	return replace(value, isSensitive)
}

// nearCredentials returns the texts that Concealed hides in the user's values, so that they can be masked in any
// message that quotes them. Public words are left out, unless they come from a Secret.
func (e Effective) nearCredentials(publicNames []string) *textSet {
	isPublic := e.collectPublicWords(publicNames)

	secrets := map[string]bool{}
	addSecret := func(text string) {
		if len(text) >= minSecret {
			addForms(secrets, text, strings.Split(text, "\n"))
		}
	}

	for _, layer := range e.userLayers() {
		const rootIsSensitive = false
		mapScalars(layer.root.plain(), rootIsSensitive, func(scalar any, isSensitive bool) any {
			text := textOf(scalar)
			if layer.sensitive || (isSensitive && !isPublic[text]) {
				addSecret(text)
			}

			for _, embedded := range findInMessage(text) {
				if !isPublic[embedded.secret] && !repeatsPrecedingText(text, embedded) {
					addSecret(embedded.secret)
				}
			}
			return nil // Only the traversal is needed, not the copy.
		})
	}

	return newTextSet(secrets)
}

// collectPublicWords returns the words that messages need to stay readable, including all keys of the values.
// For example, masking the value of "key: connection" would also blank the path connection.key in every message.
func (e Effective) collectPublicWords(publicNames []string) map[string]bool {
	messageWords := []string{"default", "unknown", "values", "schema"}

	words := map[string]bool{}
	for _, word := range slices.Concat(publicNames, e.derivedSecretNames(), sensitiveWords(), messageWords) {
		words[word] = true
	}

	for _, layer := range e.layers {
		if layer.root != nil {
			layer.root.collectKeys(words)
		}
	}

	// In {secret: images, key: config}, the word "config" only names a key of the Secret.
	for _, layer := range e.userLayers() {
		for _, table := range All[map[string]any](layer.root.plain(), nil) {
			key := textOf(table["key"])
			if textOf(table["secret"]) != "" && plainWord.MatchString(key) {
				words[key] = true
			}
		}
	}

	return words
}

// collectKeys adds the keys of a map and of its nested maps to a set.
func (n *node) collectKeys(keys map[string]bool) {
	for key, entry := range n.table {
		keys[key] = true
		entry.collectKeys(keys)
	}
}

func sensitiveWords() []string {
	return []string{"password", "passwd", "token", "secret", "key", "credential", "private", "passphrase", "pwd"}
}

// isSensitiveKey reports whether a key contains a sensitive word. A few keys with harmless values are exempt.
func isSensitiveKey(key string) bool {
	lower := strings.ToLower(key)
	switch lower {
	case "shared-secrets", "keyalgorithm", "keysize", "secretname", "topologykey":
		return false
	}

	if containsAnyOf(lower, sensitiveWords()) || hasAnySuffix(lower, "authorization", "dsn") {
		return true
	}

	// "pass" counts only at the end of a word, as in dbPass.
	endsInPass := func(word string) bool { return strings.HasSuffix(word, "pass") && word != "bypass" }
	return strings.Contains(lower, "pass") && slices.ContainsFunc(splitWords(key), endsInPass)
}

// isSensitiveEntry judges a map entry by its key, and the value in {name: DB_PASSWORD, value: x} by the name.
func isSensitiveEntry(table map[string]any, key string) bool {
	if key == "value" {
		return isSensitiveKey(StringAt(table, "name"))
	}
	return isSensitiveKey(key)
}

// isSensitiveFlag recognizes a flag such as --db-password, whose value is the next argument.
func isSensitiveFlag(arg string) bool {
	return strings.HasPrefix(arg, "-") && !strings.Contains(arg, "=") && isSensitiveKey(arg)
}

// appendMarginMatches appends the matches of the patterns. A text that cannot match is ruled out cheaply first.
func appendMarginMatches(spans []span, text string, patterns func() []*regexp.Regexp) []span {
	mayMatch := strings.ContainsAny(text, "@:=") ||
		strings.Contains(text, "earer") || // "Bearer" or "bearer"
		strings.Contains(text, "--") ||
		mentionsCredential(text)
	if !mayMatch {
		return spans
	}

	for _, pattern := range patterns() {
		spans = appendMatches(spans, text, pattern)
	}
	return spans
}

// messagePatterns capture any value that is assigned to a sensitive name, shown as SECRET in the examples.
//
//nolint:gochecknoglobals // constant, and too slow to compile for every string
var messagePatterns = sync.OnceValue(func() []*regexp.Regexp {
	const name = `(?:password|passwd|passphrase|pwd|[_-]pass|token|[a-z_-]secret|` +
		`(?:api|access|account|secret|private)[_-]?key|signature|[?&;](?:sig|key|secret|pass))`

	return []*regexp.Regexp{
		// client_secret=SECRET
		regexp.MustCompile(`(?i)` + name + `=([^\s"'\\&;$<{\[=` + "`" + `][^\s"'\\&;]*)`),
		// password='SECRET' and {"password":"SECRET"}
		regexp.MustCompile(`(?i)` + name + `(?: ?= ?|\\?": ?)\\?["']([^"'\\$<{\[\n][^"'\\\n]*)`),
		// Authorization: Basic SECRET and PRIVATE-TOKEN: SECRET
		regexp.MustCompile(`(?i)(?:authorization\\?["']?[:=] *\\?["']?(?:bearer|basic|token)|` +
			`(?:private-token|x-api-key|x-auth-token):) +([\w.~+/=-]+)`),
		// {name: API_TOKEN, value: "SECRET"}
		regexp.MustCompile(`(?i)name: *["']?\w*` + name + `["']?(?:,|\s*\n)\s*value: *["']?([^\s"'$<{\[|>][^\n"'}]*)`),
		// password: SECRET, alone on a line
		regexp.MustCompile(`(?im)^[ -]*\w*(?:password|passphrase|token|client_?secret|api_?key|secret_access_key): +` +
			`["']?([^\s"'$<{\[|>*&#][^\s"']{5,})["']?\r?$`),
		// password = SECRET
		regexp.MustCompile(`(?i)(?:` + name + `|\bsecret)(?: += *| *= +)([^\s"'\\$<{\[=` + "`" + `][^\s"'\\;]*)`),
		// --db-password SECRET and requirepass SECRET
		regexp.MustCompile(`(?i)(?:--[\w-]*(?:password|passwd|passphrase|token|api-key)|\brequirepass|\bmasterauth) +` +
			`["']?([^\s"'\\$<{\[-][^\s"'\\]*)`),
	}
})

// valuePatterns adds broader patterns to messagePatterns. They can mask the rest of a line, which is acceptable
// in a quoted value but would destroy a message.
//
//nolint:gochecknoglobals // constant, and too slow to compile for every string
var valuePatterns = sync.OnceValue(func() []*regexp.Regexp {
	const word = `(?:password|passwd|passphrase|pwd|[-_.]pass|token|secret|credentials?|authorization|dsn|` +
		`(?:api|access|account|secret|private|license|encryption|signing|master|auth|app|ssh|deploy|tls|` +
		`client|shared|admin|gpg)[-_.]?key(?:[-_]?base)?|_key)`

	broader := []*regexp.Regexp{
		// The rest of the line after "token: ", "--token " or "Bearer ".
		regexp.MustCompile(
			`(?i)(?:` + word + `["'\]]*[ \t]*(?:=>?|:[ \t"'])[ \t]*|(?:--[\w-]*` + word + `|bearer) +)(\S.*)`,
		),
		// The rest of a "value:" line that follows a sensitive name.
		regexp.MustCompile(`(?i)` + word + `["']?\s*\n\s*value: *(\S.*)`),
		// The password of a URL, even if it looks like a placeholder.
		regexp.MustCompile(`://[^/\s:@]*:([^\s/]+)@`),
	}
	return slices.Concat(messagePatterns(), broader)
})
