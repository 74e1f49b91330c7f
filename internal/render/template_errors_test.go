package render

import (
	"errors"
	"strings"
	"testing"
)

func TestAnErrorDeepInARecursionKeepsItsCauseAndStaysShort(t *testing.T) {
	const maxCauseBytes = 8 << 10

	tests := []struct {
		name     string
		template string
		wantText string
	}{
		{
			name: "two templates that include each other",
			template: `{{ define "a" }}{{ include "b" . }}{{ end }}` +
				`{{ define "b" }}{{ include "a" . }}{{ end }}` +
				`{{ include "a" . }}`,
			wantText: "includes itself",
		},
		{
			name:     "tpl that calls itself",
			template: `{{ $t := "{{ tpl .t . }}" }}{{ tpl $t (dict "t" $t) }}`,
			wantText: "includes itself",
		},
		{
			name:     "a division by zero in the deepest call",
			template: deepRecursion("\n{{ div 1 . }}"),
			wantText: "line 2, at div 1 .",
		},
		{
			name:     "fail in the deepest call",
			template: deepRecursion(`{{ fail "at the bottom" }}`),
			wantText: "at the bottom",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := mustFailToRender(t, requestFor(oneTemplate(t, tt.template), nil))

			if !strings.Contains(got.Text, tt.wantText) {
				t.Errorf("Text = %q, want it to contain %q", got.Text, tt.wantText)
			}
			if want := "small/templates/t.yaml"; got.Template != want {
				t.Errorf("Template = %q, want %q", got.Template, want)
			}
			if size := len(got.Cause.Error()); size > maxCauseBytes {
				t.Errorf("Cause has %d bytes, want at most %d", size, maxCauseBytes)
			}
		})
	}
}

// Each template would exhaust the memory if its output were measured only at the end.
func TestTheOutputLimitStopsARenderThatIsUnderWay(t *testing.T) {
	tests := []struct {
		name     string
		template string
	}{
		{
			name: "nested loops",
			template: `{{ range until 9999 }}{{ range until 9999 }}{{ range until 9999 }}` +
				`some text{{ end }}{{ end }}{{ end }}`,
		},
		{name: "a string that doubles", template: `{{ $s := "x" }}{{ range until 99 }}{{ $s = print $s $s }}{{ end }}`},
		{name: "a loop inside tpl", template: `{{ tpl "{{ range 99999999999 }}some text{{ end }}" . | len }}`},
		{name: "repeat", template: `{{ repeat 99999999999 "x" }}`},
		{name: "until", template: `{{ until 99999999999 }}`},
		{name: "seq", template: `{{ seq 99999999999 }}`},
		{name: "indent", template: `{{ indent 99999999999 "" }}`},
		{name: "randAlpha", template: `{{ randAlpha 99999999999 }}`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			request := helm4Request(oneTemplate(t, tt.template), nil)
			request.Limits.Output = 1 << 20

			got := mustFailToRender(t, request)

			if got.Kind != Limit {
				t.Errorf("Kind = %v, want Limit; error: %v", got.Kind, got)
			}
		})
	}
}

func TestATemplateErrorMasksThePasswordInAURL(t *testing.T) {
	chart := oneTemplate(t, `{{ fail (printf "bad postgres://u:%s@db" .Values.p) }}`)

	got := mustFailToRender(t, requestFor(chart, map[string]any{"p": "pw"}))

	if want := "bad postgres://u:[masked]@db"; got.Text != want {
		t.Errorf("Text = %q, want %q", got.Text, want)
	}
}

// deepRecursion returns a template that counts its dot down from 900 by including itself, and then runs body.
func deepRecursion(body string) string {
	return `{{ include "a" 900 }}{{ define "a" }}{{ if . }}{{ include "a" (sub . 1) }}{{ end }}` + body + `{{ end }}`
}

// mustFailToRender returns the error of a render.
func mustFailToRender(t *testing.T, request Request) *Error {
	t.Helper()

	_, err := Render(t.Context(), request)
	renderErr, ok := errors.AsType[*Error](err)
	if !ok {
		t.Fatalf("Render() error = %v, want an *Error", err)
	}
	return renderErr
}
