package changes

import (
	"strings"
	"testing"
)

// A chart may write a part or a hash of a secret beside the secret itself, where no search finds it.
func TestATextWithAChangedSecretIsMaskedWhole(t *testing.T) {
	t.Parallel()
	template := ConfigMap(`all: "login {{ .Values.password }}\nshort {{ .Values.password | trunc 9 }}\nsum {{ .Values.password | sha256sum }}\n"`)
	out, _ := Run(t, Flux(template, "values: {password: <<zq1x8h7k2m9p|zq2x4r6t8w3n>>}").Write(t), "diff")
	if strings.Contains(out, "zq") || strings.Contains(out, "+ sum ") || !strings.Contains(out, "+ [masked]") {
		t.Errorf("want the whole field masked:\n%s", out)
	}
}
