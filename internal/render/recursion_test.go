package render

import (
	"errors"
	"strings"
	"testing"
)

func TestAnErrorDeepInARecursionKeepsItsCauseAndStaysShort(t *testing.T) {
	const countdown = `{{ include "a" 900 }}{{ define "a" }}{{ if . }}{{ include "a" (sub . 1) }}{{ end }}`
	for name, c := range map[string]struct{ text, want string }{
		"two includes": {`{{ define "a" }}{{ include "b" . }}{{ end }}{{ define "b" }}{{ include "a" . }}{{ end }}{{ include "a" . }}`, "includes itself"},
		"tpl":          {`{{ $t := "{{ tpl .t . }}" }}{{ tpl $t (dict "t" $t) }}`, "includes itself"},
		"a function":   {countdown + "\n{{ div 1 . }}{{ end }}", "line 2, at div 1 ."},
		"fail":         {countdown + `{{ fail "at the bottom" }}{{ end }}`, "at the bottom"},
	} {
		_, err := Render(t.Context(), requestFor(oneTemplate(t, c.text), nil))
		got, ok := errors.AsType[*Error](err)
		if !ok || !strings.Contains(got.Text, c.want) || got.Template != "small/templates/t.yaml" {
			t.Fatalf("%s: got %v, want %q", name, err, c.want)
		}
		if size := len(got.Cause.Error()); size > 8<<10 {
			t.Errorf("%s: the cause has %d bytes", name, size)
		}
	}
}
