package values

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// nameInfo is the result of classifying the name of a map key, an environment variable or a flag.
type nameInfo struct {
	// evidence says how strongly the name suggests that its value is a credential.
	evidence evidence
	// lastWord is the last word of the name, in lower case.
	lastWord string
	// isSetting means that the value describes or locates something, as under secretName or tokenUrl.
	isSetting bool
	// isReference means that all values below the name are settings, as under secretKeyRef.
	isReference bool
}

// The meaning of "key", "secret", "tokens" and "pass" depends on the preceding word, which these patterns match.
var (
	// credentialQualifier marks a credential, as in apiKey or clientSecret.
	credentialQualifier = regexp.MustCompile(
		`(?:api|access|account|app|application|admin|auth|client|consumer|cookie|csrf|deploy|encryption|` +
			`gpg|hmac|jwt|licen[cs]e|master|private|priv|session|shared|signing|ssh|webhook)$`,
	)
	// lookupKeyQualifier marks a key that only selects or identifies something, as in topologyKey or passwordKey.
	lookupKeyQualifier = regexp.MustCompile(
		`^(?:password|pass|token|user|username|name|host|port|url|uri|database|id|email|config|values|` +
			`data|file|ca|cert|crt|topology|label|annotation|taint|public|pub|partition|sort|primary|foreign|` +
			`cache|hash|group|index|map|merge|path|message|time|level|log|object|tag|key|` +
			`translation|routing|election|selector|contact|idempotency)$`,
	)
	// secretObjectQualifier marks the name of a Kubernetes Secret, as in tlsSecret or imagePullSecrets.
	secretObjectQualifier = regexp.MustCompile(
		`^(?:pull|tls|ssl|ca|certs?|certificate|password|credentials?|token|keys?|env|config|` +
			`from|external|sealed|generate|create)$`,
	)
	// tokenCountQualifier marks the tokens that a language model counts, as in max_tokens.
	tokenCountQualifier = regexp.MustCompile(`^(?:max|min|num|total|input|output|completion|prompt|context|per)$`)
	// nginxModule marks an nginx directive, as in uwsgi_pass.
	nginxModule = regexp.MustCompile(`^(?:proxy|fastcgi|uwsgi|scgi|grpc)$`)
)

// classifyName decides from a name whether its value may be a credential that must be masked.
// The last word matters most: DB_PASSWORD holds a credential, and DB_PASSWORD_FILE does not.
func classifyName(name string) nameInfo {
	// The prefix of an annotation is ignored, as in nginx.ingress.kubernetes.io/auth-secret.
	prefix, unprefixed, hasPrefix := strings.Cut(name, "/")
	isAnnotation := hasPrefix && strings.Contains(prefix, ".")
	isChecksum := prefix == "checksum"
	if isAnnotation || isChecksum {
		name = unprefixed
	}

	words := splitWords(name)
	if len(words) == 0 {
		return nameInfo{}
	}

	info := nameInfo{lastWord: words[len(words)-1]}
	switch {
	case isChecksum || isReferenceName(name, words):
		info.isReference = true
		info.isSetting = true
	case isCredentialNamedLikeSetting(words):
		info.evidence = doubtful
	case info.lastWord == "json" || info.lastWord == "database":
		// These usually end a setting, but not in credentialsJson or PASSWORD_OF_DATABASE.
		info.isSetting = true
		info.evidence = min(classifyWords(name, words), ifRandom)
	case isSettingWord(info.lastWord):
		info.isSetting = true
	default:
		info.evidence = classifyWords(name, words)
	}

	// An annotation names a Secret far more often than it holds a credential.
	mayNameSecret := info.evidence == doubtful || info.lastWord == "secret"
	if isAnnotation && mayNameSecret {
		info.evidence = ifRandom
	}

	return info
}

