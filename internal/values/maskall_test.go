package values

import (
	"reflect"
	"strings"
	"testing"
)

func TestMaskAllReachesEveryStringAndCopies(t *testing.T) {
	type code string
	type part struct {
		Name string
		Kind string `mask:"-"`
	}
	type output struct {
		Code    code
		Text    string
		One     *part
		Several []part
		Lists   [][]string
		Empty   []string
		Count   int
	}
	with := func(text string) output {
		return output{"a", text, &part{text, "a"}, []part{{text, "a"}}, [][]string{{text}, nil}, []string{}, 1}
	}
	given := with("a")
	if got := MaskAll(given, strings.ToUpper); !reflect.DeepEqual(got, with("A")) {
		t.Errorf("got %+v", got)
	}
	if !reflect.DeepEqual(given, with("a")) {
		t.Errorf("the argument has become %+v", given)
	}
}
