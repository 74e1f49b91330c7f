package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestRenamedStatefulSets(t *testing.T) {
	const loss = "error DataLoss"
	expectExactly(t, map[string]outcome{
		"StatefulSet renamed": {Flux(Database("'{{ .Values.name }}'", "pg", "1Gi", ""), "values: {name: <<a|b>>}"), loss, "apps/web.yaml:7"},
		"another StatefulSet": {Flux(Database("<<a|b>>", "<<pg|redis>>", "1Gi", ""), ""), "", ""},
	})
}

// The databases of all applications have one image, so that alone does not make an error.
func TestAnotherApplicationWithTheSameImage(t *testing.T) {
	set := func(name, label string) string {
		return strings.ReplaceAll(Database(name+", namespace: web", "pg", "1Gi", ""), "app: db", "app: "+label)
	}
	files := func(old, next string) Files {
		return fluxApps("prune: true", "").With(Files{"apps/a.yaml": removed(old), "apps/b.yaml": added(next)})
	}
	blog := set("blog", "blog")
	runStepCases(t, map[string]outcome{
		"nothing else in common": {files(blog, set("shop", "shop")), atRisk, "unless it is another application than StatefulSet web/blog"},
		"the selector":           {files(blog, set("shop", "blog")), lost, ""},
		"a part of the name":     {files(blog, set("blog-db", "shop")), lost, ""},
		"the file":               {fluxApps("prune: true", removed(blog)+added(set("shop", "shop"))), lost, ""},
	})
}