// classifyWords returns the evidence from the words of a name.
func classifyWords(name string, words []string) evidence {
	lastWord := words[len(words)-1]
	switch {
	case lastWord == "cookie" && slices.Contains(words, "erlang"):
		return certain
	case lastWord == "pat": // A personal access token, as in GITHUB_PAT.
		return ifRandom
	case !mentionsCredential(name):
		return harmless
	}

	if result, recognized := classifyLastWord(words); recognized {
		return result
	}

	// An earlier word is weaker evidence, as in PASSWORD_ADMIN.
	for end := len(words) - 1; end > 0; end-- {
		if result, _ := classifyLastWord(words[:end]); result >= doubtful {
			return doubtful
		}
	}

	return harmless
}

// classifyLastWord returns the evidence from the last word and the qualifier before it.
// recognized is false if the last word says nothing about credentials either way.
func classifyLastWord(words []string) (result evidence, recognized bool) {
	word := words[len(words)-1]
	singular := strings.TrimSuffix(word, "s")
	qualifier := ""
	if len(words) > 1 {
		qualifier = words[len(words)-2]
	}

	switch {
	case onlyResemblesCredential(qualifier, word):
		return harmless, true
	case word == "tokens": // This may still be a count.
		return doubtful, true
	case hasAnySuffix(singular, "password", "passwd", "passphrase", "pwd", "token"):
		return certain, true
	case strings.HasSuffix(word, "pass"), word == "pw", word == "psk", word == "masterauth":
		return certain, true
	case strings.HasSuffix(singular, "secret"):
		return classifySecretWord(qualifier, word), true
	case strings.HasSuffix(singular, "key"):
		return classifyKeyWord(qualifier, word), true
	case hasAnySuffix(singular, "credential", "cred", "authorization", "salt"):
		return doubtful, true
	case word == "auth":
		return ifRandom, true
	}

	return harmless, false
}

// onlyResemblesCredential recognizes harmless names that end like a credential, such as cost_per_token.
func onlyResemblesCredential(qualifier, word string) bool {
	switch word {
	case "onepassword", "bypass", "compass":
		return true
	case "pass":
		return nginxModule.MatchString(qualifier)
	case "tokens":
		return tokenCountQualifier.MatchString(qualifier)
	case "token":
		return qualifier == "per"
	}
	return false
}

// classifySecretWord handles a word that ends in "secret" or "secrets". It can mean a credential, as in
// clientSecret, or the name of a Kubernetes Secret, as in tlsSecret.
func classifySecretWord(qualifier, word string) evidence {
	prefix, isPlural := strings.CutSuffix(word, "secrets")
	prefix = strings.TrimSuffix(prefix, "secret")
	if prefix != "" {
		qualifier = prefix // The name is written as one word.
	}

	switch {
	case isPlural && qualifier == "env":
		return doubtful
	case isPlural && qualifier == "shared": // shared-secrets is a component of GitLab's chart.
		return harmless
	case secretObjectQualifier.MatchString(qualifier):
		return ifRandom
	}

	isAmbiguous := isPlural || slices.Contains([]string{"auth", "admin", "ssh", "account", "license"}, qualifier)
	if !isAmbiguous && credentialQualifier.MatchString(qualifier) {
		return certain
	}
	return doubtful
}

// classifyKeyWord handles a word that ends in "key" or "keys".
func classifyKeyWord(qualifier, word string) evidence {
	singular := strings.TrimSuffix(word, "s")
	if prefix := strings.TrimSuffix(singular, "key"); prefix != "" {
		switch {
		case credentialQualifier.MatchString(prefix): // apikey
			return certain
		case strings.HasSuffix(prefix, "secret"):
			return doubtful
		default: // An unrelated word, such as valkey.
			return harmless
		}
	}

	switch {
	case credentialQualifier.MatchString(qualifier): // API_KEY
		return certain
	case qualifier == "", word == "keys", lookupKeyQualifier.MatchString(qualifier): // topologyKey
		return ifRandom
	default:
		return doubtful
	}
}

// mentionsCredential is a cheap filter that spares most names and texts the slower tests.
func mentionsCredential(text string) bool {
	fragments := []string{"pass", "pw", "token", "secret", "key", "cred", "auth", "salt", "psk", "sig"}
	return containsAnyOf(strings.ToLower(text), fragments)
}

