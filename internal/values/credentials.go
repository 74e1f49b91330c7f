package values

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

// place is where a value stands in an object or in chart values. It is the one rule that says what
// a credential is: the data of a Secret, a value named like a credential, and what has the form of
// one inside a string (see place.inText).
type place struct {
	name
	// key is the last key as it is written, and parent the last word of the one before.
	key, parent string
	// ofSecret says that the object is a Secret or a patch of one.
	ofSecret bool
	// ofWebhookPolicy says that the object is a WebhookPolicy of Harbor, or a patch of one.
	ofWebhookPolicy bool
	// secretData says that all values here are secret, and encoded that they are in base64.
	secretData, encoded bool
	// binary says that they are the binaryData of a ConfigMap.
	binary bool
	// schema says that this describes values and has none.
	schema bool
	// inherited counts the keys since the one that names a credential.
	inherited int
	// depth counts the documents inside strings that lead here.
	depth int
}

// placeOf returns the place of a path. The root, which may be nil, has the entries beside the path.
func placeOf(root any, path Path) place {
	var p place
	for _, key := range path {
		if list, ok := root.([]any); ok {
			i, _ := strconv.Atoi(key)
			p = p.item(list, i)
		} else {
			table, _ := root.(map[string]any)
			p = p.entry(table, key)
		}
		root, _ = child(root, key)
	}
	return p
}

// entry returns the place of an entry of a map.
func (p place) entry(table map[string]any, key string) place {
	isSecret := strings.EqualFold(textOf(table["kind"]), "Secret")
	p.ofSecret = p.ofSecret || isSecret || textOf(At(table["target"], "kind")) == "Secret"
	p.ofWebhookPolicy = p.ofWebhookPolicy || textOf(table["kind"]) == "WebhookPolicy" ||
		textOf(At(table["target"], "kind")) == "WebhookPolicy"
	has := func(keys ...string) bool {
		return slices.ContainsFunc(keys, func(key string) bool { return table[key] != nil })
	}
	if key == "value" {
		return p.value(table)
	}

	next := p.below(key)
	if isSecret && has("metadata") &&
		!slices.Contains([]string{"apiVersion", "kind", "metadata", "type", "sops"}, key) {
		next.secretData = true // Data with a wrong key or indentation, which a finding will point at.
	}

	pointsAtKey := key == "key" && has("name", "secret", "secretName", "path", "property", "operator", "value")
	pointsAtSecret := key == "secret" && p.evidence >= doubtful && has("key") && !looksRandom(textOf(table[key])) &&
		CanNameSecret(textOf(table[key]))
	if pointsAtKey || pointsAtSecret || (key == "secretKey" && has("remoteRef", "secretName")) {
		next.evidence = min(next.evidence, ifRandom)
		next.setting = true
	}

	return next
}

// value returns the place of the entry "value". A variable, a Helm parameter and a JSON patch name
// it in an entry beside it.
func (p place) value(table map[string]any) place {
	if pointer, ok := strings.CutPrefix(textOf(table["path"]), "/"); ok {
		for step := range strings.SplitSeq(pointer, "/") {
			p = p.below(strings.ReplaceAll(step, "~1", "/"))
		}
		return p
	}

	for _, key := range []string{"name", "key"} {
		if text := textOf(table[key]); text != "" {
			p = p.below(text)
			p.key = "value"
			return p
		}
	}

	p.key = "value"
	return p
}

// below returns the place under a key. What is under the name of a credential is doubtful, unless
// its own name says more.
func (p place) below(key string) place {
	if p.schema || key == "openAPIV3Schema" {
		return place{schema: true, name: name{setting: true}}
	}

	next := p
	next.name = nameOf(key)
	next.key = key
	next.parent = p.last
	next.inherited = 0
	next.reference = next.reference || p.reference
	switch {
	case next.last == "": // An index.
		return p
	case p.secretData:
	case key == "stringData", key == "encryptedData", key == "data" && p.ofSecret:
		next.secretData = true
		next.encoded = key == "data"
	case key == "binaryData":
		next.binary = true
	case p.binary && slices.Contains([]string{"jks", "p", "pfx", "keystore", "keytab"}, next.last): // The words of "a.p12" end in "p".
		next.evidence = certain
	case p.reference:
		next.setting = true
		if next.evidence == doubtful {
			next.evidence = harmless
		}
		next.evidence = min(next.evidence, doubtful)
	case next.evidence >= doubtful:
	case p.last == "passwords", p.last == "tokens", p.last == "secrets" && key == "database" && p.evidence >= doubtful,
		p.evidence >= doubtful && !next.setting, key == "key" && credentialQualifier.MatchString(p.last):
		next.evidence = doubtful
		next.inherited = p.inherited + 1
	}

	return next
}

