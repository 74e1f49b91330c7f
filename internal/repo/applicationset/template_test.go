package applicationset_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
)

// The clusters are not known here. Text that depends on an unknown parameter becomes a placeholder such as ⟦name⟧.
func TestTemplateRendersKnownParametersAndLeavesPlaceholdersForOthers(t *testing.T) {
	const matrix = `{matrix: {generators: [
		{clusters: {values: {at: '{{ .name }}'}}},
		{list: {elements: [{files: [a, b], app: {port: 80}, metadata: {owner: ada}}]}}
	]}}`
	const merge = `{merge: {mergeKeys: [server], generators: [
		{clusters: {values: {a: one, b: two}}},
		{clusters: {values: {b: three}}}
	]}}`

	tests := []struct {
		name        string
		generator   string
		template    string
		want        string
		wantProblem string
	}{
		{
			name:      "ranges over a known list",
			generator: matrix,
			template:  `{{ range .files }}{{ . }}{{ end }}`,
			want:      "ab",
		},
		{
			name:      "mixes known and unknown values in a with block",
			generator: matrix,
			template:  `{{ with .app }}{{ .port }}:{{ $.name }}{{ end }}`,
			want:      "80:⟦name⟧",
		},
		{
			name:      "a range over an unknown map is unknown",
			generator: matrix,
			template:  `{{ range $i, $x := .metadata.labels }}{{ $x }}{{ end }}!`,
			want:      "⟦metadata.labels⟧!",
		},
		{
			name:      "a map may be partly known",
			generator: matrix,
			template:  `{{ .metadata.owner }} {{ .metadata.labels.env }}`,
			want:      "ada ⟦metadata.labels.env⟧",
		},
		{
			name:      "functions see the known keys",
			generator: matrix,
			template:  `{{ dig "app" "port" 1 . }} {{ hasKey . "other" }}`,
			want:      "80 false",
		},
		{
			name:      "a branch on an unknown value is unknown",
			generator: matrix,
			template:  `{{ if eq .values.at "eu" }}a{{ else }}b{{ end }}`,
			want:      "⟦name⟧",
		},
		{
			name:      "a variable that an unknown branch sets is unknown",
			generator: matrix,
			template:  `{{ $x := "a" }}{{ if .name }}{{ $x = "b" }}{{ end }}{{ $x }}`,
			want:      "⟦name⟧",
		},
		{
			name:      "random output is unknown",
			generator: matrix,
			template:  `{{ randAlpha 3 }}`,
			want:      "⟦randAlpha⟧",
		},
		{
			name:        "refuses a key that no generator gives",
			generator:   matrix,
			template:    `{{ .other }}`,
			wantProblem: `no entry for key "other"`,
		},
		{
			name:        "refuses a key that pull requests do not have",
			generator:   `{pullRequest: {}}`,
			template:    `{{ .branch }}{{ .name }}`,
			wantProblem: `no entry for key "name"`,
		},
		{
			name:      "a value that a merge may override is unknown",
			generator: merge,
			template:  `{{ .values.a }} {{ .values.b }}`,
			want:      "one ⟦values.b⟧",
		},
		{
			name:      "slugify takes Argo CD's options",
			generator: matrix,
			template:  `{{ slugify 9 "Feat/one_two" }} {{ slugify 6 false "Feat/one" }}`,
			want:      "feat-one feat-o",
		},
		{
			name:        "refuses a huge loop",
			generator:   matrix,
			template:    `{{ range 2000000000 }}{{ end }}`,
			wantProblem: "more than 64 MiB",
		},
		{
			name:        "refuses a huge string",
			generator:   matrix,
			template:    `{{ repeat 2000000000 "a" }}`,
			wantProblem: "more than 64 MiB",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			text := "{goTemplate: true, goTemplateOptions: [missingkey=error], generators: [" + tt.generator + "]}"
			var spec map[string]any
			if err := yaml.Unmarshal([]byte(text), &spec); err != nil {
				t.Fatalf("parsing the spec: %v", err)
			}
			spec["template"] = map[string]any{"spec": tt.template}

			result := applicationset.Expand(map[string]any{"spec": spec}, nil, applicationset.Controller{})

			if tt.wantProblem != "" {
				if got := fmt.Sprint(result.Problems); !strings.Contains(got, tt.wantProblem) {
					t.Errorf("problems = %q, want it to contain %q", got, tt.wantProblem)
				}
				return
			}
			if len(result.Applications) != 1 {
				t.Fatalf("Applications = %v, want one; problems: %v", result.Applications, result.Problems)
			}
			if got := result.Applications[0]["spec"]; got != tt.want {
				t.Errorf("rendered text = %q, want %q", got, tt.want)
			}
		})
	}
}
