package changechecks_test

import (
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
