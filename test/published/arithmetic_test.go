//go:build bridge

package published_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

// These tests give a template a string to compute with. Helm's render is the judge of what the string counts as.

func TestAStringThatArithmeticReadsAsZeroIsReportedAndANumberCuresIt(t *testing.T) {
	t.Setenv("PORTCULLIS", program.Command(t)) // One build serves all benches.

	computations := []string{
		"add 1 $x", "add1 $x", "sub 10 $x", "mul $x 1000", "div $x 2", "mod $x 1000", "max 1 $x", "biggest 1 $x",
		"min $x 500", "addf 0.5 $x", "add1f $x", "subf $x 0.5", "mulf $x 1000", "divf $x 8", "maxf 0.5 $x",
		"minf $x 500", "ceil $x", "floor $x", "round $x 1", "$x | int | add 5", "$x | default 60 | mul 2",
	}
	for seed, computation := range computations {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		number := strconv.Itoa(2 + random.IntN(400))
		text := number + []string{"s", "m", "Gi", " seconds", "%"}[random.IntN(5)]

		t.Run(fmt.Sprintf("seed %d: %s with %s", seed, computation, text), func(t *testing.T) {
			bench := newFolderBench(t, writeComputingChart(t, computation))
			asZero := bench.helmResult(t, timeoutValues(`"0"`))
			if got := bench.helmResult(t, timeoutValues(text)); got.refusal != "" || got != asZero {
				t.Fatalf("Helm's result = %+v, want that of 0", got)
			}

			warnings := bench.misreadValues(t, timeoutValues(text))
			if len(warnings) != 1 || warnings[0].Remedy != "write a number" {
				t.Fatalf("warnings = %+v, want one that advises a number", warnings)
			}

			if got := bench.helmResult(t, timeoutValues(number)); got.refusal != "" || got == asZero {
				t.Errorf("Helm's result for %s = %+v, want another than that of 0", number, got)
			}
			if got := bench.misreadValues(t, timeoutValues(number)); len(got) > 0 {
				t.Errorf("warnings for %s = %+v, want none", number, got)
			}
		})
	}
}

func TestAStringThatATemplateUnderstandsIsNotReported(t *testing.T) {
	t.Setenv("PORTCULLIS", program.Command(t)) // One build serves all benches.

	tests := []struct {
		name        string
		computation string
		value       string
	}{
		{name: "digits in quotes", computation: "mul $x 2", value: `"120"`},
		{name: "a hexadecimal number", computation: "mul $x 2", value: `"0x10"`},
		{name: "a unit that is stripped", computation: `trimSuffix "s" $x | mul 2`, value: "120s"},
		{name: "a result that is rounded to 0", computation: `div (trimSuffix "Mi" $x) 1024`, value: "512Mi"},
		{name: "a value below a minimum", computation: `trimSuffix "s" $x | max 10`, value: "5s"},
		{name: "a 0 with a unit", computation: `trimSuffix "s" $x | add 5`, value: "0s"},
		{name: "a result that is not printed", computation: `$_ := mul $x 2`, value: "120s"},
		{name: "a fallback for words", computation: `ternary 30 (mul $x 2) (eq $x "auto")`, value: "auto"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			bench := newFolderBench(t, writeComputingChart(t, tt.computation))
			if got := bench.helmResult(t, timeoutValues(tt.value)); got.refusal != "" {
				t.Fatalf("Helm refuses the values: %s", got.refusal)
			}

			if got := bench.misreadValues(t, timeoutValues(tt.value)); len(got) > 0 {
				t.Errorf("warnings = %+v, want none", got)
			}
		})
	}
}

func timeoutValues(value string) []byte {
	return []byte("global: {}\ntimeout: " + value) // The judge sets global.job, which fixes the hashed names.
}

// misreadValues returns the warnings with the code ValueMisread.
func (b chartBench) misreadValues(t *testing.T, valuesYAML []byte) []printedFinding {
	t.Helper()
	return slices.DeleteFunc(b.validate(t, valuesYAML), func(found printedFinding) bool {
		return found.Code != "ValueMisread"
	})
}

// writeComputingChart returns the folder of a GitLab chart that prints a computation with $x, the value of timeout.
// It also has two objects that differ only in a number, and whose names depend on all values, as those of Jobs do.
func writeComputingChart(t *testing.T, computation string) string {
	t.Helper()
	template := `{{ $x := .Values.timeout }}
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data:
  deadline: "{{ ` + computation + ` }}"
{{ range until 2 }}
---
apiVersion: v1
kind: Secret
metadata: {name: step{{ . }}-{{ if $.Values.global.job }}fixed{{ else }}{{ toYaml $.Values | sha1sum }}{{ end }} }
stringData: {step: "{{ . }}"}
{{ end }}
`

	folder := t.TempDir()
	writeFile(t, folder, chartutil.ChartfileName, []byte("{apiVersion: v2, name: gitlab, version: 10.3.0}"))
	writeFile(t, folder, chartutil.ValuesfileName, []byte("{timeout: 60, global: {appConfig: {}, psql: {}}}"))
	writeFile(t, folder, "templates/settings.yaml", []byte(template))
	return folder
}
