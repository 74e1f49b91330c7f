package memo_test

import (
	"errors"
	"math"
	"reflect"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/memo"
)

func TestDecodeReturnsTheTreeThatWasEncoded(t *testing.T) {
	want := treeOfEveryType()

	got, err := memo.Decode(string(memo.Encode(want)))
	if err != nil {
		t.Fatalf("Decode() error = %v", err)
	}

	if !reflect.DeepEqual(got, want) {
		t.Errorf("Decode() = %#v, want %#v", got, want)
	}
}

func TestDecodeRefusesATruncatedEncoding(t *testing.T) {
	encoded := string(memo.Encode(treeOfEveryType()))

	for length := range len(encoded) {
		got, err := memo.Decode(encoded[:length])
		if !errors.Is(err, memo.ErrEncoding) {
			t.Fatalf("Decode() of the first %d bytes = %v, %v; want ErrEncoding", length, got, err)
		}
	}
}

func TestDecodeRefusesAnEncodedStruct(t *testing.T) {
	encoded := string(memo.Encode([]any{struct{ A int }{1}}))

	if got, err := memo.Decode(encoded); err == nil {
		t.Errorf("Decode() = %v, want an error", got)
	}
}

func TestSumGivesSimilarInputsDifferentDigests(t *testing.T) {
	argumentLists := [][]any{
		// The same letters, grouped differently.
		{"ab", "c"},
		{"a", "bc"},
		{"abc"},
		{[]any{"ab", "c"}},
		{map[string]any{"ab": "c"}},
		// The same number in different types.
		{int64(1)},
		{1.0},
		{"1"},
		// Empty values.
		{nil},
		{},
		{""},
		{false},
		// Structs that JSON cannot encode.
		{struct{ A float64 }{math.NaN()}},
		{struct{ A float64 }{math.Inf(1)}},
	}

	seen := map[memo.Digest][]any{}
	for _, arguments := range argumentLists {
		digest := memo.Sum(arguments...)
		if other, found := seen[digest]; found {
			t.Errorf("Sum(%#v) = Sum(%#v), want different digests", arguments, other)
		}
		seen[digest] = arguments
	}
}

// treeOfEveryType returns edge cases of each type that decoded YAML can hold.
func treeOfEveryType() map[string]any {
	return map[string]any{
		"":      nil,
		"yes":   true,
		"no":    false,
		"whole": float64(3),
		"text":  strings.Repeat("\xff", 300),
		"list":  []any{int64(math.MinInt64), int64(-1), int64(200), math.Inf(1), []any{}, map[string]any{}},
	}
}
