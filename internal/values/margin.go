package values

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// The operator and the webhook write to people who may be unable to read the values, and see no rendered object that tells a name from
// a credential. So their messages keep a margin around the rule of place: they also hide what merely stands near a credential's word.

// Concealed returns a value without its credentials, and without the texts and numbers under a key
// that has a credential's word in it.
func Concealed(p Path, value any) any {
	return Redactor{}.Value(
		nil,
		p,
		nearCredential(value, slices.ContainsFunc(p, sensitiveKey), func(scalar any, near bool) any {
			text, isText := scalar.(string)
			switch {
			case near && scalar != "":
				return Mask
			case isText:
				return maskSpans(text, slices.Concat(place{}.certainIn(text), assignments(text, len(margins()))))
			}
			return normal(scalar)
		}),
	)
}

// WithoutCredentials masks what may be a credential by its form in a message: the password of a URL
// or connection string, password=… and its relatives, and the token of an Authorization header.
func WithoutCredentials(text string) string { return maskSpans(text, inMessage(text)) }

// WithoutCertainCredentials is WithoutCredentials without the margin.
func WithoutCertainCredentials(text string) string {
	return maskSpans(text, onlyCertain(inProse(text, false)))
}

func inMessage(text string) []span {
	return append(onlyCertain(inProse(text, false)), assignments(text, marginsOfMessages)...)
}

func (p place) certainIn(text string) []span { return onlyCertain(p.inText(text)) }

func onlyCertain(found []span) []span {
	return slices.DeleteFunc(found, func(s span) bool { return s.evidence < certain })
}

