package diffreport

import (
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

func TestGapsStandApartFromHazards(t *testing.T) {
	d := &compare.Diff{Hazards: append([]compare.Hazard{
		{Severity: "error", Code: "RenderFailed", Incomplete: true}, {Severity: "warning", Code: "ChartPending", Incomplete: true},
	}, slices.Repeat([]compare.Hazard{{Severity: "warning", Code: "APIDeprecated"}}, 8)...)}
	for _, format := range []string{"markdown", "html"} {
		var out strings.Builder
		if err := Write(&out, format, d, Options{}); err != nil {
			t.Fatal(err)
		}
		hazards, gaps, _ := strings.Cut(out.String(), "Not checked")
		for _, want := range []string{"1 error, 1 warning, 1 not checked", "RenderFailed", "8 times"} {
			if !strings.Contains(hazards, want) || strings.Contains(hazards, "ChartPending") || !strings.Contains(gaps, "ChartPending") {
				t.Errorf("want %q before the gaps:\n%s", want, out.String())
			}
		}
	}
}
