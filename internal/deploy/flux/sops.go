package flux

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// sopsValue starts every value that SOPS has encrypted.
const sopsValue = "ENC[AES256_GCM,"

// HasCiphertext reports whether a text holds a value that SOPS has encrypted.
func HasCiphertext(text string) bool { return strings.Contains(text, sopsValue) }

// IsEncryptedEnv reports whether Flux takes a text for an env file that SOPS has encrypted.
func IsEncryptedEnv(text string) bool { return strings.Contains(text, "sops_mac=ENC[") }

// HidesStructure reports whether a text is a ciphertext, or an encrypted file that is another
// document once Flux has decrypted it: one in the env, INI or binary format of SOPS.
func HidesStructure(text string) bool {
	if !HasCiphertext(text) {
		return false
	}
	if strings.HasPrefix(text, sopsValue) || IsEncryptedEnv(text) || strings.Contains(text, "[sops]") {
		return true
	}
	tree, _ := values.Decode([]byte(text))
	return len(tree) == 2 && tree["sops"] != nil && HasCiphertext(values.StringAt(tree, "data"))
}

// FirstUndecryptablePath returns the first value of an object that is plain or cut off although the object's
// SOPS metadata says that it is encrypted. Flux skips the checksum of the file, but SOPS refuses
// such a value. The result is nil if there is none, or if comments decide.
func FirstUndecryptablePath(object map[string]any) values.Path {
	metadata, _ := object["sops"].(map[string]any)
	if metadata["mac"] == nil || metadata["encrypted_comment_regex"] != nil ||
		metadata["unencrypted_comment_regex"] != nil {
		return nil
	}

	content := maps.Clone(object)
	delete(content, "sops")
	encrypts := encryptsUnder(metadata)
	for _, value := range leaves(content, nil, nil) {
		isWhole := strings.HasPrefix(value.Text, sopsValue) && strings.Contains(value.Text, "]")
		if !isWhole && encrypts(value.Keys) {
			return value.Path
		}
	}

	return nil
}

// Value is a scalar of a SOPS file that is not empty.
type Value struct {
	// Text is empty for a number or a boolean.
	Text string
	Path values.Path
	// Keys are the path without list positions. SOPS encrypts a value for them, and decrypts it under no others.
	Keys []string
}

// Ciphertexts returns the values of an object that SOPS has encrypted, but for shortened ones, which stand in for any.
func Ciphertexts(object map[string]any) []Value {
	return slices.DeleteFunc(leaves(object, nil, nil), func(value Value) bool {
		return !wholeCiphertext.MatchString(value.Text)
	})
}

var wholeCiphertext = regexp.MustCompile(`^ENC\[AES256_GCM,data:.+,iv:.{44},tag:.{24},type:\w+\]`)

// encryptsUnder returns the rule of a file: whether SOPS encrypts the value below some keys.
func encryptsUnder(metadata map[string]any) func(keys []string) bool {
	matching := func(pattern string, encrypts bool) func([]string) bool {
		compiled, err := regexp.Compile(pattern)
		return func(keys []string) bool {
			return err == nil && slices.ContainsFunc(keys, compiled.MatchString) == encrypts
		}
	}
	setting := func(key string) string { return values.StringAt(metadata, key) }
	switch {
	case setting("encrypted_regex") != "":
		return matching(setting("encrypted_regex"), true)
	case setting("unencrypted_regex") != "":
		return matching(setting("unencrypted_regex"), false)
	case setting("encrypted_suffix") != "":
		return matching(regexp.QuoteMeta(setting("encrypted_suffix"))+"$", true)
	case setting("unencrypted_suffix") != "":
		return matching(regexp.QuoteMeta(setting("unencrypted_suffix"))+"$", false)
	}

	// SOPS records its setting, the default too. Metadata without one is shortened, and does not say what is encrypted.
	return func([]string) bool { return false }
}

func leaves(tree any, path values.Path, keys []string) []Value {
	var out []Value
	switch tree := tree.(type) {
	case nil:
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(tree)) {
			out = append(out, leaves(tree[key], append(slices.Clip(path), key), append(slices.Clip(keys), key))...)
		}
	case []any:
		for i, item := range tree {
			out = append(out, leaves(item, append(slices.Clip(path), strconv.Itoa(i)), keys)...)
		}
	default:
		if text, _ := tree.(string); tree != "" {
			out = append(out, Value{text, path, keys})
		}
	}

	return out
}
