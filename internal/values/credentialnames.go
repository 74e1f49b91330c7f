package values

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// evidence is how much speaks for a value being a credential.
type evidence int

const (
	harmless evidence = iota
	// ifRandom is a credential if it looks generated, as under "key" or "auth".
	ifRandom
	// nameOrSecret is a doubtful value that reads like the name of a Secret, and is one if it
	// starts with the name of an object.
	nameOrSecret
	// doubtful is a credential unless it looks like a setting or names something, as under "secret".
	doubtful
	certain
	// fromSecret was read from a Secret, whatever it is.
	fromSecret
)

// The words that say what kind of key or secret a name means, by the word before it: apiKey, but topologyKey.
var (
	credentialQualifier = regexp.MustCompile(
		`(?:api|access|account|app|application|admin|auth|client|consumer|cookie|csrf|deploy|encryption|gpg|hmac|jwt|` +
			`licen[cs]e|master|private|priv|session|shared|signing|ssh|webhook)$`,
	)
	keyOfSomethingElse = regexp.MustCompile(
		`^(?:password|pass|token|user|username|name|host|port|url|uri|database|id|email|config|values|data|file|ca|cert|crt|` +
			`topology|label|annotation|taint|public|pub|partition|sort|primary|foreign|cache|hash|group|index|map|merge|path|message|time|level|log|object|tag|key|` +
			`translation|routing|election|selector|contact|idempotency)$`,
	)
	// tokenCount comes before the tokens that a language model counts.
	tokenCount   = regexp.MustCompile(`^(?:max|min|num|total|input|output|completion|prompt|context|per)$`)
	nginxModule  = regexp.MustCompile(`^(?:proxy|fastcgi|uwsgi|scgi|grpc)$`)
	secretObject = regexp.MustCompile(
		`^(?:pull|tls|ssl|ca|certs?|certificate|password|credentials?|token|keys?|env|config|from|external|sealed|generate|create)$`,
	)
)

// isSettingWord reports whether a word ends the name of what describes or locates a thing and is
// never the credential: secretName, tokenURL, PASSWORD_FILE. It runs for every key of a repository,
// for which a regular expression is too slow.
func isSettingWord(word string) bool {
	switch word {
	case "policy",
		"policies",
		"strategy",
		"strategies",
		"repository",
		"repositories",
		"registry",
		"registries",
		"directory",
		"directories",
		"property",
		"properties",
		"expiry",
		"expiries",
		"address",
		"addresses",
		"class",
		"js",
		"affinity",
		"enabled",
		"create":
		return true
	}

	switch strings.TrimSuffix(word, "s") {
	case "name",
		"hostname",
		"username",
		"filename",
		"namespace",
		"kind",
		"type",
		"version",
		"mode",
		"method",
		"protocol",
		"scheme",
		"format",
		"level",
		"driver",
		"provider",
		"backend",
		"engine",
		"store",
		"algorithm",
		"alg",
		"encoding",
		"operator",
		"effect",
		"action",
		"verb",
		"group",
		"role",
		"scope",
		"audience",
		"issuer",
		"claim",
		"header",
		"field",
		"prefix",
		"suffix",
		"pattern",
		"regex",
		"image",
		"tag",
		"digest",
		"chart",
		"host",
		"port",
		"domain",
		"server",
		"endpoint",
		"url",
		"uri",
		"addr",
		"ip",
		"cidr",
		"region",
		"zone",
		"bucket",
		"project",
		"cluster",
		"database",
		"user",
		"email",
		"id",
		"path",
		"file",
		"dir",
		"folder",
		"mount",
		"volume",
		"location",
		"source",
		"target",
		"template",
		"command",
		"description",
		"title",
		"label",
		"annotation",
		"resource",
		"length",
		"size",
		"count",
		"limit",
		"ttl",
		"age",
		"timeout",
		"interval",
		"period",
		"duration",
		"lifetime",
		"expiration",
		"second",
		"minute",
		"day",
		"date",
		"time",
		"schedule",
		"env",
		"environment",
		"stdin",
		"keyout",
		"service",
		"realm",
		"tz",
		"timezone",
		"locale",
		"strength",
		"separator",
		"yaml",
		"yml",
		"json",
		"toml",
		"ini",
		"conf",
		"cfg",
		"xml",
		"sh",
		"py",
		"rb",
		"lua",
		"erb",
		"tpl",
		"crt",
		"cert",
		"certificate",
		"ca",
		"pub":
		return true
	}

	return false
}

// holdsSecrets reports whether a name ends in a setting's word and is a credential all the same.
func holdsSecrets(words []string) bool {
	endsIn := func(end ...string) bool { return slices.Equal(words[max(0, len(words)-len(end)):], end) }
	return endsIn("secret", "id") || endsIn("secret", "env") || endsIn("secret", "environment") ||
		endsIn("access", "key", "id")
}

// isReferenceWord reports whether a word ends the name of a map that selects or refers to something.
func isReferenceWord(word string) bool {
	return slices.Contains(
		[]string{"ref", "refs", "selector", "selectors", "tolerations", "affinity", "labels", "limits", "requests"},
		word,
	)
}

