package gitops

import (
	"cmp"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ValuesFiles is the category under which a memo.Cache stores and counts decoded values files.
const ValuesFiles = "decoded values file"

// These constants name the argument of values.ReferenceTree that says whether findings must hide a file's values.
const (
	sensitive    = true
	notSensitive = false
)

// decodedValuesFile is the cached result of decoding a values file.
type decodedValuesFile struct {
	tree map[string]any
	err  error
}

// valuesFile decodes a Helm values file. Many releases, clusters and revisions share the same files, so the result is
// cached by content, unless c is nil. The caller gets its own copy and may modify it.
func (c *Cache) valuesFile(text []byte, helm3 bool) (map[string]any, error) {
	decode := values.DecodeFile
	if helm3 {
		decode = values.Decode // Helm 3 reads only the first YAML document of a file.
	}
	if c == nil {
		return decode(text)
	}

	key := memo.Sum(text, helm3)
	decoded := memo.Shared(c.Memo, ValuesFiles, key, func() (file decodedValuesFile, repeatable bool) {
		tree, err := decode(text)
		return decodedValuesFile{tree: tree, err: err}, true
	})
	if decoded.tree == nil {
		return nil, decoded.err
	}

	return values.DeepCopy(decoded.tree), decoded.err
}

// duplicates returns the keys that a values file sets more than once. The result is cached by content, unless c is nil.
func (c *Cache) duplicates(text []byte) []values.Duplicate {
	if c == nil {
		return values.Duplicates(text)
	}

	return memo.Shared(c.Memo, "repeated keys", memo.Sum(text), func() (keys []values.Duplicate, repeatable bool) {
		return values.Duplicates(text), true
	})
}

// invalidValuesFileFault returns the error for a file that cannot be read as values.
// field is the field that refers to the file, and may be empty.
func invalidValuesFileFault(field, file, message string, cause error) finding.Fault {
	fault := chartcheck.Fault(finding.Error, finding.ValuesReferenceInvalid, "", message)
	fault.Remedy = adviseInvalidValues(cause)
	return fault.At(values.InFile(field, file, ""))
}

// adviseInvalidValues returns the advice for a text that cannot be read as values.
func adviseInvalidValues(cause error) string {
	return cmp.Or(values.SyntaxRemedy(cause), "correct it, so that it can be read as a YAML map of values")
}
