package values

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
)

// Helm's own loader gives the expected values, and decides which files are errors.
func TestDecodeFileAgreesWithHelm4(t *testing.T) {
	tests := []struct {
		name string
		file string
	}{
		{name: "an empty file"},
		{name: "only a separator", file: "---"},
		{name: "one document", file: "a: 1"},
		{name: "a comment before the first separator", file: "# c\n---\na: 1\n"},
		{name: "documents that merge", file: "a: {b: 1, c: 2}\n---\na: {b: null}\n--- # c\nd: [1]\n---\n"},
		{name: "Windows line endings", file: "a: 1\r\n---\r\na: {b: 2}\r\n"},
		{name: "a block without a final newline", file: "a: |\n  last"},
		{name: "a separator inside a block", file: "a: |\n  ---\n  b\n"},
		{name: "content on the line of a separator", file: "--- {a: 1}"},
		{name: "a document that is a list", file: "a: 1\n---\n- b"},
		{name: "an alias into an earlier document", file: "a: &x 1\n---\nb: *x"},
		{name: "an end-of-document marker", file: "a: 1\n...\n---\nb: 2"},
		{name: "a byte order mark before a key", file: "\xef\xbb\xbfa: 1\n"},
		{name: "a byte order mark before a separator", file: "\xef\xbb\xbf---\na: 1\n"},
		{name: "little-endian UTF-16", file: "\xff\xfea\x00:\x00 \x001\x00\n\x00"},
		{name: "big-endian UTF-16", file: "\xfe\xff\x00a\x00:\x00 \x001\x00\n"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			want, helmErr := loader.LoadValues(strings.NewReader(tt.file))

			got, err := DecodeFile([]byte(tt.file))

			if (err != nil) != (helmErr != nil) {
				t.Errorf("DecodeFile(%q) error = %v, Helm's error = %v; want both or neither", tt.file, err, helmErr)
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("DecodeFile(%q) (-Helm +ours):\n%s", tt.file, diff)
			}
		})
	}
}

func TestASyntaxErrorInALaterDocumentHasItsLineInTheWholeFile(t *testing.T) {
	const file = `a: 1
---
b: 1
c: d: e
`

	_, err := DecodeFile([]byte(file))

	syntaxErr, ok := errors.AsType[*SyntaxError](err)
	if !ok {
		t.Fatalf("DecodeFile() error = %v, want a *SyntaxError", err)
	}
	if syntaxErr.Line != 4 {
		t.Errorf("line of the error = %d, want 4", syntaxErr.Line)
	}
}
