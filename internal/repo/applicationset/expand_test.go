package applicationset_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// TestAnApplicationSetGeneratesWhatArgoCDGenerates compares with what Argo CD's own code gave: see test/applicationsets.
func TestAnApplicationSetGeneratesWhatArgoCDGenerates(t *testing.T) {
	cases, err := filepath.Glob("../../../test/applicationsets/cases/*")
	if err != nil || len(cases) < 40 {
		t.Fatalf("%d cases found: %v", len(cases), err)
	}
	for _, dir := range cases {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			got := applicationset.Expand(read(t, filepath.Join(dir, "applicationset.yaml"))[0], func(string, string) (remote.Tree, error) {
				return remote.Tree{Files: os.DirFS(filepath.Join(dir, "repository"))}, nil
			}, applicationset.Controller{})
			recorded := filepath.Join(dir, "applications.yaml")
			// A mark stands for any text.
			marked := cmp.FilterValues(func(a, b string) bool { return applicationset.HasMark(a) || applicationset.HasMark(b) }, cmp.Ignore())
			// Argo CD writes the required fields that a patch leaves out.
			empty := cmpopts.IgnoreMapEntries(func(_ string, value any) bool { return value == "" })
			options := cmp.Options{marked, empty}
			if strings.HasPrefix(filepath.Base(dir), "merge") { // Argo CD gives these in no order.
				options = append(options, cmpopts.SortSlices(func(a, b map[string]any) bool { return nameOf(a) < nameOf(b) }))
			}
			if diff := cmp.Diff(read(t, recorded), got.Applications, options); diff != "" {
				t.Errorf("-Argo CD +gate:\n%s", diff)
			}
			text, err := os.ReadFile(recorded)
			if err != nil {
				t.Fatal(err)
			}
			if refused := bytes.Contains(text, []byte("# error: ")); refused != slices.ContainsFunc(got.Problems, func(p applicationset.Problem) bool { return !p.Passes }) {
				t.Errorf("%v, but Argo CD says:\n%s", got.Problems, text)
			}
		})
	}
}

func nameOf(application map[string]any) string {
	return fmt.Sprint(application["metadata"].(map[string]any)["name"])
}

// read returns the documents of a file.
func read(t *testing.T, name string) []map[string]any {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	var out []map[string]any
	for document := range bytes.SplitSeq(text, []byte("---\n")) {
		var one map[string]any
		if err := yaml.Unmarshal(document, &one); err != nil {
			t.Fatal(err)
		}
		if one != nil {
			out = append(out, one)
		}
	}
	return out
}

// TestWhatOnlyArgoCDKnowsIsMarked: all else of the Application is as it will be.
func TestWhatOnlyArgoCDKnowsIsMarked(t *testing.T) {
	for name, c := range map[string]struct {
		spec string
		want string // the values of the Application
	}{
		"a cluster": {`{generators: [{clusters: {values: {tier: one}}}], template: {spec: {v: ['{{name}}.example.com', '{{values.tier}}', 'x']}}}`,
			"[⟦name⟧.example.com one x]"},
		"a cluster, with Go templates": {`{goTemplate: true, generators: [{clusters: {}}], template: {spec: {v: ['{{.name}}', '{{ index .metadata.labels "a" }}', '{{ "b" | upper }}']}}}`,
			"[⟦name⟧ ⟦metadata.labels.a⟧ B]"},
		"what a condition decides": {`{goTemplate: true, generators: [{plugin: {}}], template: {spec: {v: ['a{{ if .x }}b{{ end }}', '{{ toJson . }}', '{{ $.y }}']}}}`,
			"[a⟦x⟧ ⟦parameters⟧ ⟦y⟧]"},
		"what a loop over known items takes from outside": {
			`{goTemplate: true, generators: [{clusters: {}}], template: {spec: {v: ['{{ range list 1 2 }}{{ $.name }}{{ end }}']}}}`, "[⟦name⟧⟦name⟧]"},
		"a matrix with a list": {`{generators: [{matrix: {generators: [{list: {elements: [{app: web}]}}, {clusters: {}}]}}], template: {spec: {v: ['{{app}}-{{name}}']}}}`,
			"[web-⟦name⟧]"},
		"a merge that may change any value": {`{generators: [{merge: {mergeKeys: [name], generators: [{clusters: {values: {a: b}}}, {plugin: {}}]}}], template: {spec: {v: ['{{values.a}}']}}}`,
			"[⟦values.a⟧]"},
		"another repository":     {`{generators: [{git: {repoURL: https://other.example.com/x, directories: [{path: '*'}]}}], template: {spec: {v: ['{{path}}']}}}`, "[⟦path⟧]"},
		"elements that it makes": {`{goTemplate: true, generators: [{matrix: {generators: [{plugin: {}}, {list: {elementsYaml: '{{ .all | toJson }}'}}]}}], template: {spec: {v: ['{{.x}}']}}}`, "[⟦x⟧]"},
	} {
		t.Run(name, func(t *testing.T) {
			var spec map[string]any
			if err := yaml.Unmarshal([]byte(c.spec), &spec); err != nil {
				t.Fatal(err)
			}
			got := applicationset.Expand(map[string]any{"spec": spec}, func(string, string) (remote.Tree, error) { return remote.Tree{}, nil }, applicationset.Controller{})
			if len(got.Applications) != 1 || len(got.Problems) > 0 {
				t.Fatalf("%d Applications, %v", len(got.Applications), got.Problems)
			}
			if found := fmt.Sprint(got.Applications[0]["spec"].(map[string]any)["v"]); found != c.want {
				t.Errorf("got %s, want %s", found, c.want)
			}
		})
	}
}

func TestAnApplicationSetCannotGenerateWithoutEnd(t *testing.T) {
	elements := make([]any, 300)
	for i := range elements {
		elements[i] = map[string]any{"n": "x"}
	}
	half := map[string]any{"list": map[string]any{"elements": elements}}
	set := map[string]any{"spec": map[string]any{"generators": []any{
		map[string]any{"matrix": map[string]any{"generators": []any{half, half}}},
	}}}
	if got := applicationset.Expand(set, nil, applicationset.Controller{}); len(got.Problems) != 1 || len(got.Applications) > 5000 {
		t.Errorf("%d Applications, %v", len(got.Applications), got.Problems)
	}
}

func TestANumberIsWrittenAsArgoCDWritesIt(t *testing.T) {
	set := map[string]any{"spec": map[string]any{
		"goTemplate": true,
		"generators": []any{map[string]any{"list": map[string]any{"elements": []any{map[string]any{"n": int64(10_000_000)}}}}},
		"template":   map[string]any{"metadata": map[string]any{"name": "web-{{.n}}"}, "spec": map[string]any{"n": int64(10_000_000)}},
	}}
	got := applicationset.Expand(set, nil, applicationset.Controller{}).Applications[0]
	if name := got["metadata"].(map[string]any)["name"]; name != "web-1e+07" || got["spec"].(map[string]any)["n"] != int64(10_000_000) {
		t.Errorf("got %v", got)
	}
}
