package applicationset_test

import (
	"reflect"
	"testing"
	"testing/fstest"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

func setWith(t *testing.T, generator string) map[string]any {
	t.Helper()
	var set map[string]any
	text := `{spec: {generators: [` + generator + `], template: {metadata: {name: '{{name}}{{path.basename}}'}}}}`
	if err := yaml.Unmarshal([]byte(text), &set); err != nil {
		t.Fatal(err)
	}
	return set
}

func repositoryWith(file string) applicationset.Files {
	return func(string, string) (remote.Tree, error) { return remote.Tree{Files: fstest.MapFS{file: {}}}, nil }
}

func TestEqualSetsAreExpandedOnce(t *testing.T) {
	var cache applicationset.Cache
	const generator = `{list: {elements: [{name: a}]}}`
	first := cache.Expand(setWith(t, generator), repositoryWith("a/x"), applicationset.Controller{})
	second := cache.Expand(setWith(t, generator), repositoryWith("b/x"), applicationset.Controller{})
	if len(first.Applications) != 1 || &first.Applications[0] != &second.Applications[0] {
		t.Errorf("the expansions %v and %v share nothing", first, second)
	}
}

func TestTheCacheChangesNoExpansion(t *testing.T) {
	var cache applicationset.Cache
	generators := []string{
		`{list: {elements: [{name: a}]}}`, `{list: {elements: [{name: b}]}}`, `{clusters: {}}`,
		`{git: {repoURL: 'https://git.example.com/fleet', revision: HEAD, directories: [{path: 'apps/*'}]}}`,
	}
	controllers := []applicationset.Controller{
		{}, {Complete: true}, {Complete: true, Clusters: []applicationset.Cluster{{Name: "eu", Server: "https://eu.example.com"}}},
	}
	for _, file := range []string{"apps/web/x.yaml", "apps/database/x.yaml"} {
		for _, generator := range generators {
			for _, controller := range controllers {
				set, files := setWith(t, generator), repositoryWith(file)
				got, want := cache.Expand(set, files, controller), applicationset.Expand(set, files, controller)
				if len(want.Applications) == 0 || !reflect.DeepEqual(got, want) {
					t.Errorf("%s with %s and %v gives %v, want %v", generator, file, controller, got, want)
				}
			}
		}
	}
}
