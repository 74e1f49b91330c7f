package diffreport

import (
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// A warning that something was not checked gets its own section. An error stays among the hazards.
func TestUncheckedPartsAreListedApartFromHazards(t *testing.T) {
	incomplete := []compare.Hazard{
		{Severity: "error", Code: "RenderFailed", Incomplete: true},
		{Severity: "warning", Code: "ChartPending", Incomplete: true},
	}
	repeated := slices.Repeat([]compare.Hazard{{Severity: "warning", Code: "APIDeprecated"}}, 8)
	diff := &compare.Diff{Hazards: slices.Concat(incomplete, repeated)}

	for _, format := range []string{"markdown", "html"} {
		t.Run(format, func(t *testing.T) {
			var report strings.Builder
			if err := Write(&report, format, diff, Options{}); err != nil {
				t.Fatalf("writing the report: %v", err)
			}

			hazards, unchecked, _ := strings.Cut(report.String(), "Not checked")
			for _, want := range []string{"1 error, 1 warning, 1 not checked", "RenderFailed", "8 times"} {
				if !strings.Contains(hazards, want) {
					t.Errorf("hazards section = %q, want it to contain %q", hazards, want)
				}
			}
			if strings.Contains(hazards, "ChartPending") {
				t.Errorf("hazards section = %q, want it without ChartPending", hazards)
			}
			if want := "ChartPending"; !strings.Contains(unchecked, want) {
				t.Errorf("unchecked section = %q, want it to contain %q", unchecked, want)
			}
		})
	}
}
