package definition_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

func TestWritingTheAdvisedShapeCorrectsAFieldInOneEdit(t *testing.T) {
	tests := []struct {
		name  string
		wrong string
		// corrected has the word ADVICE where the user copies the advised value.
		corrected string
	}{
		{name: "a version as a string", wrong: "  version: 10.3.0", corrected: "  version: ADVICE"},
		{name: "no version", wrong: "  edition: ee", corrected: "  version: ADVICE"},
		{
			name:      "a version without a type",
			wrong:     "  version: {version: 10.3.0}",
			corrected: "  version: {version: 10.3.0, type: ADVICE}",
		},
		{
			name:      "a host in place of nested maps",
			wrong:     static + "  postgresql: db",
			corrected: static + "  postgresql: ADVICE",
		},
		{
			name:      "a name in place of a list item",
			wrong:     static + "  chart: {valuesFrom: [settings]}",
			corrected: static + "  chart: {valuesFrom: [ADVICE]}",
		},
	}

	set := build.Definitions(t)
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			faults := set.Check(t.Context(), core(t, tt.wrong), nil)
			if len(faults) != 1 {
				t.Fatalf("findings = %v, want one", told(faults))
			}

			corrected := strings.Replace(tt.corrected, "ADVICE", advisedValue(t, faults[0].Remedy), 1)

			if got := set.Check(t.Context(), core(t, corrected), nil); len(got) > 0 {
				t.Errorf("findings of %q = %v, want none", corrected, told(got))
			}
		})
	}
}

// advisedValue copies the value from a piece of advice. It fills in each string, and takes the first of any choices.
func advisedValue(t *testing.T, advice string) string {
	t.Helper()
	value := regexp.MustCompile(`\{.*\}|one of \w+`).FindString(advice)
	if value == "" {
		t.Fatalf("advice = %q, want a value to copy", advice)
	}

	value = strings.TrimPrefix(value, "one of ")
	value = strings.ReplaceAll(value, "<string>", "example")
	return regexp.MustCompile(`<(\w+)\|[^>]*>`).ReplaceAllString(value, "$1")
}
