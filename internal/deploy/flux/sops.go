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

// Undecryptable returns the first value of an object that is plain although the object's SOPS metadata says that it is encrypted.
// Flux skips the checksum of the file, but SOPS refuses such a value. The result is nil if there is none, or if comments decide.
func Undecryptable(object map[string]any) values.Path {
	metadata, _ := object["sops"].(map[string]any)
	if metadata["mac"] == nil || metadata["encrypted_comment_regex"] != nil || metadata["unencrypted_comment_regex"] != nil {
		return nil
	}
	content := maps.Clone(object)
	delete(content, "sops")
	return firstPlain(content, nil, encryptsUnder(metadata))
}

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

// firstPlain returns the path below a value. Keys are those above it, without list positions, which SOPS does not count.
func firstPlain(value any, keys []string, encrypts func([]string) bool) values.Path {
	switch v := value.(type) {
	case nil:
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if below := firstPlain(v[key], append(slices.Clip(keys), key), encrypts); below != nil {
				return append(values.Path{key}, below...)
			}
		}
	case []any:
		for i, item := range v {
			if below := firstPlain(item, keys, encrypts); below != nil {
				return append(values.Path{strconv.Itoa(i)}, below...)
			}
		}
	default:
		text, _ := v.(string)
		if v != "" && !strings.HasPrefix(text, sopsValue) && encrypts(keys) {
			return values.Path{}
		}
	}
	return nil
}
