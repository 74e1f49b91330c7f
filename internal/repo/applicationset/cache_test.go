package applicationset_test

import (
	"fmt"
	"reflect"
	"testing"
	"testing/fstest"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

func TestCacheExpandsASetThatReadsNoFilesOnlyOnce(t *testing.T) {
	var cache applicationset.Cache
	const generator = `{list: {elements: [{name: a}]}}`

	first := cache.Expand(setWithGenerator(t, generator), repositoryWithFile("a/x"), applicationset.Controller{})
	second := cache.Expand(setWithGenerator(t, generator), repositoryWithFile("b/x"), applicationset.Controller{})

	if len(first.Applications) != 1 {
		t.Fatalf("Applications = %v, want one", first.Applications)
	}
	if &first.Applications[0] != &second.Applications[0] {
		t.Error("the second expansion has its own Applications, want the cached slice of the first")
	}
}

// One cache serves all combinations, so a key that left out any input would return a stale result.
func TestCachedExpansionEqualsTheUncachedOne(t *testing.T) {
	var cache applicationset.Cache
	generators := []string{
		`{list: {elements: [{name: a}]}}`,
		`{list: {elements: [{name: b}]}}`,
		`{clusters: {}}`,
		`{git: {repoURL: 'https://git.example.com/fleet', revision: HEAD, directories: [{path: 'apps/*'}]}}`,
	}
	controllers := []applicationset.Controller{
		{},
		{Complete: true},
		{Complete: true, Clusters: []applicationset.Cluster{{Name: "eu", Server: "https://eu.example.com"}}},
	}

	for _, file := range []string{"apps/web/x.yaml", "apps/database/x.yaml"} {
		for _, generator := range generators {
			for _, controller := range controllers {
				set, files := setWithGenerator(t, generator), repositoryWithFile(file)
				inputs := fmt.Sprintf("generator %s, file %s, controller %+v", generator, file, controller)
				want := applicationset.Expand(set, files, controller)
				if len(want.Applications) == 0 {
					t.Fatalf("%s: no Applications, want some to compare", inputs)
				}

				if got := cache.Expand(set, files, controller); !reflect.DeepEqual(got, want) {
					t.Errorf("%s: cached expansion = %v, want %v", inputs, got, want)
				}
			}
		}
	}
}

// setWithGenerator returns an ApplicationSet that names its Applications after the generator's parameters.
func setWithGenerator(t *testing.T, generator string) map[string]any {
	t.Helper()

	var set map[string]any
	text := `{spec: {generators: [` + generator + `], template: {metadata: {name: '{{name}}{{path.basename}}'}}}}`
	if err := yaml.Unmarshal([]byte(text), &set); err != nil {
		t.Fatal(err)
	}
	return set
}

// repositoryWithFile serves one empty file for every URL and revision.
func repositoryWithFile(file string) applicationset.Files {
	return func(string, string) (remote.Tree, error) { return remote.Tree{Files: fstest.MapFS{file: {}}}, nil }
}
