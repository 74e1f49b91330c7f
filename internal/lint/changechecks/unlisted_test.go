package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A file that its kustomization.yaml does not list is silently never applied.
func TestANewManifestThatNoKustomizationListsGetsAWarning(t *testing.T) {
	listsOneFile := FluxCluster(Files{
		"apps/kustomization.yaml": "resources:\n- old-b.yaml\n",
		"apps/old-b.yaml":         EmptyConfigMap("a"),
	})
	withUnlistedFolder := FluxCluster(Files{
		"apps/kustomization.yaml":   "resources:\n- ./a\n",
		"apps/a/kustomization.yaml": "resources: [all.yaml]\n",
		"apps/a/all.yaml":           EmptyConfigMap("a"),
		"apps/b/kustomization.yaml": Added("resources: [all.yaml]\n"),
		"apps/b/all.yaml":           Added(EmptyConfigMap("b") + EmptyConfigMap("c")),
	})

	RunCases(t, []Case{
		{
			Name:         "warns of a new file",
			Files:        listsOneFile.With(Files{"apps/b.yaml": Added(EmptyConfigMap("b") + EmptyConfigMap("c"))}),
			WantFindings: []string{"warning ManifestNotListed"},
			WantMatch:    "apps/b.yaml:3:.*kustomization.yaml does not list it",
		},
		{
			Name:  "accepts an edit of a file that was already unlisted",
			Files: listsOneFile.With(Files{"apps/b.yaml": EmptyConfigMap(Changed("b", "c"))}),
		},
		{
			Name:  "accepts a file named as an example",
			Files: listsOneFile.With(Files{"apps/b.example.yaml": Added(EmptyConfigMap("b"))}),
		},
		{
			Name:  "accepts a file in an unrelated folder",
			Files: listsOneFile.With(Files{"apps/scripts/b.yaml": Added(EmptyConfigMap("b"))}),
		},
		{
			Name:         "warns of a new folder with a kustomization",
			Files:        withUnlistedFolder,
			WantFindings: []string{"warning ManifestNotListed"},
			WantOutput:   "b is never applied",
		},
		{
			Name:  "accepts a new folder that is listed",
			Files: withUnlistedFolder.With(Files{"apps/kustomization.yaml": "resources:\n- ./a\n" + Added("- ./b/\n")}),
		},
		{
			Name: "warns of a new Flux Kustomization",
			Files: FluxCluster(Files{
				"apps/kustomization.yaml": "resources: [a/ks.yaml]\n",
				"apps/a/ks.yaml":          Kustomization{Name: "a", Path: "./apps/a/app", Spec: "prune: true"}.YAML(),
				"apps/a/app/all.yaml":     EmptyConfigMap("a"),
				"apps/b/ks.yaml": Added(Kustomization{
					Name: "b",
					Path: "./apps/b/app",
					Spec: "prune: true",
				}.YAML()),
				"apps/b/app/all.yaml": Added(EmptyConfigMap("b")),
			}),
			WantFindings: []string{"warning ManifestNotListed"},
			WantOutput:   "b/ks.yaml is never applied",
		},
	})
}

// An Application reads the subfolders of its path only with directory.recurse.
func TestANewManifestInASubfolderThatArgoCDDoesNotReadGetsAWarning(t *testing.T) {
	applicationOfApps := func(sourceOptions string) Files {
		return Files{
			"root.yaml":   Application{Name: "web", Path: "apps", Source: sourceOptions}.YAML(),
			"apps/a.yaml": EmptyConfigMap("a"),
		}
	}
	newFileInSubfolder := Files{"apps/jobs/b.yaml": Added(EmptyConfigMap("b"))}

	RunCases(t, []Case{
		{
			Name:         "warns of a new file in a subfolder",
			Files:        applicationOfApps("").With(newFileInSubfolder),
			WantFindings: []string{"warning ManifestNotListed"},
			WantOutput:   "b.yaml is never applied: Application web does not read the subfolders of new/apps",
		},
		{
			Name: "warns of a new Application in a subfolder",
			Files: applicationOfApps("").With(Files{
				"apps/team/b.yaml": Added(Application{Name: "b", Path: "other"}.YAML()),
				"other/b.yaml":     EmptyConfigMap("b"),
			}),
			WantFindings: []string{"warning ManifestNotListed"},
			WantOutput:   "does not read the subfolders",
		},
		{
			Name:  "accepts a subfolder with recurse",
			Files: applicationOfApps("directory: {recurse: true}").With(newFileInSubfolder),
		},
		{
			Name:  "accepts an excluded subfolder",
			Files: applicationOfApps("directory: {exclude: 'jobs/*'}").With(newFileInSubfolder),
		},
		{
			Name: "accepts a subfolder that another Application reads",
			Files: applicationOfApps("").With(
				newFileInSubfolder.With(Files{
					"apps/jobs.yaml": Added(Application{Name: "jobs", Path: "apps/jobs"}.YAML()),
				}),
			),
		},
		{
			Name:  "accepts a subfolder of examples",
			Files: applicationOfApps("").With(Files{"apps/examples/b.yaml": Added(EmptyConfigMap("b"))}),
		},
	})
}
