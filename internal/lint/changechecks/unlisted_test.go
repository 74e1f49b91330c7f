package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestUnlistedManifests(t *testing.T) {
	settings := func(name string) string { return Object("v1", "ConfigMap", name+", namespace: web", "") }
	added := func(text string) string { return "<<|" + text + ">>" }
	flat := Manifests(Files{"apps/kustomization.yaml": "resources:\n- old-b.yaml\n", "apps/old-b.yaml": settings("a")})
	nested := Manifests(Files{
		"apps/kustomization.yaml": "resources:\n- ./a\n", "apps/a/kustomization.yaml": "resources: [all.yaml]\n", "apps/a/all.yaml": settings("a"),
		"apps/b/kustomization.yaml": added("resources: [all.yaml]\n"), "apps/b/all.yaml": added(settings("b") + settings("c")),
	})
	below := func(options string, files Files) Files {
		return files.With(Files{"root.yaml": Application("web", "apps"+options, ""), "apps/a.yaml": settings("a")})
	}
	inSubfolder := Files{"apps/jobs/b.yaml": added(settings("b"))}
	const unlisted = "warning ManifestNotListed"
	expectOfChanges(t, map[string]expectation{
		"file":             {flat.With(Files{"apps/b.yaml": added(settings("b") + settings("c"))}), unlisted, `apps/b.yaml:3:.*kustomization.yaml does not list it`},
		"file of the base": {flat.With(Files{"apps/b.yaml": settings("<<b|c>>")}), "", ""},
		"example":          {flat.With(Files{"apps/b.example.yaml": added(settings("b"))}), "", ""},
		"unrelated folder": {flat.With(Files{"apps/scripts/b.yaml": added(settings("b"))}), "", ""},
		"folder":           {nested, unlisted, `b is never applied`},
		"folder listed":    {nested.With(Files{"apps/kustomization.yaml": "resources:\n- ./a\n<<|- ./b/\n>>"}), "", ""},
		"subfolder":        {below("", inSubfolder), unlisted, `b.yaml is never applied: Application web does not read the subfolders of new/apps`},
		"Application in a subfolder": {
			below("", Files{"apps/team/b.yaml": added(Application("b", "other", "")), "other/b.yaml": settings("b")}), unlisted, `does not read the subfolders`,
		},
		"subfolder with recurse":           {below(", directory: {recurse: true}", inSubfolder), "", ""},
		"excluded subfolder":               {below(", directory: {exclude: 'jobs/*'}", inSubfolder), "", ""},
		"subfolder of another Application": {below("", inSubfolder.With(Files{"apps/jobs.yaml": added(Application("jobs", "apps/jobs", ""))})), "", ""},
		"subfolder of examples":            {below("", Files{"apps/examples/b.yaml": added(settings("b"))}), "", ""},
		"Flux Kustomization": {Manifests(Files{
			"apps/kustomization.yaml": "resources: [a/ks.yaml]\n", "apps/a/ks.yaml": Kustomization("a", "./apps/a/app", "prune: true"), "apps/a/app/all.yaml": settings("a"),
			"apps/b/ks.yaml": added(Kustomization("b", "./apps/b/app", "prune: true")), "apps/b/app/all.yaml": added(settings("b")),
		}), unlisted, `b/ks.yaml is never applied`},
	})
}
