package values

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

// place describes where a value is located in a Kubernetes object or in chart values, in order to decide whether
// the value must be masked in output. Three things count as a credential:
//
//   - the data of a Secret,
//   - a value that is named like a credential, such as dbPass,
//   - a part of a string that has the format of a credential (see findInText).
//
// The zero place is the root of a document. The methods mapEntry and listItem descend one level.
type place struct {
	// nameInfo classifies the value's name, adjusted for the keys above and beside it.
	nameInfo
	// key is the value's own key, as it is written.
	key string
	// parentWord is the last word of the key one level up.
	parentWord string

	// inSecret means that the object is a Secret, or a patch of a Secret.
	inSecret bool
	// inWebhookPolicy means that the object is a Harbor WebhookPolicy, or a patch of one.
	inWebhookPolicy bool
	// inSecretData means that all values here are secret, as under stringData.
	inSecretData bool
	// isEncoded means that the secret data is in base64.
	isEncoded bool
	// inBinaryData means that the values are the binaryData of a ConfigMap.
	inBinaryData bool
	// inSchema marks an OpenAPI schema, which describes values and contains none.
	inSchema bool

	// inheritedLevels counts the keys below the key that named a credential. It is 1 at passwords.database.
	inheritedLevels int
	// documentDepth counts the strings that were parsed as YAML or JSON on the way here.
	documentDepth int
}

// distantLevels is the value of inheritedLevels from which a plain word no longer counts as a credential.
const distantLevels = 2

// NamesCredential reports whether a path alone shows that its value is a credential, as auth.token does.
func NamesCredential(path Path) bool {
	p := placeOf(nil, path)
	isBelowPlural := p.inheritedLevels == 1 && strings.HasSuffix(p.parentWord, "s") // passwords.database
	return p.inSecretData || p.evidence >= certain || isBelowPlural
}

// CanNameSecret reports whether a text is a valid name for a Secret, or may become one once its variables and
// templates are replaced.
func CanNameSecret(text string) bool {
	if len(validation.IsDNS1123Subdomain(text)) == 0 {
		return true
	}
	return Unknown(text) || strings.Contains(text, "{{") || placeholder.MatchString(text)
}

// placeOf returns the place at the end of a path. The root provides the sibling entries, and may be nil.
func placeOf(root any, path Path) place {
	var p place
	current := root
	for _, key := range path {
		if list, ok := current.([]any); ok {
			index, _ := strconv.Atoi(key) // A key that is not a number counts as the first item.
			p = p.listItem(list, index)
		} else {
			table, _ := current.(map[string]any)
			p = p.mapEntry(table, key)
		}
		current, _ = child(current, key)
	}
	return p
}

// walk calls visitScalar for each string and number in value, and visitKey for each map key. It skips schemas.
func (p place) walk(value any, visitScalar func(place, any), visitKey func(string)) {
	switch v := value.(type) {
	case nil, bool:
		// These cannot hold a credential.
	case map[string]any:
		for key, entry := range v {
			visitKey(key)
			if next := p.mapEntry(v, key); !next.inSchema {
				next.walk(entry, visitScalar, visitKey)
			}
		}
	case []any:
		for i, item := range v {
			p.listItem(v, i).walk(item, visitScalar, visitKey)
		}
	default:
		visitScalar(p, v)
	}
}

// mapEntry returns the place of table[key], taking the other entries of the map into account.
func (p place) mapEntry(table map[string]any, key string) place {
	kind := textOf(table["kind"])
	patchedKind := textOf(At(table["target"], "kind"))
	isSecret := strings.EqualFold(kind, "Secret")
	if isSecret || patchedKind == "Secret" {
		p.inSecret = true
	}
	if kind == "WebhookPolicy" || patchedKind == "WebhookPolicy" {
		p.inWebhookPolicy = true
	}

	if key == "value" {
		return p.valueEntry(table)
	}

	next := p.descend(key)

	// An unknown field of a Secret is probably data with a wrong key or indentation, which a finding will point at.
	if isSecret && hasAnyKey(table, "metadata") && !isPublicSecretField(key) {
		next.inSecretData = true
	}

	if p.isReferenceEntry(table, key) {
		next.evidence = min(next.evidence, ifRandom)
		next.isSetting = true
	}

	return next
}

// isReferenceEntry reports whether the siblings of an entry show that it names a Secret or a key instead of
// holding one, as in "password: {secret: gitlab-postgres, key: main}".
func (p place) isReferenceEntry(table map[string]any, key string) bool {
	switch key {
	case "key":
		return hasAnyKey(table, "name", "secret", "secretName", "path", "property", "operator", "value")
	case "secretKey":
		return hasAnyKey(table, "remoteRef", "secretName")
	case "secret":
		if p.evidence < doubtful || !hasAnyKey(table, "key") {
			return false
		}
		name := textOf(table[key])
		return !looksRandom(name) && CanNameSecret(name)
	}
	return false
}

// valueEntry returns the place of an entry called "value", whose real name is in a sibling entry.
func (p place) valueEntry(table map[string]any) place {
	// A JSON patch: {op: add, path: /spec/values/auth/password, value: x}
	if pointer, ok := strings.CutPrefix(textOf(table["path"]), "/"); ok {
		for segment := range strings.SplitSeq(pointer, "/") {
			p = p.descend(strings.ReplaceAll(segment, "~1", "/"))
		}
		return p
	}

	// An environment variable or a Helm parameter: {name: DB_PASSWORD, value: x}
	name := textOf(table["name"])
	if name == "" {
		name = textOf(table["key"])
	}
	if name != "" {
		p = p.descend(name)
	}

	p.key = "value"
	return p
}

