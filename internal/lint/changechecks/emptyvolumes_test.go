package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The claims of a StatefulSet are named after it, so under a new name it does not find its data.
func TestARenamedStatefulSetStartsOnEmptyVolumes(t *testing.T) {
	RunCases(t, []Case{
		{
			Name: "refuses a new name",
			Files: FluxRelease{
				Template: Database{Name: "'{{ .Values.name }}'", Image: "pg"}.YAML(),
				Spec:     "values: {name: " + Changed("a", "b") + "}",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "apps/web.yaml:7", // The line of values.name.
		},
		{
			Name: "accepts a replacement with another image",
			Files: FluxRelease{
				Template: Database{Name: Changed("a", "b"), Image: Changed("pg", "redis")}.YAML(),
			}.Files(),
		},
	})
}

// The databases of many applications have one image, so that alone does not make an error.
func TestAReplacementNeedsMoreThanTheSameImageToCountAsARename(t *testing.T) {
	type statefulSet struct{ name, selector string }
	database := func(s statefulSet) string {
		return strings.ReplaceAll(
			Database{Name: s.name, Namespace: "web", Image: "pg"}.YAML(),
			"app: db",
			"app: "+s.selector,
		)
	}

	replaceInAnotherFile := func(before, after string) Files {
		return FluxApps{Spec: "prune: true"}.Files().With(Files{
			"apps/a.yaml": Removed(before),
			"apps/b.yaml": Added(after),
		})
	}
	blog := database(statefulSet{name: "blog", selector: "blog"})

	RunCases(t, []Case{
		{
			Name:         "warns of a replacement with nothing else in common",
			Files:        replaceInAnotherFile(blog, database(statefulSet{name: "shop", selector: "shop"})),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "unless it is another application than StatefulSet web/blog",
		},
		{
			Name:         "refuses a replacement with the same selector",
			Files:        replaceInAnotherFile(blog, database(statefulSet{name: "shop", selector: "blog"})),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "refuses a replacement that shares a part of the name",
			Files:        replaceInAnotherFile(blog, database(statefulSet{name: "blog-db", selector: "shop"})),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "refuses a replacement in the same file",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: Removed(blog) + Added(database(statefulSet{name: "shop", selector: "shop"})),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
	})
}
