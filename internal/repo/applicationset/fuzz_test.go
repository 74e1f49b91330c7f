package applicationset_test

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// FuzzExpand: no set makes the expansion panic, change its input, or give different results.
func FuzzExpand(f *testing.F) {
	sets, _ := filepath.Glob("../../../test/applicationsets/cases/*/applicationset.yaml")
	for _, name := range sets {
		text, err := os.ReadFile(name)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(text, false)
	}
	for _, known := range []bool{false, true} {
		f.Add([]byte(`spec: {goTemplate: true, goTemplateOptions: [missingkey=error], templatePatch: "{{ if .a }}\nmetadata: {finalizers: [a]}{{ end }}",
  generators: [{merge: {mergeKeys: [name], generators: [{clusters: {values: {a: '{{ .name }}'}}}, {list: {elements: [{name: eu, values: {a: b}}]}},
    {clusters: {flatList: true, selector: {matchExpressions: [{key: env, operator: In, values: [prod]}]}}}]}}],
  template: {metadata: {name: '{{ define "a" }}{{ . }}{{ end }}{{ range $i := until 2 }}{{ template "a" $.name }}{{ end }}{{ dig "a" "b" . | slugify 3 }}'}}}`), known)
	}
	files := fstest.MapFS{"apps/web/dev.yaml": {Data: []byte("a: {b: 1}")}, "clusters/east.yaml": {Data: []byte("[{name: eu}, null]")}}
	open := func(string, string) (remote.Tree, error) { return remote.Tree{Files: files}, nil }
	f.Fuzz(func(t *testing.T, text []byte, known bool) {
		set, err := values.Decode(text)
		if err != nil {
			return
		}
		controller := applicationset.Controller{NewGlobbing: known}
		if known {
			controller.Clusters = []applicationset.Cluster{{Name: "eu", Server: "https://eu.example.com", Labels: map[string]string{"env": "prod"}}}
		}
		before, got := values.Digest(set), applicationset.Expand(set, open, controller)
		for _, application := range got.Applications {
			applicationset.Refusals(application)
		}
		if values.Digest(set) != before || applicationset.Narrowed(set, set) != "" {
			t.Error("the set differs from itself")
		}
		if again := applicationset.Expand(set, open, controller); !reflect.DeepEqual(got.Assumed, again.Assumed) || len(got.Assumed) != len(got.Applications) {
			t.Errorf("first %v, then %v", got, again)
		}
	})
}
