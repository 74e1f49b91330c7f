package build

import (
	"bytes"
	"errors"
	"slices"
	"sort"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// FirstBadLine returns the number and the text of the line with which a document starts to have a
// problem, 0 if that is not known. For these problems the parser names a line before or after it.
func FirstBadLine(text []byte, problem string) (int, []byte) {
	if !slices.Contains([]string{
		"did not find expected key",
		"did not find expected '-' indicator",
		"could not find expected ':'",
		"mapping values are not allowed in this context",
	}, problem) {
		return 0, nil
	}

	lines := slices.Collect(bytes.Lines(text))
	i := sort.Search(len(lines), func(i int) bool {
		_, err := values.Decode(bytes.Join(lines[:i+1], nil))
		syntax, ok := errors.AsType[*values.SyntaxError](err)
		return ok && syntax.Problem == problem
	})
	if i == len(lines) {
		return 0, nil
	}
	// A key whose colon is followed by a no-break space is plain text, which the parser refuses only on the next line.
	if i > 0 && bytes.Contains(lines[i-1], []byte(":\u00a0")) {
		i--
	}

	return i + 1, lines[i]
}
