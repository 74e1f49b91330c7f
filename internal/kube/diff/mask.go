package diff

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Masked replaces a secret.
const Masked = "[masked]"

// Masker prints values without the data of Secrets, known secret strings, and whatever package values takes for a credential.
type Masker struct{ known func(string) string }

// NewMasker returns a Masker. The function removes known secrets from a string.
func NewMasker(known func(string) string) *Masker { return &Masker{known: known} }

// Known removes the known secrets and inline credentials from a name or message.
func (m *Masker) Known(text string) string { return values.WithoutCredentials(m.known(text)) }

func (m *Masker) field(kind string, f Field) (before, after any) {
	hide := f.Secret || slices.ContainsFunc(f.Path, func(key string) bool { return holdsSecrets(kind, key) })
	key := f.Key()
	if key == "value" {
		key = f.item
	}
	return m.value(key, f.Before, hide), m.value(key, f.After, hide)
}

// holdsSecrets reports whether everything below a key is secret.
func holdsSecrets(kind, key string) bool {
	return key == "data" && kind == "Secret" ||
		slices.Contains([]string{"stringData", "encryptedData", "binaryData", "sops", "kubectl.kubernetes.io/last-applied-configuration"}, key)
}

func (m *Masker) value(key string, value any, hide bool) any {
	switch v := value.(type) {
	case nil:
		return nil
	case map[string]any:
		return m.table(v, hide)
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			out[i] = m.value(key, item, hide || values.FollowsCredentialFlag(v, i))
		}
		return out
	}
	text := fmt.Sprint(value)
	// A checksum lets a reader test guesses of the secret behind it.
	if hide || isChecksum(key, value) || values.NamesCredential(key) && !slices.Contains([]string{"", "true", "false"}, text) {
		return Masked
	}
	if masked := values.MaskSettings(m.known(text)); masked != text {
		return masked
	}
	return value
}

func (m *Masker) table(content map[string]any, hide bool) map[string]any {
	out := make(map[string]any, len(content))
	kind, _ := content["kind"].(string)
	for key, child := range content {
		name := key
		if key == "value" {
			name, _ = content["name"].(string)
		}
		out[key] = m.value(name, child, hide || holdsSecrets(kind, key))
	}
	return out
}
