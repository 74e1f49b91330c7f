package compare

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// newMasker knows the secrets of both revisions.
func (c *Comparison) newMasker() *diff.Masker {
	entries := slices.Concat(c.Base.Entries, c.Head.Entries)
	changed := slices.DeleteFunc(slices.Clone(entries), func(e *lint.Entry) bool { return e.State == lint.Unchanged })
	return diff.NewMasker(lint.Secrets(entries...).With(lint.SecretValues(changed...)))
}

func (e Edit) setsSecret() bool { return e.Origin.Sensitive || values.NamesCredential(e.value.Path) }

// masksInPlace reports whether a field is a text of several lines in which the Masker finds a secret value, in both revisions.
// The rest of it can then be shown. A secret may also be too short to search for, or encoded by the chart.
func (c *Comparison) masksInPlace(f, secret diff.Field) bool {
	found := func(field, value any) bool {
		if value == nil {
			return true
		}
		text, _ := field.(string)
		wanted := fmt.Sprint(value)
		return strings.Contains(text, "\n") && strings.Contains(text, wanted) && !strings.Contains(c.Masker().Known(text), wanted)
	}
	return found(f.Before, secret.Before) && found(f.After, secret.After)
}
