package diff

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Masked replaces a secret.
const Masked = values.Mask

// Masker prints the fields of a diff without secrets.
type Masker struct{ secrets values.Redactor }

// NewMasker returns a Masker.
func NewMasker(secrets values.Redactor) *Masker { return &Masker{secrets} }

// Value returns the printable form of a chart value.
func (m *Masker) Value(path values.Path, value any) string {
	return values.Printable(path, m.secrets.Value(nil, path, value), values.Origin{ForOwner: true})
}

// field returns both states of a field of an object of some kind.
func (m *Masker) field(kind string, f Field) (before, after any) {
	one := func(root map[string]any, path values.Path, value any) any {
		if root == nil {
			root = map[string]any{"kind": kind}
		}
		// What SOPS adds changes with every edit, and tells a reader nothing.
		hidden := f.Secret || slices.Contains(path, "sops")
		return replaceIf(f.Key(), m.secrets.Value(root, path, value), func(key string, scalar any) bool {
			return hidden || isChecksum(key, scalar)
		})
	}
	if f.roots == nil {
		return one(nil, f.OldPath, f.Before), one(nil, f.Path, f.After)
	}

	return one(f.roots.before, f.OldPath, f.Before), one(f.roots.after, f.Path, f.After)
}

// WithoutChecksums returns a copy of an object with its checksums masked. One lets a reader test
// guesses of the secret behind it.
func WithoutChecksums(content map[string]any) map[string]any {
	out, _ := replaceIf("", content, isChecksum).(map[string]any)
	return out
}

func replaceIf(key string, value any, hidden func(key string, scalar any) bool) any {
	switch v := value.(type) {
	case nil:
		return nil
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, child := range v {
			out[key] = replaceIf(key, child, hidden)
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			out[i] = replaceIf(key, item, hidden)
		}
		return out
	}

	if hidden(key, value) {
		return Masked
	}

	return value
}
