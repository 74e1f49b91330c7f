package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestAKeptResourceMustNotLoseTheData(t *testing.T) {
	const alone = "among the manifests that it applies; to accept"
	argo := func(claim string) Files {
		return Files{
			"apps/root.yaml": removed(Application("root"+finalizer, "apps", prune)), "apps/db.yaml": Application("db"+finalizer, "db", prune),
			"db/all.yaml": filler("db") + claim,
		}
	}
	dropped := func(withChart bool) Files {
		files := fluxApps("prune: true", "---\n"+HelmRelease("web", "")).With(removableChart(withChart))
		return files.With(Files{"clusters/prod/apps.yaml": removed(files["clusters/prod/apps.yaml"])})
	}
	runStepCases(t, map[string]outcome{
		"only the root goes":     {argo(dataClaim("")), lost, "or first deploy this annotation on Application argocd/root"},
		"the claim goes too":     {argo(removed(dataClaim(""))), lost, alone},
		"its source goes too":    {Files{"clusters/prod/sync.yaml": removed(Cluster("prod")), "clusters/prod/data.yaml": dataClaim("")}, lost, alone},
		"a release stays intact": {dropped(false), lost, "first deploy this annotation on HelmRelease"},
		"its chart goes too":     {dropped(true), lost, "first deploy this annotation on PersistentVolumeClaim [^;]*: helm.sh/resource-policy: keep"},
	})
}

func TestTheSuccessorOfAnApplicationIsSyncedAgain(t *testing.T) {
	apps := func(db string) Files {
		return Files{"apps/root.yaml": Application("root", "apps", prune), "apps/db.yaml": db, "db/all.yaml": dataClaim("")}
	}
	runStepCases(t, map[string]outcome{
		"renamed": {apps(Application("<<db|data>>"+finalizer, "db", prune)), lost, `once Application argocd/db is gone: argocd app sync argocd/data --prune;`},
		"removed": {apps(removed(Application("db"+finalizer, "db", prune))), lost, "on PersistentVolumeClaim web/data: [^;]+; to accept"},
	})
}

func TestAReceiverThatRefusesSharedObjects(t *testing.T) {
	runStepCases(t, map[string]outcome{"moved": {Files{
		"apps/all.yaml": Application("root", "apps", prune) + Application("a", "a", prune) +
			Application("b", "b", "syncPolicy: {automated: {prune: true}, syncOptions: [FailOnSharedResource=true]}"),
		"a/all.yaml": filler("a") + removed(dataClaim("")), "b/all.yaml": filler("b") + added(dataClaim("")),
	}, lost, `in a commit of its own, first deploy [^;]+; \(2\) remove FailOnSharedResource=true from Application argocd/b;`}})
}

func TestRemovingAnApplierFirstMustNotDeleteTheData(t *testing.T) {
	gone := func(metadata string) Files {
		return Files{
			"<<apps|gone>>/all.yaml": removed(Application("root", "apps", prune) + Application("db"+metadata, "db", prune)),
			"db/all.yaml":            filler("db") + removed(dataClaim("")),
		}
	}
	for metadata, advice := range map[string]string{"": "; remove Application argocd/db in a commit of its own", finalizer: "; to keep it, first deploy this annotation"} {
		if out, _ := Run(t, gone(metadata).Write(t), "validate"); !strings.Contains(out, advice) {
			t.Errorf("want %q:\n%s", advice, out)
		}
	}
}
