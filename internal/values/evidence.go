package values

import (
	"regexp"
	"strings"
	"unicode"
)

// evidence says how likely a value is to be a credential that must be masked. The name of the value gives a first
// level, and forValue corrects it by looking at the value. The levels are ordered from weakest to strongest.
type evidence int

const (
	// harmless means that nothing suggests a credential.
	harmless evidence = iota
	// ifRandom means that the value is a credential only if it looks generated, as under "key" or "auth".
	ifRandom
	// nameOrSecret marks a doubtful value that reads like the name of a Secret, such as shop-minio-connection.
	// It counts as a name if it starts with the name of a known object, here "shop".
	nameOrSecret
	// doubtful means that the value is a credential unless it looks like a setting or a name, as under "secret".
	doubtful
	// certain means that the name or the format leaves no doubt, as under "password".
	certain
	// fromSecret marks a value that was read from a Secret, whatever it contains.
	fromSecret
)

// forValue returns the evidence for a value whose name has the evidence e.
// For example, "password" is a certain name, but its value "${DB_PASSWORD}" is harmless.
func (e evidence) forValue(text string) evidence {
	text = strings.TrimSpace(text)
	if e == harmless || text == "" {
		return harmless
	}

	isStoredElsewhere := placeholder.MatchString(text) || filePath.MatchString(text)
	if isStoredElsewhere {
		return harmless
	}

	switch {
	case e >= certain:
		return e
	case e == ifRandom && (uuid.MatchString(text) || identifier.MatchString(text)):
		return harmless // These could pass for random.
	case emailAddress.MatchString(text):
		return harmless
	case looksRandom(text):
		return doubtful
	case e == ifRandom, looksLikeSetting(text):
		return harmless
	}

	return doubtful
}

// looksRandom reports whether a text is long and mixes cases or digits as words do not, like aB3dE5fG7hI9jK1lM3nO.
func looksRandom(text string) bool {
	const (
		minLength      = 16
		minTransitions = 4
	)

	transitions := 0
	previous := ' '
	for _, r := range text {
		upperAfterLower := unicode.IsUpper(r) && unicode.IsLower(previous)
		letterAfterDigit := unicode.IsLetter(r) && unicode.IsDigit(previous)
		if upperAfterLower || letterAfterDigit {
			transitions++
		}
		previous = r
	}

	return len(text) >= minLength && transitions >= minTransitions && !strings.ContainsAny(text, " .:\n")
}

// looksLikeSetting reports whether a text has one of the usual shapes of ordinary configuration.
func looksLikeSetting(text string) bool {
	return quantity.MatchString(text) ||
		typicalSecretName.MatchString(text) ||
		storePath.MatchString(text) ||
		sentenceOrURL.MatchString(text)
}

func hasDigit(text string) bool {
	return strings.ContainsAny(text, "0123456789")
}

// Shapes of values that are usually not credentials.
var (
	// placeholder matches a value that stands for a credential kept elsewhere, or that is just a keyword.
	placeholder = regexp.MustCompile(
		`(?s)^(?:` +
			// Variables: ${DB_PASSWORD}, $(TOKEN), $PASSWORD, $dex.github.clientSecret
			`\$\{[\w.]+(?::?[=-])?\}|\$\(.*\)|\$[A-Z_][A-Z0-9_]*|\$[a-z-]+[.:][\w.:-]+|\$__\w+\{.*|` +
			// Templates and blanks to fill in: {{ .key }}, <yours>, ***
			`\{\{.*|<%.*|<.*>|\.{3}|\*+|%\(?\w+[%)]s?|%\{.*\}%?|` +
			// Values that are encrypted or already replaced.
			`ENC\[.*|\[masked\]|\[random\]|\.\.PLACEHOLDER.*|` +
			// References to a secret store, a file or the environment.
			`(?:vault:|op://|ref\+|os\.environ/|env:|file:|!secret |!env(?:_var)? |urn:[a-z]+:|arn:aws).*|` +
			// Keywords.
			`(?i:true|false|null|none|yes|no|on|off|enabled|disabled|base64))$`,
	)
	// filePath matches a path such as /etc/sa.json.
	filePath = regexp.MustCompile(`^(?:\.{0,2}|~)/[a-z.][a-z0-9._-]*(?:/[\w.${}()-]+)*/?$`)
	// quantity matches a small number, a duration or a size, such as 12, 1h or 1024Mi.
	quantity = regexp.MustCompile(`^-?\d{1,5}(?:\.\d+)*(?:(?:[smhdwy%]|ms|[kKMGT]i?B?)\d{0,2}){0,3}$`)
	// typicalSecretName matches the usual names of Secrets, their keys and files, such as shop-tls or HTTP_SECRET.
	typicalSecretName = regexp.MustCompile(
		`^(?:(?:[a-z][a-z0-9]*[-_./])*` +
			`(?:secrets?|tls|certs?|credentials?|creds|auth|token|password|keys?|env|config|json|ya?ml|pem|crt)|` +
			`(?:[A-Z]+_)+(?:SECRET|TOKEN|PASSWORD|KEY))$`,
	)
	// hyphenatedWords matches the usual name of any object, such as shop-db2.
	hyphenatedWords = regexp.MustCompile(`^[a-z]+\d?(?:-[a-z]+\d?)+$`)
	// storePath matches an entry of a secret store or a bucket, such as kv/data/shop#login or a/b/db.tar.
	storePath = regexp.MustCompile(
		`^[a-z][a-z_-]*\d?(?:/[a-z][a-z_-]*\d?)+(?:[/#][a-z][a-z_-]*\d?(?:\.[a-z]{2,4})?|\.[a-z]{2,4})$`,
	)
	// emailAddress matches an address such as a@example.com.
	emailAddress = regexp.MustCompile(`^[a-z][a-z0-9.+-]*@[a-z0-9.-]+\.[a-z]{2,}$`)
	// uuid matches the first four groups of a UUID anywhere in a text.
	uuid = regexp.MustCompile(`[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-`)
	// identifier matches a name in camel or snake case, such as myAdminUserLoginValue or preferred_username.
	identifier = regexp.MustCompile(`^[A-Za-z][a-z]+(?:[A-Z_][a-z]+)*$`)
	// sentenceOrURL matches prose, a URL, a template, a comparison or host:port. Such a value is not masked as a
	// whole, but is still searched for credentials inside it.
	sentenceOrURL = regexp.MustCompile(`^(?:[A-Z][a-z]* .*|.*(?:://|\{\{.*\}\}|\$\{.*\}| == ).*|[\w.-]+:\d+)$`)
	// plainWord matches a single word or an enum value, such as postgres or IfNotPresent.
	plainWord = regexp.MustCompile(`^(?:[a-z]{1,15}|[A-Z]{1,5}|(?:[A-Z][a-z]+){1,4}[A-Z]{0,3})$`)
)

// Shapes of credentials that do not look random.
var (
	// userAndPassword matches a login such as me:sunrise or neo4j/sunset, but not the address id:8080.
	userAndPassword = regexp.MustCompile(`^(?:neo4j/|[\w.@-]+:)[^\s/\d${]\S{3,}$`)
	// passphrase matches several words, such as "Correct horse battery".
	passphrase = regexp.MustCompile(`^\w+(?: \w+)+$`)
)
