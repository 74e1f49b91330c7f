package changes

import (
	"strings"
	"testing"
)

func TestATextWithAChangedSecret(t *testing.T) {
	for name, c := range map[string]struct {
		before, after, filter string
		shown                 bool
	}{
		"found":            {"zq1x8h7k2m9p", "zq2x4r6t8w3n", "", true},
		"was too short":    {"zq1", "zq2x4r6t8w3n", "", false},
		"is too short":     {"zq1x8h7k2m9p", "zq2", "", false},
		"changed by chart": {"zq1x8h7k2m9p", "zq2x4r6t8w3n", ` | replace "x" "y"`, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			template := ConfigMap(`all: "login {{ .Values.password` + c.filter + ` }} once\nworkers {{ .Values.workers }}\n"`)
			files := Flux(template, "values: {password: <<"+c.before+"|"+c.after+">>, workers: <<2|4>>}")
			out, _ := Run(t, files.Write(t), "diff")
			if strings.Contains(out, "zq") || !strings.Contains(out, "[masked]") || strings.Contains(out, "+ workers 4") != c.shown {
				t.Errorf("want no secret, and the other lines shown: %v\n%s", c.shown, out)
			}
		})
	}
}
