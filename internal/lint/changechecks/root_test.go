package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestARootChartThatDropsItsRoot(t *testing.T) {
	root := func(metadata, spec string) string { return Application("root"+metadata, "root", spec) }
	chart := func(own string, start Files) Files {
		return start.With(Files{
			"root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n", "root/templates/root.yaml": own,
			"root/templates/db.yaml": Application("db"+finalizer, "db", prune), "db/all.yaml": dataClaim(""),
		})
	}
	bootstrapped := func(own string) Files { return chart(removed(own), Files{"boot/root.yaml": own}) }
	configured, whole := Files{".portcullis.yaml": "{version: 1, clusters: [{name: prod, rootCharts: [{path: root}]}]}"}, root(finalizer, prune)
	runStepCases(t, map[string]outcome{
		"bootstrapped":      {bootstrapped(whole), lost, "no longer renders Application argocd/root"},
		"configured":        {chart(removed(whole), configured), lost, "no longer renders Application argocd/root"},
		"without finalizer": {bootstrapped(root("", prune)), "", ""},
		"marked to be kept": {bootstrapped(root(finalizer+SyncOptions("Prune=false"), prune)), "", ""},
		"pruned by hand":    {bootstrapped(root(finalizer, "")), atRisk, "manual prune"},
		"stays":             {chart(whole+added(filler("a")), configured), "", ""},
		"drops a child":     {chart(whole, configured).With(Files{"root/templates/db.yaml": removed(Application("db"+finalizer, "db", prune))}), lost, ""},
		"does not render":   {chart(whole+added(`{{ fail "no" }}`), configured), "", "RenderFailed"},
	})
}

func TestACopyOfTheRootSavesNothing(t *testing.T) {
	root := Application("root"+finalizer, "apps", prune)
	runStepCases(t, map[string]outcome{
		"copy": {Files{"boot/root.yaml": root, "apps/root.yaml": removed(root), "apps/all.yaml": dataClaim("")}, lost, "prunes itself"},
		"copy above a child": {Files{
			"boot/root.yaml": root, "apps/root.yaml": removed(root), "apps/db.yaml": Application("db"+finalizer, "db", prune), "db/all.yaml": dataClaim(""),
		}, lost, "prunes itself"},
		"another root": {Files{
			"top.yaml": Application("top", "top", prune), "top/all.yaml": filler("top") + added(root), "apps/root.yaml": removed(root), "apps/all.yaml": dataClaim(""),
		}, atRisk, "Application argocd/top takes it over"},
	})
}

func TestARootThatAppliesItselfIsNeverEmpty(t *testing.T) {
	runStepCases(t, map[string]outcome{
		"last child": {Files{
			"apps/root.yaml": Application("root", "apps", prune), "apps/db.yaml": removed(Application("db"+finalizer, "db", prune)), "db/all.yaml": dataClaim(""),
		}, lost, "argocd/db is removed"},
	})
}

func TestAFluxInstanceThatItsOwnSyncDrops(t *testing.T) {
	cluster := func(metadata string) Files {
		return Files{
			"clusters/prod/flux/instance.yaml": Object("fluxcd.controlplane.io/v1", "FluxInstance", "flux, namespace: flux-system"+metadata,
				"spec: {distribution: {version: 2.x, registry: ghcr.io/fluxcd}, sync: {kind: GitRepository, url: https://git.example.com/fleet.git, ref: refs/heads/main, path: clusters/prod}}"),
			"clusters/prod/all.yaml": filler("a"), "clusters/prod/kustomization.yaml": added("resources: [all.yaml]"),
		}
	}
	runStepCases(t, map[string]outcome{
		"unlisted":          {cluster(""), lost, "FluxInstance flux-system/flux is deleted with Flux itself"},
		"marked to be kept": {cluster(annotations("kustomize.toolkit.fluxcd.io/prune: disabled")), "", ""},
	})
}

func TestTheDiffOfARootThatIsUnlisted(t *testing.T) {
	files := Files{
		"clusters/prod/flux-system/gotk-sync.yaml": Cluster("prod"), "clusters/prod/flux-system/kustomization.yaml": "resources: [gotk-sync.yaml]",
		"clusters/prod/apps.yaml": Kustomization("apps", "./apps", "prune: true"), "apps/all.yaml": dataClaim(""),
		"clusters/prod/kustomization.yaml": added("resources: [apps.yaml]"), ".portcullis.yaml": "{version: 1, clusters: [{name: prod, paths: [clusters/prod]}]}",
	}
	if out, _ := Run(t, files.Write(t), "diff"); !strings.Contains(out, "removed Kustomization flux-system/flux-system") || strings.Contains(out, "added") {
		t.Errorf("want the root removed and nothing added:\n%s", out)
	}
}

func TestARootThatGetsAnotherSpec(t *testing.T) {
	root := func(file, source, spec string) Files {
		return Files{file: Application("root"+finalizer, source, prune+spec), "apps/all.yaml": dataClaim("")}
	}
	const recurses = ", directory: {recurse: true}"
	runStepCases(t, map[string]outcome{
		"in its file":          {root("apps/root.yaml", "apps", added(", revisionHistoryLimit: 3")), "", ""},
		"in another file":      {root("apps/<<root|self>>.yaml", "apps"+added(recurses), ""), "", ""},
		"out of its old reach": {root("apps/<<root|argo/root>>.yaml", "apps"+added(recurses), ""), lost, "prunes itself"},
	})
}

func TestARootChartOutlivesTheFileThatInstalledIt(t *testing.T) {
	root := Application("root"+finalizer, "root", prune)
	t.Run("no error", verdict{files: Files{
		"boot/root.yaml": removed(root), "root/Chart.yaml": "apiVersion: v2\nname: root\nversion: 1.0.0\n", "root/templates/root.yaml": root,
		"root/templates/db.yaml": Application("db"+finalizer, "db", prune), "db/all.yaml": dataClaim(""),
	}, lacks: "error: "}.check)
}
