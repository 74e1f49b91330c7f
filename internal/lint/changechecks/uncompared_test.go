package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestFailingRenders(t *testing.T) {
	const fails = `{{ fail "no" }}`
	claim := dataClaim("")
	for name, v := range map[string]verdict{
		"render breaks":     {ChartInCluster(claim+added(fails), ""), 1, "RenderFailed", "NotCompared"},
		"render is fixed":   {ChartInCluster(removed(claim+fails), ""), 2, `base revision does not render.*\[NotCompared\]`, ""},
		"edited, not fixed": {ChartInCluster(removed(claim)+fails, ""), 2, "neither revision renders", ""},
		"edit elsewhere":    {ChartInCluster(fails, "").With(Files{"apps/more.yaml": added(filler("more"))}), 0, "1 existing", anyFinding},
		"removed":           {ChartInCluster(fails, "").With(Files{"apps/web.yaml": filler("a") + "---\n" + removed(HelmRelease("web", ""))}), 2, "which objects the removal", ""},
		"build breaks":      {ChartInCluster(claim, "").With(Files{"apps/kustomization.yaml": "resources: [web.yaml<<|, gone.yaml>>]\n"}), 1, "ManifestInvalid", "DataLoss"},
	} {
		t.Run(name, v.check)
	}
}

func TestAnEditOfWhatIsNotBuilt(t *testing.T) {
	failing := func(more Files) Files {
		return fluxApps("prune: true", "").With(Files{
			"apps/kustomization.yaml": "resources: [../db]" + badPatch, "db/kustomization.yaml": "resources: [claim.yaml]", "db/claim.yaml": dataClaim(""),
		}).With(more)
	}
	unreadable := func(text string) Files {
		return fluxApps("prune: true", "").With(Files{"apps/kustomization.yaml": "resources: [all.yaml, s.yaml]", "apps/s.yaml": "a: [" + text})
	}
	plugin := func(file string) Files {
		return Files{"app.yaml": Application("web", "web, plugin: {name: a}", prune), "web/all.yaml": filler("web"), file: "<<a|b>>"}
	}
	vendor := func(tag, spec string) Files {
		return fluxApps("prune: true", filler("<<a|b>>")).With(Files{
			"clusters/prod/vendor.yaml": Object("source.toolkit.fluxcd.io/v1", "OCIRepository", "vendor, namespace: flux-system",
				"spec: {interval: 1h, url: 'oci://registry.example.com/vendor', ref: {tag: "+tag+"}}") +
				strings.Replace(Kustomization("vendor", "./x", spec), "GitRepository, name: flux-system", "OCIRepository, name: vendor", 1),
		})
	}
	for name, v := range map[string]verdict{
		"base of a failing overlay": {failing(Files{"db/claim.yaml": removed(dataClaim("")) + filler("db")}), 2, "neither revision builds", ""},
		"namesake in another cluster": {failing(Files{
			"clusters/test/sync.yaml": Cluster("test") + Kustomization("apps", "./test", "prune: true"), "test/all.yaml": Object("v1", "Namespace", "web", "") + filler("<<a|b>>"),
		}), 0, "fails in the base too: Kustomization flux-system/apps", anyFinding},
		"variable of a failing overlay": {failing(Files{
			"clusters/prod/apps.yaml": Kustomization("apps", "./apps", "prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}") +
				Object("v1", "ConfigMap", "vars, namespace: flux-system", "data: {a: <<b|c>>}"),
		}), 2, "neither revision builds", ""},
		"base of a plugin's folder": {plugin("db/settings.txt").With(Files{
			"web/kustomization.yaml": "resources: [all.yaml, ../db]", "db/kustomization.yaml": "resources: [all.yaml]", "db/all.yaml": filler("db"),
		}), 2, "NotBuilt", ""},
		"unreadable file":     {unreadable("<<a|b>>"), 2, "neither revision builds", ""},
		"folder of a plugin":  {plugin("web/settings.txt"), 2, "NotBuilt", ""},
		"beside a plugin":     {plugin("other/settings.txt"), 0, "not checked in the base either", anyFinding},
		"tag of an artifact":  {vendor("<<v1|v2>>", "prune: true"), 2, "NotBuilt", ""},
		"spec of an artifact": {vendor("v1", "prune: true<<|, targetNamespace: web>>"), 2, "NotBuilt", ""},
		"beside an artifact":  {vendor("v1", "prune: true"), 0, "not checked in the base either", anyFinding},
	} {
		t.Run(name, v.check)
	}
}

