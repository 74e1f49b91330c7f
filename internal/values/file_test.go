package values

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
)

func TestDecodeFileAgreesWithHelm4(t *testing.T) {
	for _, text := range []string{
		"", "---", "a: 1", "# c\n---\na: 1\n", "a: {b: 1, c: 2}\n---\na: {b: null}\n--- # c\nd: [1]\n---\n", "a: 1\r\n---\r\na: {b: 2}\r\n",
		"a: |\n  last", "a: |\n  ---\n  b\n", "--- {a: 1}", "a: 1\n---\n- b", "a: &x 1\n---\nb: *x", "a: 1\n...\n---\nb: 2", "\xef\xbb\xbfa: 1\n",
		"\xef\xbb\xbf---\na: 1\n", "\xff\xfea\x00:\x00 \x001\x00\n\x00", "\xfe\xff\x00a\x00:\x00 \x001\x00\n",
	} {
		want, wantErr := loader.LoadValues(strings.NewReader(text))
		got, err := DecodeFile([]byte(text))
		if (err != nil) != (wantErr != nil) || !cmp.Equal(want, got) {
			t.Errorf("%q: got %v (%v), Helm has %v (%v)", text, got, err, want, wantErr)
		}
	}
}

func TestDecodeFileCountsLinesFromTheTop(t *testing.T) {
	_, err := DecodeFile([]byte("a: 1\n---\nb: 1\nc: d: e\n"))
	if syntax, ok := errors.AsType[*SyntaxError](err); !ok || syntax.Line != 4 {
		t.Errorf("got %v, want an error on line 4", err)
	}
}