// name is what a key, variable or flag says about its value.
type name struct {
	evidence evidence
	// last is its last word, in lower case.
	last string
	// setting says that its value describes something, and reference that all below it does.
	setting, reference bool
}

func nameOf(key string) name {
	prefix, unprefixed, qualified := strings.Cut(key, "/")
	qualified = qualified && strings.Contains(prefix, ".")
	if qualified || prefix == "checksum" {
		key = unprefixed
	}

	words := wordsOf(key)
	if len(words) == 0 {
		return name{}
	}

	n := name{last: words[len(words)-1]}
	existing := slices.Contains(words, "existing") && key != "existingPassword"
	n.reference = isReferenceWord(n.last) || existing || key == "secretKeys" || prefix == "checksum"
	n.setting = n.reference || isSettingWord(n.last)
	switch {
	case !n.reference && holdsSecrets(words):
		n.evidence = doubtful
		n.setting = false
	case !n.setting:
		n.evidence = evidenceOf(key, words)
	case !n.reference && slices.Contains([]string{"json", "database"}, n.last): // As in credentialsJson and PASSWORD_OF_DATABASE.
		n.evidence = min(evidenceOf(key, words), ifRandom)
	}

	namesOne := n.evidence == doubtful || n.last == "secret"
	if qualified && namesOne { // An annotation names a Secret far more often than it holds one.
		n.evidence = ifRandom
	}

	return n
}

// mentionsCredential is a cheap test that most names and texts fail.
func mentionsCredential(text string) bool {
	lower := strings.ToLower(text)
	return slices.ContainsFunc(
		[]string{"pass", "pw", "token", "secret", "key", "cred", "auth", "salt", "psk", "sig"},
		func(part string) bool {
			return strings.Contains(lower, part)
		},
	)
}

// evidenceOf judges a name by its last word. A credential's word further ahead, as in PASSWORD_ADMIN, leaves a doubt.
func evidenceOf(key string, words []string) evidence {
	switch last := words[len(words)-1]; {
	case last == "cookie" && slices.Contains(words, "erlang"):
		return certain
	case last == "pat": // A personal access token.
		return ifRandom
	case !mentionsCredential(key):
		return harmless
	}

	if found, decided := evidenceOfLast(words); decided {
		return found
	}

	for end := len(words) - 1; end > 0; end-- {
		if found, _ := evidenceOfLast(words[:end]); found >= doubtful {
			return doubtful
		}
	}

	return harmless
}

func evidenceOfLast(words []string) (found evidence, decided bool) {
	last := words[len(words)-1]
	before := ""
	if len(words) > 1 {
		before = words[len(words)-2]
	}

	ends := func(suffixes ...string) bool {
		return slices.ContainsFunc(suffixes, func(suffix string) bool {
			return strings.HasSuffix(strings.TrimSuffix(last, "s"), suffix)
		})
	}
	switch {
	case last == "onepassword", last == "bypass", last == "compass", last == "pass" && nginxModule.MatchString(before):
		return harmless, true
	case last == "tokens" && tokenCount.MatchString(before), last == "token" && before == "per":
		return harmless, true
	case last == "tokens": // Also a count.
		return doubtful, true
	case ends("password", "passwd", "passphrase", "pwd", "token"),
		strings.HasSuffix(last, "pass"),
		last == "pw",
		last == "psk",
		last == "masterauth":
		return certain, true
	case ends("secret"):
		return evidenceOfSecret(last, before), true
	case ends("key"):
		return evidenceOfKey(last, before), true
	case ends("credential", "cred", "authorization", "salt"):
		return doubtful, true
	case last == "auth":
		return ifRandom, true
	}

	return harmless, false
}

func evidenceOfSecret(last, before string) evidence {
	glued, plural := strings.CutSuffix(last, "secrets")
	glued = strings.TrimSuffix(glued, "secret")
	if glued != "" {
		before = glued
	}

	switch {
	case plural && before == "env":
		return doubtful
	case plural && before == "shared":
		return harmless
	case secretObject.MatchString(before):
		return ifRandom
	case !plural && credentialQualifier.MatchString(before) && !slices.Contains([]string{"auth", "admin", "ssh", "account", "license"}, before):
		return certain
	}

	return doubtful
}

func evidenceOfKey(last, before string) evidence {
	glued := strings.TrimSuffix(strings.TrimSuffix(last, "s"), "key")
	switch {
	case credentialQualifier.MatchString(glued), glued == "" && credentialQualifier.MatchString(before):
		return certain
	case strings.HasSuffix(glued, "secret"):
		return doubtful
	case glued != "": // The letters end another word, such as valkey.
		return harmless
	case before == "", last == "keys", keyOfSomethingElse.MatchString(before):
		return ifRandom
	}
	return doubtful
}

