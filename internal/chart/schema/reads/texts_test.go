package reads

import (
	"strings"
	"testing"
)

func TestOfTextsTellsWhetherItSawAllReads(t *testing.T) {
	const nestedLoops = 40
	tests := []struct {
		name         string
		text         string
		wantComplete bool
	}{
		{name: "a path", text: "{{ .Values.a }} in {{ .Release.Name }}", wantComplete: true},
		{name: "a helper of the chart", text: `{{ include "t" . }}`, wantComplete: true},
		{name: "a helper that the chart has removed", text: `{{ include "other" . }}`, wantComplete: true},
		{name: "a helper with a computed name", text: `{{ include (printf "%s.name" .Chart.Name) . }}`},
		{name: "a Prometheus rule", text: "{{ $labels.instance }}", wantComplete: true},
		{name: "a variable that the chart declares", text: "{{ $root.Values.a }}"},
		{name: "another program's dot", text: "{{ .Labels.job }}"},
		{name: "the whole dot", text: "{{ toJson . }}"},
		{name: "an unclosed action", text: "{{ .Values.a"},
		{name: "a helper that calls itself", text: `{{ define "r" }}{{ include "r" (print . "x") }}{{ end }}`},
		{
			name:         "a string that doubles again and again",
			text:         `{{ $a := "x" }}` + strings.Repeat(`{{ $a := print $a $a }}`, 100),
			wantComplete: true,
		},
		{
			name: "loops that exceed the budget",
			text: `{{ $a := 1 }}` + strings.Repeat(`{{ range $.Values.a }}`, nestedLoops) +
				strings.Repeat(`{{ $a = 2 }}{{ end }}`, nestedLoops),
		},
	}
	helpers := func() Helpers { return HelpersOf(chartWith(`{{ define "t" }}{{ .Values.a }}{{ end }}`)) }
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := OfTexts([]string{tt.text}, helpers)[0]

			if got.Complete != tt.wantComplete {
				t.Errorf("Complete = %t, want %t", got.Complete, tt.wantComplete)
			}
		})
	}
}