// isReferenceName reports whether a name selects or refers to something, like secretKeyRef or existingSecret.
func isReferenceName(name string, words []string) bool {
	switch words[len(words)-1] {
	case "ref", "refs", "selector", "selectors", "tolerations", "affinity", "labels", "limits", "requests":
		return true
	}

	// existingPassword holds the password itself.
	namesExistingObject := slices.Contains(words, "existing") && name != "existingPassword"
	return namesExistingObject || name == "secretKeys"
}

// isCredentialNamedLikeSetting recognizes the exceptions to isSettingWord, such as secret_id and secretEnv.
func isCredentialNamedLikeSetting(words []string) bool {
	endsWith := func(suffix ...string) bool {
		return len(words) >= len(suffix) && slices.Equal(words[len(words)-len(suffix):], suffix)
	}
	return endsWith("secret", "id") ||
		endsWith("secret", "env") ||
		endsWith("secret", "environment") ||
		endsWith("access", "key", "id")
}

// isSettingWord reports whether a name that ends in word describes or locates something instead of holding a
// credential, as in secretName, tokenURL and PASSWORD_FILE. It runs for every key of a repository, so a regular
// expression would be too slow.
func isSettingWord(word string) bool {
	// These words do not form a plural by adding "s".
	switch word {
	case "policy", "policies", "strategy", "strategies", "repository", "repositories", "registry", "registries",
		"directory", "directories", "property", "properties", "expiry", "expiries", "address", "addresses",
		"class", "js", "affinity", "enabled", "create":
		return true
	}

	switch strings.TrimSuffix(word, "s") {
	// Names and descriptions.
	case "name", "hostname", "username", "filename", "namespace", "user", "email", "id", "description", "title",
		"label", "annotation", "resource", "image", "tag", "digest", "chart":
		return true
	// Options.
	case "kind", "type", "version", "mode", "method", "protocol", "scheme", "format", "level", "driver",
		"provider", "backend", "engine", "store", "algorithm", "alg", "encoding", "operator", "effect",
		"header", "field", "prefix", "suffix", "pattern", "regex", "template", "command", "locale", "separator":
		return true
	// Access control.
	case "action", "verb", "group", "role", "scope", "audience", "issuer", "claim", "realm":
		return true
	// Locations.
	case "host", "port", "domain", "server", "endpoint", "url", "uri", "addr", "ip", "cidr", "region", "zone",
		"bucket", "project", "cluster", "database", "service", "path", "file", "dir", "folder", "mount",
		"volume", "location", "source", "target", "env", "environment", "stdin", "keyout":
		return true
	// Sizes and times.
	case "length", "size", "count", "limit", "strength", "ttl", "age", "timeout", "interval", "period", "duration",
		"lifetime", "expiration", "second", "minute", "day", "date", "time", "schedule", "tz", "timezone":
		return true
	// File types and public certificates.
	case "yaml", "yml", "json", "toml", "ini", "conf", "cfg", "xml", "sh", "py", "rb", "lua", "erb", "tpl",
		"crt", "cert", "certificate", "ca", "pub":
		return true
	}

	return false
}

// splitWords splits a name into lowercase words, and drops all characters but letters.
// Both dbPass and DB_PASS become "db" and "pass".
func splitWords(name string) []string {
	// Most names are a single lowercase word.
	isNotLowercase := func(r rune) bool { return r < 'a' || r > 'z' }
	if name != "" && !strings.ContainsFunc(name, isNotLowercase) {
		return []string{name}
	}

	const roomForSpaces = 4
	var spaced strings.Builder
	spaced.Grow(len(name) + roomForSpaces)

	previousIsLower := false
	for _, r := range name {
		if unicode.IsUpper(r) && previousIsLower {
			spaced.WriteByte(' ')
		}
		previousIsLower = unicode.IsLower(r)

		if unicode.IsLetter(r) {
			spaced.WriteRune(unicode.ToLower(r))
		} else {
			spaced.WriteByte(' ')
		}
	}

	return strings.Fields(spaced.String())
}

func hasAnySuffix(text string, suffixes ...string) bool {
	return slices.ContainsFunc(suffixes, func(suffix string) bool { return strings.HasSuffix(text, suffix) })
}

func containsAnyOf(text string, parts []string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}