// nearCredential returns a copy of a value with each text and number replaced.
func nearCredential(value any, near bool, replace func(scalar any, near bool) any) any {
	switch v := value.(type) {
	case map[string]any:
		out := make(map[string]any, len(v))
		named, _ := v["name"].(string)
		for key, child := range v {
			out[key] = nearCredential(
				child,
				near || sensitiveKey(key) || (key == "value" && sensitiveKey(named)),
				replace,
			)
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, child := range v {
			flag := textOf(v[max(0, i-1)])
			afterFlag := i > 0 && strings.HasPrefix(flag, "-") && !strings.Contains(flag, "=") && sensitiveKey(flag)
			out[i] = nearCredential(child, near || afterFlag, replace)
		}
		return out
	case nil, bool:
		return v
	}

	return replace(value, near)
}

// nearCredentials returns the texts that Concealed hides. A word of the paths, such as the
// "connection" of connection.key, is left out: it names a key inside a Secret, and masking it would
// blank the paths in every message.
func (e Effective) nearCredentials(names []string) *textSet {
	words := map[string]bool{}
	texts := map[string]bool{}
	for _, word := range slices.Concat(names, e.derivedSecretNames(), sensitiveWords(), []string{"default", "unknown", "values", "schema"}) {
		words[word] = true
	}

	for _, layer := range e.layers {
		if layer.root != nil {
			layer.root.keys(words)
		}
	}

	for _, layer := range e.writtenLayers() {
		for _, table := range All[map[string]any](layer.root.plain(), nil) {
			if key := textOf(table["key"]); textOf(table["secret"]) != "" && plainWord.MatchString(key) {
				words[key] = true // It names a key of that Secret.
			}
		}
	}

	for _, layer := range e.writtenLayers() {
		nearCredential(layer.root.plain(), false, func(scalar any, near bool) any {
			text := textOf(scalar)
			if len(text) >= minSecret && (layer.sensitive || (near && !words[text])) {
				addForms(texts, text, strings.Split(text, "\n"))
			}
			for _, s := range inMessage(text) {
				if len(s.secret) >= minSecret && !words[s.secret] &&
					!strings.Contains(text[max(0, s.start-maxPrinted):s.start], s.secret) {
					addForms(texts, s.secret, strings.Split(s.secret, "\n"))
				}
			}
			return nil
		})
	}

	return newTextSet(texts)
}

// keys collects every key of a layer.
func (n *node) keys(into map[string]bool) {
	for key, child := range n.table {
		into[key] = true
		child.keys(into)
	}
}

func sensitiveWords() []string {
	return []string{"password", "passwd", "token", "secret", "key", "credential", "private", "passphrase", "pwd"}
}

// sensitiveKey reports whether a key has a credential's word in it, except for some that are known to hold plain words.
func sensitiveKey(key string) bool {
	lower := strings.ToLower(key)
	if slices.Contains([]string{"shared-secrets", "keyalgorithm", "keysize", "secretname", "topologykey"}, lower) {
		return false
	}
	hasWord := slices.ContainsFunc(sensitiveWords(), func(word string) bool { return strings.Contains(lower, word) })
	hasPass := strings.Contains(lower, "pass") &&
		slices.ContainsFunc(wordsOf(key), func(word string) bool {
			return strings.HasSuffix(word, "pass") && word != "bypass"
		})
	return hasWord || hasPass || strings.HasSuffix(lower, "authorization") || strings.HasSuffix(lower, "dsn")
}

// marginsOfMessages is how many of the margins apply to a message. The others take the rest of a
// line, which only a value can spare.
const marginsOfMessages = 7

// margins match whatever is assigned to a name that ends in a credential's word.
//
//nolint:gochecknoglobals // constant, and too slow to compile for every string
var margins = sync.OnceValue(func() []*regexp.Regexp {
	const name = `(?:password|passwd|passphrase|pwd|[_-]pass|token|[a-z_-]secret|(?:api|access|account|secret|private)[_-]?key|signature|[?&;](?:sig|key|secret|pass))`
	const word = `(?:password|passwd|passphrase|pwd|[-_.]pass|token|secret|credentials?|authorization|dsn|` +
		`(?:api|access|account|secret|private|license|encryption|signing|master|auth|app|ssh|deploy|tls|client|shared|admin|gpg)[-_.]?key(?:[-_]?base)?|_key)`
	return []*regexp.Regexp{
		regexp.MustCompile(`(?i)` + name + `=([^\s"'\\&;$<{\[=` + "`" + `][^\s"'\\&;]*)`),
		regexp.MustCompile(`(?i)` + name + `(?: ?= ?|\\?": ?)\\?["']([^"'\\$<{\[\n][^"'\\\n]*)`),
		regexp.MustCompile(
			`(?i)(?:authorization\\?["']?[:=] *\\?["']?(?:bearer|basic|token)|(?:private-token|x-api-key|x-auth-token):) +([\w.~+/=-]+)`,
		),
		regexp.MustCompile(`(?i)name: *["']?\w*` + name + `["']?(?:,|\s*\n)\s*value: *["']?([^\s"'$<{\[|>][^\n"'}]*)`),
		regexp.MustCompile(
			`(?im)^[ -]*\w*(?:password|passphrase|token|client_?secret|api_?key|secret_access_key): +["']?([^\s"'$<{\[|>*&#][^\s"']{5,})["']?\r?$`,
		),
		regexp.MustCompile(`(?i)(?:` + name + `|\bsecret)(?: += *| *= +)([^\s"'\\$<{\[=` + "`" + `][^\s"'\\;]*)`),
		regexp.MustCompile(
			`(?i)(?:--[\w-]*(?:password|passwd|passphrase|token|api-key)|\brequirepass|\bmasterauth) +["']?([^\s"'\\$<{\[-][^\s"'\\]*)`,
		),
		regexp.MustCompile(
			`(?i)(?:` + word + `["'\]]*[ \t]*(?:=>?|:[ \t"'])[ \t]*|(?:--[\w-]*` + word + `|bearer) +)(\S.*)`,
		),
		regexp.MustCompile(`(?i)` + word + `["']?\s*\n\s*value: *(\S.*)`),
		regexp.MustCompile(`://[^/\s:@]*:([^\s/]+)@`),
	}
})

// assignments returns the matches of the first margins.
func assignments(text string, count int) []span {
	var out []span
	if mentionsCredential(text) || strings.ContainsAny(text, "@:=") || strings.Contains(text, "earer") ||
		strings.Contains(text, "--") {
		for _, pattern := range margins()[:count] {
			out = append(out, matches(text, pattern)...)
		}
	}
	return out
}