// item returns the place of an item of a list, which in a list of arguments may follow a flag such as --db-password.
func (p place) item(list []any, i int) place {
	if p.evidence == certain && !strings.HasSuffix(p.last, "s") { // A list under "id_token" has its claims.
		p.evidence = doubtful
		p.inherited = 2
	}
	if i < 1 || i >= len(list) {
		return p
	}
	flag := textOf(list[i-1])
	if strings.HasPrefix(flag, "-") && !strings.ContainsAny(flag, "= ") && !strings.HasPrefix(textOf(list[i]), "--") {
		p.name = nameOf(flag)
		p.inherited = 0
	}
	return p
}

// about returns the evidence that a scalar as a whole is a credential.
func (p place) about(text string) evidence {
	if !p.secretData {
		return p.aboutSetting(text)
	}

	// A Secret also holds hosts, users and settings, which stand in other objects as well. The path of a URL may be a token.
	_, address, _ := strings.Cut(text, "://")
	switch {
	case strings.Contains(text, "BEGIN CERTIFICATE") && !strings.Contains(text, "PRIVATE KEY"):
		return harmless
	case strings.Contains(strings.TrimSuffix(address, "/"), "/"), strings.Contains(text, "\n"), looksRandom(text):
		return max(p.evidence, doubtful)
	case p.setting:
		return harmless
	}

	return max(p.evidence, doubtful).about(text)
}

// aboutSetting is about for a value outside the data of a Secret.
func (p place) aboutSetting(text string) evidence {
	found := p.evidence.about(text)
	mayNameOne := p.key == "secret" || p.key == "secrets"
	switch {
	case p.inherited > 1 && identifier.MatchString(text): // Far below "secrets", a word says how they are made or used.
		return harmless
	case p.key == "secret" && mentionsCredential(p.parent) && !CanNameSecret(text): // The password stands in place of the name.
		return certain.about(text)
	case p.last == "auth" && p.evidence == ifRandom && userAndPassword.MatchString(text):
		return doubtful
	case p.key == "secret" && p.evidence == doubtful && credentialQualifier.MatchString(p.parent) && passphrase.MatchString(text):
		return doubtful
	case found == doubtful && mayNameOne && !credentialQualifier.MatchString(p.parent) && hyphenatedWords.MatchString(text):
		return nameOrSecret
	}

	return found
}

// visit calls a function for each scalar of a value, and for each key.
func (p place) visit(value any, scalar func(place, any), key func(string)) {
	switch v := value.(type) {
	case nil, bool:
	case map[string]any:
		for k, below := range v {
			key(k)
			if next := p.entry(v, k); !next.schema {
				next.visit(below, scalar, key)
			}
		}
	case []any:
		for i, below := range v {
			p.item(v, i).visit(below, scalar, key)
		}
	default:
		scalar(p, v)
	}
}

// textOf returns a scalar as text, and "" for anything else.
func textOf(value any) string {
	switch v := value.(type) {
	case string:
		return v
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	case int, int64:
		return fmt.Sprint(v)
	case scalarNode:
		return v.Value
	}
	return ""
}

// NamesCredential reports whether the path of a value says by itself that it is a credential.
func NamesCredential(path Path) bool {
	p := placeOf(nil, path)
	return p.secretData || p.evidence >= certain || (p.inherited == 1 && strings.HasSuffix(p.parent, "s"))
}

// CanNameSecret reports whether a Secret can have a name, or may once its variables and templates are replaced.
func CanNameSecret(text string) bool {
	return len(validation.IsDNS1123Subdomain(text)) == 0 || Unknown(text) || strings.Contains(text, "{{") ||
		placeholder.MatchString(text)
}
