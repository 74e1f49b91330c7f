package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// newMasker knows the secrets of both revisions.
func (c *Comparison) newMasker() *diff.Masker {
	entries := slices.Concat(c.Base.Entries, c.Head.Entries)
	changed := slices.DeleteFunc(slices.Clone(entries), func(e *lint.Entry) bool { return e.State == lint.Unchanged })
	return diff.NewMasker(lint.Secrets(entries...).With(lint.SecretValues(changed...)))
}