// wordsOf splits a key at what is no letter and before capitals, and returns its words in lower case.
func wordsOf(key string) []string {
	if key != "" && !strings.ContainsFunc(key, func(r rune) bool {
		return r < 'a' || r > 'z'
	}) { // Most keys are one word.
		return []string{key}
	}

	var b strings.Builder
	b.Grow(len(key) + 4)
	lower := false
	for _, r := range key {
		if unicode.IsUpper(r) && lower {
			b.WriteByte(' ')
		}
		lower = unicode.IsLower(r)
		if !unicode.IsLetter(r) {
			r = ' '
		}
		b.WriteRune(unicode.ToLower(r))
	}

	return strings.Fields(b.String())
}

// The shapes of values that are no credentials.
var (
	// placeholder stands for a credential that is kept elsewhere.
	placeholder = regexp.MustCompile(
		`(?s)^(?:\$\{[\w.]+(?::?[=-])?\}|\$\(.*\)|\$[A-Z_][A-Z0-9_]*|\$[a-z-]+[.:][\w.:-]+|\$__\w+\{.*|\{\{.*|<%.*|<.*>|\.{3}|\*+|%\(?\w+[%)]s?|%\{.*\}%?|` +
			`ENC\[.*|\[masked\]|\[random\]|\.\.PLACEHOLDER.*|(?:vault:|op://|ref\+|os\.environ/|env:|file:|!secret |!env(?:_var)? |urn:[a-z]+:|arn:aws).*|` +
			`(?i:true|false|null|none|yes|no|on|off|enabled|disabled|base64))$`,
	)
	filePath = regexp.MustCompile(`^(?:\.{0,2}|~)/[a-z.][a-z0-9._-]*(?:/[\w.${}()-]+)*/?$`)
	quantity = regexp.MustCompile(`^-?\d{1,5}(?:\.\d+)*(?:(?:[smhdwy%]|ms|[kKMGT]i?B?)\d{0,2}){0,3}$`)
	// nameOfSecret is how people name a Secret, one of its keys, or a file.
	nameOfSecret = regexp.MustCompile(
		`^(?:(?:[a-z][a-z0-9]*[-_./])*(?:secrets?|tls|certs?|credentials?|creds|auth|token|password|keys?|env|config|json|ya?ml|pem|crt)|` +
			`(?:[A-Z]+_)+(?:SECRET|TOKEN|PASSWORD|KEY))$`,
	)
	// hyphenatedWords are how people name any object, and storePath how they name an entry of a
	// secret store or a bucket.
	hyphenatedWords = regexp.MustCompile(`^[a-z]+\d?(?:-[a-z]+\d?)+$`)
	storePath       = regexp.MustCompile(
		`^[a-z][a-z_-]*\d?(?:/[a-z][a-z_-]*\d?)+(?:[/#][a-z][a-z_-]*\d?(?:\.[a-z]{2,4})?|\.[a-z]{2,4})$`,
	)
	userAndPassword = regexp.MustCompile(`^(?:neo4j/|[\w.@-]+:)[^\s/\d${]\S{3,}$`)
	emailAddress    = regexp.MustCompile(`^[a-z][a-z0-9.+-]*@[a-z0-9.-]+\.[a-z]{2,}$`)
	uuid            = regexp.MustCompile(`[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-`)
	identifier      = regexp.MustCompile(`^[A-Za-z][a-z]+(?:[A-Z_][a-z]+)*$`)
	// sentenceOrURL is judged by the form of its parts.
	sentenceOrURL = regexp.MustCompile(`^(?:[A-Z][a-z]* .*|.*(?:://|\{\{.*\}\}|\$\{.*\}| == ).*|[\w.-]+:\d+)$`)
	passphrase    = regexp.MustCompile(`^\w+(?: \w+)+$`)
	plainWord     = regexp.MustCompile(`^(?:[a-z]{1,15}|[A-Z]{1,5}|(?:[A-Z][a-z]+){1,4}[A-Z]{0,3})$`)
)

// looksRandom reports whether a text is long and mixes letters and digits as no words do.
func looksRandom(text string) bool {
	const shortest, fewestChanges = 16, 4
	changes := 0
	previous := ' '
	for _, r := range text {
		capital := unicode.IsUpper(r) && unicode.IsLower(previous)
		if capital || (unicode.IsLetter(r) && unicode.IsDigit(previous)) {
			changes++
		}
		previous = r
	}
	return len(text) >= shortest && changes >= fewestChanges && !strings.ContainsAny(text, " .:\n")
}

// about returns the evidence for a value under a name with this evidence: harmless, doubtful or certain.
func (e evidence) about(text string) evidence {
	text = strings.TrimSpace(text)
	switch {
	case e == harmless, text == "", placeholder.MatchString(text), filePath.MatchString(text):
		return harmless
	case e >= certain:
		return e
	case e == ifRandom && uuid.MatchString(text),
		e == ifRandom && identifier.MatchString(text),
		emailAddress.MatchString(text):
		return harmless
	case looksRandom(text):
		return doubtful
	case e == ifRandom,
		quantity.MatchString(text),
		nameOfSecret.MatchString(text),
		storePath.MatchString(text),
		sentenceOrURL.MatchString(text):
		return harmless
	}

	return doubtful
}
