package reads

import (
	"slices"
	"strings"
	"testing"

	helmchart "helm.sh/helm/v3/pkg/chart"
)

func TestPathsListsTheValuesThatAreReadByName(t *testing.T) {
	const template = "{{ range .Values.servers }}{{ .host }}{{ end }}{{ toYaml .Values.global.storage }}"
	top := &helmchart.Chart{
		Metadata:  &helmchart.Metadata{Name: "top"},
		Templates: []*helmchart.File{{Name: "templates/a.yaml", Data: []byte(template)}},
	}
	top.AddDependency(&helmchart.Chart{Metadata: &helmchart.Metadata{Name: "sub"}})

	var got []string
	for _, path := range Of(top).Paths() {
		got = append(got, strings.Join(path, "."))
	}

	want := []string{"global", "global.storage", "servers", "servers.*.host", "sub"}
	if !slices.Equal(got, want) {
		t.Errorf("Paths() = %q, want %q", got, want)
	}
}
