package helm

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestStages(t *testing.T) {
	crd := manifest.Deployed(t, "apiextensions.k8s.io/v1 CustomResourceDefinition", "crd", "")
	crd.InCRDFolder = true
	objects := []deploy.Object{
		crd,
		manifest.Deployed(t, "apps/v1 Deployment", "web", "argocd.argoproj.io/hook: PreSync"),
		manifest.Deployed(t, "batch/v1 Job", "job", ""),
		manifest.Deployed(t, "example.com/v1 Database", "db", ""),
		manifest.Deployed(t, "v1 Secret", "key", "helm.sh/hook: 'Pre-Install, pre-upgrade', helm.sh/hook-weight: -5"),
		manifest.Deployed(t, "v1 Pod", "check", "helm.sh/hook: pre-install, helm.sh/hook-weight: soon"),
		manifest.Deployed(t, "batch/v1 Job", "seed", "helm.sh/hook: post-install, helm.sh/hook-weight: '2'"),
		manifest.Deployed(t, "batch/v1 Job", "migrate", "helm.sh/hook: pre-upgrade"),
	}
	const crds, lookup = "from the crds folder: crd; resolves ", "as a regular template: ; resolves web job db"
	for release, want := range map[Release][]string{
		{}: {
			crds, lookup, "as a pre-install hook of weight -5: key; resolves key; atomic", "as a pre-install hook of weight 0: check*; resolves check; atomic",
			"as a regular template: web* job* db; resolves ", "as a post-install hook of weight 2: seed*; resolves seed; atomic", "later: migrate",
		},
		{NoHooks: true, NoWaitForJobs: true}: {crds, lookup, "as a regular template: web* job db; resolves ", "later: key check seed migrate"},
		{NoHooks: true, NoWait: true}:        {crds, lookup, "as a regular template: web job db; resolves ", "later: key check seed migrate"},
	} {
		if diff := cmp.Diff(want, manifest.Stages(release.Stages(objects))); diff != "" {
			t.Errorf("%+v (-want +got):\n%s", release, diff)
		}
	}
}

func TestHookOf(t *testing.T) {
	const job, crd, policy = "batch/v1 Job", "apiextensions.k8s.io/v1 CustomResourceDefinition", ", helm.sh/hook-delete-policy: "
	for name, c := range map[string]struct {
		kind, annotations string
		want              deploy.HookRun
		stays, recreated  bool
	}{
		"no hook":     {job, "", deploy.HookRun{}, false, false},
		"by default":  {job, "helm.sh/hook: post-install", deploy.HookRun{OnInstall: true, DeletedBefore: true}, true, false},
		"upgrade":     {job, "helm.sh/hook: pre-upgrade", deploy.HookRun{OnUpdate: true, DeletedBefore: true}, true, true},
		"succeeded":   {job, "helm.sh/hook: pre-upgrade" + policy + "Hook-Succeeded", deploy.HookRun{OnUpdate: true, DeletedAfter: true}, false, true},
		"only failed": {job, "helm.sh/hook: pre-upgrade" + policy + "hook-failed", deploy.HookRun{OnUpdate: true}, true, false},
		"disabled":    {job, "helm.sh/hook: post-upgrade", deploy.HookRun{DeletedBefore: true}, false, false},
		"a CRD":       {crd, "helm.sh/hook: pre-upgrade" + policy + "hook-succeeded", deploy.HookRun{OnUpdate: true}, true, false},
	} {
		if c.annotations != "" {
			c.want.Annotation = AnnotationHook
		}
		got := HookOf(manifest.Deployed(t, c.kind, "a", c.annotations).Unstructured, []string{"post-upgrade"})
		if got != c.want || got.PersistsBetweenRuns() != c.stays || got.DeletedOnUpdate() != c.recreated {
			t.Errorf("%s: got %+v, stays %v, deleted on update %v", name, got, got.PersistsBetweenRuns(), got.DeletedOnUpdate())
		}
	}
}