// descend returns the place under a key, judging only by that key and the keys above it.
func (p place) descend(key string) place {
	if p.inSchema || key == "openAPIV3Schema" {
		return place{inSchema: true, isSetting: true}
	}

	name := classifyName(key)
	if name.lastWord == "" {
		return p // A key without letters, such as a list index, adds no information.
	}

	next := p
	next.nameInfo = name
	next.key = key
	next.parentWord = p.lastWord
	next.inheritedLevels = 0
	next.isReference = name.isReference || p.isReference
	if p.inSecretData {
		return next
	}

	switch {
	case key == "stringData", key == "encryptedData", key == "data" && p.inSecret:
		next.inSecretData = true
		next.isEncoded = key == "data"
	case key == "binaryData":
		next.inBinaryData = true
	case p.inBinaryData && isKeystoreExtension(name.lastWord):
		next.evidence = certain
	case p.isReference:
		// The values below a key such as secretKeyRef are names, so their own keys count for less.
		next.isSetting = true
		if name.evidence == doubtful {
			next.evidence = harmless
		} else {
			next.evidence = min(name.evidence, doubtful)
		}
	case name.evidence < doubtful && p.passesEvidenceTo(key, name):
		next.evidence = doubtful
		next.inheritedLevels = p.inheritedLevels + 1
	}

	return next
}

// passesEvidenceTo reports whether the key of p makes an entry below it a possible credential.
func (p place) passesEvidenceTo(key string, name nameInfo) bool {
	switch {
	case p.lastWord == "passwords", p.lastWord == "tokens": // passwords.database
		return true
	case p.evidence >= doubtful && !name.isSetting: // secrets.db
		return true
	case p.evidence >= doubtful && p.lastWord == "secrets" && key == "database":
		return true
	default: // encryption.key
		return key == "key" && credentialQualifier.MatchString(p.lastWord)
	}
}

// listItem returns the place of list[i].
func (p place) listItem(list []any, i int) place {
	// A list under a singular name describes the credential, as in "id_token: [preferred_username]".
	if p.evidence == certain && !strings.HasSuffix(p.lastWord, "s") {
		p.evidence = doubtful
		p.inheritedLevels = distantLevels
	}
	if i < 1 || i >= len(list) {
		return p
	}

	// In a list of arguments, the preceding flag names the item, as in [--db-password, x].
	previous := textOf(list[i-1])
	followsFlag := strings.HasPrefix(previous, "-") && !strings.ContainsAny(previous, "= ")
	if followsFlag && !strings.HasPrefix(textOf(list[i]), "--") {
		p.nameInfo = classifyName(previous)
		p.inheritedLevels = 0
	}
	return p
}

// classifyValue returns the evidence that the scalar at this place is, as a whole, a credential.
func (p place) classifyValue(text string) evidence {
	if p.inSecretData {
		return p.classifySecretData(text)
	}

	result := p.evidence.forValue(text)
	switch {
	case p.inheritedLevels >= distantLevels && identifier.MatchString(text):
		return harmless // Far below a key such as "secrets", a word only says how they are created or used.
	case p.key == "secret" && mentionsCredential(p.parentWord) && !CanNameSecret(text):
		return certain.forValue(text) // The password was written where the name of its Secret belongs.
	case p.isLogin(text), p.isPassphrase(text):
		return doubtful
	case result == doubtful && p.mayBeSecretName(text):
		return nameOrSecret
	}

	return result
}

// classifySecretData tells the credentials in a Secret from its hosts, users and settings, which appear in other
// objects too and should stay readable there.
func (p place) classifySecretData(text string) evidence {
	isPublicCertificate := strings.Contains(text, "BEGIN CERTIFICATE") && !strings.Contains(text, "PRIVATE KEY")
	if isPublicCertificate {
		return harmless
	}

	atLeastDoubtful := max(p.evidence, doubtful)

	// The path of a URL may be a token.
	_, address, _ := strings.Cut(text, "://")
	hasURLPath := strings.Contains(strings.TrimSuffix(address, "/"), "/")
	if hasURLPath || strings.Contains(text, "\n") || looksRandom(text) {
		return atLeastDoubtful
	}

	if p.isSetting {
		return harmless
	}
	return atLeastDoubtful.forValue(text)
}

// isLogin recognizes a user name with a password, as in "BASIC_AUTH: me:sunrise".
func (p place) isLogin(text string) bool {
	return p.lastWord == "auth" && p.evidence == ifRandom && userAndPassword.MatchString(text)
}

// isPassphrase recognizes a secret that reads like prose, as in "encryption: {secret: Correct horse battery}".
func (p place) isPassphrase(text string) bool {
	if p.key != "secret" || p.evidence != doubtful {
		return false
	}
	return credentialQualifier.MatchString(p.parentWord) && passphrase.MatchString(text)
}

// mayBeSecretName recognizes the likely name of a Secret, as in "storage: {secret: shop-minio-connection}".
func (p place) mayBeSecretName(text string) bool {
	if p.key != "secret" && p.key != "secrets" {
		return false
	}
	return !credentialQualifier.MatchString(p.parentWord) && hyphenatedWords.MatchString(text)
}

func isPublicSecretField(key string) bool {
	return slices.Contains([]string{"apiVersion", "kind", "metadata", "type", "sops"}, key)
}

// isKeystoreExtension tests the last word of a file name. Words have no digits, so "p" stands for ".p12".
func isKeystoreExtension(word string) bool {
	return slices.Contains([]string{"jks", "p", "pfx", "keystore", "keytab"}, word)
}

// hasAnyKey reports whether at least one of the keys has a value other than null.
func hasAnyKey(table map[string]any, keys ...string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { return table[key] != nil })
}

// textOf returns a string, a number or a YAML scalar as text. It returns "" for any other value.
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
