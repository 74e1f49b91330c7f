package flux

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// ciphertextPrefix starts every value that SOPS has encrypted.
const ciphertextPrefix = "ENC[AES256_GCM,"

// HasCiphertext reports whether a text holds a value that SOPS has encrypted.
func HasCiphertext(text string) bool { return strings.Contains(text, ciphertextPrefix) }

// IsEncryptedEnv reports whether Flux recognizes a text as an env file that SOPS has encrypted.
func IsEncryptedEnv(text string) bool { return strings.Contains(text, "sops_mac=ENC[") }

// HidesStructure reports whether the keys of a text are unknown until Flux decrypts it. An encrypted YAML file keeps
// its keys, but a single ciphertext does not, and neither do the env, INI and binary formats of SOPS.
func HidesStructure(text string) bool {
	if !HasCiphertext(text) {
		return false
	}

	isSingleValue := strings.HasPrefix(text, ciphertextPrefix)
	isINI := strings.Contains(text, "[sops]")
	if isSingleValue || isINI || IsEncryptedEnv(text) {
		return true
	}

	// The binary format is {"data": "ENC[...]", "sops": {...}}. A text that does not parse is not in that format.
	document, _ := values.Decode([]byte(text))
	return len(document) == 2 && document["sops"] != nil && HasCiphertext(values.StringAt(document, "data"))
}

// FirstUndecryptablePath returns the first value that should be encrypted but is plain or truncated, or nil.
// This happens when a key is added to an encrypted file without SOPS. Flux skips the file's checksum, but decrypting
// such a value still fails.
func FirstUndecryptablePath(object map[string]any) values.Path {
	metadata, _ := object["sops"].(map[string]any)

	// The decoded object has no comments, so a rule that depends on them cannot be followed.
	dependsOnComments := metadata["encrypted_comment_regex"] != nil || metadata["unencrypted_comment_regex"] != nil
	if metadata["mac"] == nil || dependsOnComments {
		return nil
	}

	content := maps.Clone(object)
	delete(content, "sops")

	mustBeEncrypted := encryptionRule(metadata)
	for _, value := range collectScalars(content, nil, nil) {
		isEncrypted := strings.HasPrefix(value.Text, ciphertextPrefix) && strings.Contains(value.Text, "]")
		if !isEncrypted && mustBeEncrypted(value.Keys) {
			return value.Path
		}
	}
	return nil
}

// Value is a non-empty scalar in a SOPS file.
type Value struct {
	// Text is empty for a number or a boolean.
	Text string
	Path values.Path
	// Keys is the Path without list indexes. SOPS binds a ciphertext to these keys, so a moved value fails to decrypt.
	Keys []string
}

// Ciphertexts returns the values that SOPS has encrypted. Shortened ciphertexts, as examples have them, are left out.
func Ciphertexts(object map[string]any) []Value {
	return slices.DeleteFunc(collectScalars(object, nil, nil), func(value Value) bool {
		return !wholeCiphertext.MatchString(value.Text)
	})
}

// wholeCiphertext matches a ciphertext whose iv and tag have their real lengths in base64.
var wholeCiphertext = regexp.MustCompile(`^ENC\[AES256_GCM,data:.+,iv:.{44},tag:.{24},type:\w+\]`)

// encryptionRule reads from a file's metadata which values SOPS encrypts. For example, with the encrypted_regex
// "^(data|stringData)$", it encrypts every value that has one of these keys in its path.
func encryptionRule(metadata map[string]any) func(keys []string) bool {
	pattern, matchesAreEncrypted := keyPattern(metadata)
	compiled, err := regexp.Compile(pattern)

	// SOPS always records its setting, even the default. Without a valid setting, no value is known to be encrypted.
	if pattern == "" || err != nil {
		return func([]string) bool { return false }
	}

	return func(keys []string) bool {
		matches := slices.ContainsFunc(keys, compiled.MatchString)
		return matches == matchesAreEncrypted
	}
}

// keyPattern converts the four settings by which SOPS selects keys into one regular expression.
func keyPattern(metadata map[string]any) (pattern string, matchesAreEncrypted bool) {
	if expression := values.StringAt(metadata, "encrypted_regex"); expression != "" {
		return expression, true
	}
	if expression := values.StringAt(metadata, "unencrypted_regex"); expression != "" {
		return expression, false
	}
	if suffix := values.StringAt(metadata, "encrypted_suffix"); suffix != "" {
		return regexp.QuoteMeta(suffix) + "$", true
	}
	if suffix := values.StringAt(metadata, "unencrypted_suffix"); suffix != "" {
		return regexp.QuoteMeta(suffix) + "$", false
	}
	return "", false
}

// collectScalars returns the scalars below a node, sorted by key. SOPS does not encrypt null or the empty string.
func collectScalars(node any, path values.Path, keys []string) []Value {
	if node == nil || node == "" {
		return nil
	}

	var scalars []Value
	switch children := node.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(children)) {
			childPath := append(slices.Clip(path), key)
			childKeys := append(slices.Clip(keys), key)
			scalars = append(scalars, collectScalars(children[key], childPath, childKeys)...)
		}
	case []any:
		for i, item := range children {
			itemPath := append(slices.Clip(path), strconv.Itoa(i))
			scalars = append(scalars, collectScalars(item, itemPath, keys)...)
		}
	default:
		text, _ := node.(string)
		scalars = []Value{{Text: text, Path: path, Keys: keys}}
	}
	return scalars
}
