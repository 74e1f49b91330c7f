package gitops

import (
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ValuesFiles is the kind of result under which a memo.Cache counts the values files that were decoded.
const ValuesFiles = "decoded values file"

// valuesFile decodes a values file once for all releases, clusters and revisions. The caller may change the result.
func (c *Cache) valuesFile(text []byte, helm3 bool) (map[string]any, error) {
	decode := values.DecodeFile
	if helm3 { // It takes only the first document.
		decode = values.Decode
	}
	if c == nil {
		return decode(text)
	}

	type decoded struct {
		tree map[string]any
		err  error
	}
	file := memo.Shared(c.Memo, ValuesFiles, memo.Sum(text, helm3), func() (decoded, bool) {
		tree, err := decode(text)
		return decoded{tree, err}, true
	})
	if file.tree == nil {
		return nil, file.err
	}

	return values.DeepCopy(file.tree), file.err
}

// duplicates returns the keys that a values file sets twice.
func (c *Cache) duplicates(text []byte) []values.Duplicate {
	if c == nil {
		return values.Duplicates(text)
	}
	return memo.Shared(c.Memo, "repeated keys", memo.Sum(text), func() ([]values.Duplicate, bool) {
		return values.Duplicates(text), true
	})
}
