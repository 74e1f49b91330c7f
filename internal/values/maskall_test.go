package values

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestMaskAllMasksEveryPlainStringInACopy(t *testing.T) {
	type enumeration string
	type part struct {
		Name string
		Kind string `mask:"-"`
	}
	type output struct {
		Code    enumeration
		Text    string
		One     *part
		Several []part
		Lists   [][]string
		Empty   []string
		Count   int
	}
	// outputWith puts the text wherever the mask applies. An enumeration and a tagged field are exempt.
	outputWith := func(text string) output {
		return output{
			Code:    "a",
			Text:    text,
			One:     &part{Name: text, Kind: "a"},
			Several: []part{{Name: text, Kind: "a"}},
			Lists:   [][]string{{text}, nil},
			Empty:   []string{},
			Count:   1,
		}
	}
	original := outputWith("a")

	masked := MaskAll(original, strings.ToUpper)

	if diff := cmp.Diff(outputWith("A"), masked); diff != "" {
		t.Errorf("MaskAll() (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(outputWith("a"), original); diff != "" {
		t.Errorf("MaskAll() changed its argument (-before +after):\n%s", diff)
	}
}
