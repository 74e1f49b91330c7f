package diff

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Masked is the text that is printed in place of a secret.
const Masked = values.Mask

// Masker formats the values in a diff without revealing secrets, so that the diff can be shown in a CI log.
type Masker struct {
	redactor values.Redactor
}

// NewMasker returns a Masker that uses the redactor to recognize secrets.
func NewMasker(redactor values.Redactor) *Masker {
	return &Masker{redactor: redactor}
}

// Value formats the Helm value at a path for printing, with its secrets masked.
func (m *Masker) Value(path values.Path, value any) string {
	redacted := m.redactor.Value(nil, path, value)
	return values.Printable(path, redacted, values.Origin{ForOwner: true})
}

// WithoutChecksums returns a copy of an object with its checksums masked.
// The checksum of a Secret would let a reader test guesses of that Secret's content.
func WithoutChecksums(content map[string]any) map[string]any {
	masked, _ := maskScalars("", content, isChecksum).(map[string]any)
	return masked
}

// maskField returns the old and the new value of a changed field, with secrets and checksums masked.
// The kind is the kind of the object that contains the field.
func (m *Masker) maskField(kind string, field Field) (before, after any) {
	// The redactor reads the whole object for context. A Field that the caller built itself has only the kind.
	var roots objectStates
	if field.roots != nil {
		roots = *field.roots
	}
	if roots.before == nil {
		roots.before = map[string]any{"kind": kind}
	}
	if roots.after == nil {
		roots.after = map[string]any{"kind": kind}
	}

	before = m.maskValue(field, roots.before, field.OldPath, field.Before)
	after = m.maskValue(field, roots.after, field.Path, field.After)
	return before, after
}

// maskValue masks one of the two values of a field. The path leads from root to that value.
func (m *Masker) maskValue(field Field, root map[string]any, path values.Path, value any) any {
	redacted := m.redactor.Value(root, path, value)

	// The metadata that SOPS adds changes with every edit, and tells a reader nothing.
	maskAll := field.Secret || slices.Contains(path, "sops")
	return maskScalars(field.Key(), redacted, func(key string, scalar any) bool {
		return maskAll || isChecksum(key, scalar)
	})
}

// maskScalars returns a deep copy of a value in which the scalars that shouldMask selects are replaced by Masked.
// The key is the value's key in its parent map. The items of a list inherit the key of the list.
func maskScalars(key string, value any, shouldMask func(key string, scalar any) bool) any {
	switch value := value.(type) {
	case nil:
		return nil
	case map[string]any:
		masked := make(map[string]any, len(value))
		for childKey, child := range value {
			masked[childKey] = maskScalars(childKey, child, shouldMask)
		}
		return masked
	case []any:
		masked := make([]any, len(value))
		for i, item := range value {
			masked[i] = maskScalars(key, item, shouldMask)
		}
		return masked
	}

	if shouldMask(key, value) {
		return Masked
	}
	return value
}
