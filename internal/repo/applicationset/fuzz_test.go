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

// setWithRareFeatures seeds the fuzzer with a template patch, merged generators and nested templates.
const setWithRareFeatures = `
spec:
  goTemplate: true
  goTemplateOptions: [missingkey=error]
  templatePatch: "{{ if .a }}\nmetadata: {finalizers: [a]}{{ end }}"
  generators:
    - merge:
        mergeKeys: [name]
        generators:
          - clusters: {values: {a: '{{ .name }}'}}
          - list: {elements: [{name: eu, values: {a: b}}]}
          - clusters: {flatList: true, selector: {matchExpressions: [{key: env, operator: In, values: [prod]}]}}
  template:
    metadata:
      name: '{{ define "a" }}{{ . }}{{ end }}{{ range $i := until 2 }}{{ template "a" $.name }}{{ end }}{{
        dig "a" "b" . | slugify 3 }}'
`

// FuzzExpand checks that no ApplicationSet makes the expansion panic, change its input, or vary between runs.
func FuzzExpand(f *testing.F) {
	sets, err := filepath.Glob("../../../test/applicationsets/cases/*/applicationset.yaml")
	if err != nil || len(sets) == 0 {
		f.Fatalf("found no seed files; error: %v", err)
	}
	for _, name := range sets {
		text, err := os.ReadFile(name)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(text, false)
	}
	f.Add([]byte(setWithRareFeatures), false)
	f.Add([]byte(setWithRareFeatures), true)

	files := fstest.MapFS{
		"apps/web/dev.yaml":  {Data: []byte("a: {b: 1}")},
		"clusters/east.yaml": {Data: []byte("[{name: eu}, null]")},
	}
	open := func(string, string) (remote.Tree, error) { return remote.Tree{Files: files}, nil }

	f.Fuzz(func(t *testing.T, text []byte, configured bool) {
		set, err := values.Decode(text)
		if err != nil {
			return
		}
		controller := applicationset.Controller{NewGlobbing: configured}
		if configured {
			controller.Clusters = []applicationset.Cluster{
				{Name: "eu", Server: "https://eu.example.com", Labels: map[string]string{"env": "prod"}},
			}
		}
		digestBefore := values.Digest(set)

		got := applicationset.Expand(set, open, controller)
		for _, application := range got.Applications {
			applicationset.Refusals(application) // Must not panic.
		}

		if values.Digest(set) != digestBefore {
			t.Errorf("Expand() changed its input to %v", set)
		}
		if narrowed := applicationset.Narrowed(set, set); narrowed != "" {
			t.Errorf("Narrowed() of an unchanged set = %q, want none", narrowed)
		}
		if len(got.Assumed) != len(got.Applications) {
			t.Errorf("Assumed has %d entries, want one for each of %d Applications",
				len(got.Assumed), len(got.Applications))
		}
		if again := applicationset.Expand(set, open, controller); !reflect.DeepEqual(again.Assumed, got.Assumed) {
			t.Errorf("Assumed of a second expansion = %v, want %v", again.Assumed, got.Assumed)
		}
	})
}