func TestABaseThatDoesNotBuild(t *testing.T) {
	overlay := func(kustomization string) Files {
		return fluxApps("prune: true", "").With(Files{"apps/kustomization.yaml": kustomization, "apps/claim.yaml": dataClaim("")})
	}
	deleted := func(spec string) Files {
		return overlay(removed("resources: [claim.yaml]" + badPatch)).With(Files{"clusters/prod/apps.yaml": removed(Kustomization("apps", "./apps", spec))})
	}
	const notCompared = `base revision does not build.*\[NotCompared\]`
	for name, v := range map[string]verdict{
		"repaired":             {overlay("resources: [all.yaml<<, claim.yaml|>>]" + removed(badPatch)), 2, notCompared, ""},
		"missing file dropped": {overlay("resources: [all.yaml<<, gone.yaml|>>]"), 2, notCompared, ""},
		"edited, not repaired": {overlay("resources: [all.yaml<<, claim.yaml|>>]" + badPatch), 2, "neither revision builds", ""},
		"edit elsewhere":       {overlay("resources: [all.yaml]" + badPatch).With(Files{"clusters/prod/more.yaml": added(filler("more"))}), 0, "", anyFinding},
		"the rest is compared": {overlay("resources: [all.yaml, gone.yaml]").With(Files{"apps/all.yaml": filler("<<a|b>>")}), 0, "", anyFinding},
		"deleted":              {deleted("prune: true"), 2, notCompared, ""},
		"removed, unapplied":   {fluxApps("prune: true", "").With(Files{"attic/kustomization.yaml": removed("resources: [gone.yaml]")}), 0, "", anyFinding},
	} {
		t.Run(name, v.check)
	}
}

func TestASourceOfArgoCDThatTheBaseDoesNotBuild(t *testing.T) {
	foreign := func(manifest string) string { return strings.ReplaceAll(manifest, "fleet.git", "other.git") }
	beside := func(manifest string) Files {
		return Files{
			"argo/root.yaml": Application("root", "argo", prune), "argo/web.yaml": Application("web", "web", prune), "web/all.yaml": filler("web"),
			"argo/db.yaml": manifest, "db/all.yaml": filler("db"),
		}
	}
	set := func(spec string) string {
		return foreign(Object("argoproj.io/v1alpha1", "ApplicationSet", "db, namespace: argocd", "spec: {"+spec+
			"generators: [{list: {elements: [{name: db}]}}], template: {metadata: {name: '{{name}}'}, spec: "+ApplicationSpec("db", prune)+"}}"))
	}
	const unknown = `cannot tell which objects its removal deletes.*\[NotCompared\]`
	db := Application("db"+finalizer, "db", prune)
	for name, v := range map[string]verdict{
		"removed":                {beside(removed(foreign(db))), 2, unknown, ""},
		"removed, no finalizer":  {beside(removed(foreign(Application("db", "db", prune)))), 0, "", "NotCompared"},
		"a plugin is removed":    {beside(removed(Application("db"+finalizer, "db, plugin: {name: a}", prune))), 2, "by hand.*NotCompared", "pipe"},
		"a set is removed":       {beside(removed(set(""))), 2, unknown, ""},
		"a set that preserves":   {beside(removed(set("syncPolicy: {preserveResourcesOnDeletion: true}, "))), 0, "", "NotCompared"},
		"moved into this one":    {beside(strings.Replace(db, "fleet.git", "<<other|fleet>>.git", 1)), 2, "base revision does not build.*NotCompared", ""},
		"an edit of another one": {beside(foreign(db)).With(Files{"web/all.yaml": filler("<<a|b>>")}), 0, "", anyFinding},
	} {
		t.Run(name, v.check)
	}
}

func TestAnotherURLOfTheRepositoryIsNoFailedBuild(t *testing.T) {
	moved := func(manifest string) string { return strings.ReplaceAll(manifest, "fleet.git", "<<fleet|other>>.git") }
	files := Files{"argo/all.yaml": moved(Application("root", "argo", prune) + Application("db", "db", prune)), "db/all.yaml": filler("db")}
	verdict{files, 0, "", anyFinding}.check(t)
}
