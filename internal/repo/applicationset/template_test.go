package applicationset_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
)

func TestTemplatesWithPartlyKnownParameters(t *testing.T) {
	const matrix = `{matrix: {generators: [{clusters: {values: {at: '{{ .name }}'}}}, {list: {elements: [{files: [a, b], app: {port: 80}, metadata: {owner: ada}}]}}]}}`
	const merge = `{merge: {mergeKeys: [server], generators: [{clusters: {values: {a: one, b: two}}}, {clusters: {values: {b: three}}}]}}`
	for _, c := range []struct{ generator, text, want string }{
		{matrix, `{{ range .files }}{{ . }}{{ end }}`, "ab"},
		{matrix, `{{ with .app }}{{ .port }}:{{ $.name }}{{ end }}`, "80:⟦name⟧"},
		{matrix, `{{ range $i, $x := .metadata.labels }}{{ $x }}{{ end }}!`, "⟦metadata.labels⟧!"},
		{matrix, `{{ .metadata.owner }} {{ .metadata.labels.env }}`, "ada ⟦metadata.labels.env⟧"},
		{matrix, `{{ dig "app" "port" 1 . }} {{ hasKey . "other" }}`, "80 false"},
		{matrix, `{{ if eq .values.at "eu" }}a{{ else }}b{{ end }}`, "⟦name⟧"},
		{matrix, `{{ $x := "a" }}{{ if .name }}{{ $x = "b" }}{{ end }}{{ $x }}`, "⟦name⟧"},
		{matrix, `{{ randAlpha 3 }}`, "⟦randAlpha⟧"},
		{matrix, `{{ .other }}`, `error: no entry for key "other"`},
		{`{pullRequest: {}}`, `{{ .branch }}{{ .name }}`, `error: no entry for key "name"`},
		{merge, `{{ .values.a }} {{ .values.b }}`, "one ⟦values.b⟧"},
		{matrix, `{{ slugify 9 "Feat/one_two" }} {{ slugify 6 false "Feat/one" }}`, "feat-one feat-o"},
		{matrix, `{{ range 2000000000 }}{{ end }}`, "error: more than 64 MiB"},
		{matrix, `{{ repeat 2000000000 "a" }}`, "error: more than 64 MiB"},
	} {
		var spec map[string]any
		if err := yaml.Unmarshal([]byte(`{goTemplate: true, goTemplateOptions: [missingkey=error], generators: [`+c.generator+`]}`), &spec); err != nil {
			t.Fatal(err)
		}
		spec["template"] = map[string]any{"spec": c.text}
		got := applicationset.Expand(map[string]any{"spec": spec}, nil, applicationset.Controller{})
		if message, fails := strings.CutPrefix(c.want, "error: "); fails {
			if !strings.Contains(fmt.Sprint(got.Problems), message) {
				t.Errorf("%s: got %v, want %s", c.text, got, c.want)
			}
		} else if len(got.Applications) != 1 || got.Applications[0]["spec"] != c.want {
			t.Errorf("%s: got %v, want %s", c.text, got, c.want)
		}
	}
}
