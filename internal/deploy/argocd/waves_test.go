package argocd

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestHookOf(t *testing.T) {
	const own, helms, policy = AnnotationHook, "helm.sh/hook", ", " + AnnotationHookDeletePolicy + ": "
	for annotations, want := range map[string]deploy.HookRun{
		"":                      {},
		helms + ": crd-install": {},
		own + ": PreSync":       {Annotation: own, OnInstall: true, OnUpdate: true, DeletedBefore: true},
		own + ": Typo":          {Annotation: own, DeletedBefore: true},
		own + ": SyncFail":      {Annotation: own, DeletedBefore: true},
		helms + ": pre-install": {Annotation: helms, OnInstall: true, OnUpdate: true, DeletedBefore: true},
		helms + ": test":        {Annotation: helms, DeletedBefore: true},
		own + ": Skip, " + helms + ": pre-install":                     {Annotation: own, DeletedBefore: true},
		own + ": Sync" + policy + "HookSucceeded":                      {Annotation: own, OnInstall: true, OnUpdate: true, DeletedAfter: true},
		own + ": Sync" + policy + "HookFailed":                         {Annotation: own, OnInstall: true, OnUpdate: true},
		own + ": Sync" + policy + "'HookFailed, BeforeHookCreation'":   {Annotation: own, OnInstall: true, OnUpdate: true, DeletedBefore: true},
		own + ": PostSync, helm.sh/hook-delete-policy: hook-succeeded": {Annotation: own, OnInstall: true, OnUpdate: true, DeletedAfter: true},
	} {
		if got := HookOf(manifest.Deployed(t, "batch/v1 Job", "a", annotations).Unstructured); got != want {
			t.Errorf("%s: got %+v, want %+v", annotations, got, want)
		}
	}
}

func TestStages(t *testing.T) {
	objects := []deploy.Object{
		manifest.Deployed(t, "apps/v1 Deployment", "web", AnnotationWave+": '10'"),
		manifest.Deployed(t, "example.com/v1 Database", "db", AnnotationWave+": '2', "+AnnotationSyncOptions+": SkipDryRunOnMissingResource=true"),
		manifest.Deployed(t, "v1 Namespace", "shop", AnnotationWave+": '20'"),
		manifest.Deployed(t, "batch/v1 Job", "migrate", "helm.sh/hook: pre-upgrade, helm.sh/hook-weight: '30'"),
		manifest.Deployed(t, "batch/v1 Job", "seed", "helm.sh/hook: post-install"),
		manifest.Deployed(t, "batch/v1 Job", "alarm", AnnotationHook+": SyncFail"),
	}
	settings, _ := ReadSettings(manifest.Of(t, "kind: ConfigMap, metadata: {name: argocd-cm}, data: {resource.customizations.health.example.com_Database: x}"))
	for options, resolved := range map[string]string{"": "web migrate seed", "SkipDryRunOnMissingResource=true": ""} {
		want := []string{
			"with the CRDs and Namespaces: shop; resolves ", "in the dry run: ; resolves " + resolved,
			"in wave 30 of the PreSync phase: migrate*; resolves ", "in wave 2 of the Sync phase: db; resolves ",
			"in wave 10 of the Sync phase: web*; resolves ", "in wave 0 of the PostSync phase: seed*; resolves ", "later: alarm",
		}
		a := Application{Resource: manifest.Of(t, "spec: {syncPolicy: {syncOptions: ["+options+"]}}"), Settings: settings}
		if diff := cmp.Diff(want, manifest.Stages(a.Stages(objects))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", options, diff)
		}
	}
	web, db, alarm := objects[0].Unstructured, objects[1].Unstructured, objects[5].Unstructured
	got := []bool{SyncedBefore(db, web), SyncedBefore(web, db), SyncedBefore(web, web), SyncedBefore(alarm, web), SyncedBefore(web, alarm)}
	if diff := cmp.Diff([]bool{true, false, false, false, false}, got); diff != "" {
		t.Errorf("SyncedBefore (-want +got):\n%s", diff)
	}
}

func TestMarksFollowTheTrackingMethod(t *testing.T) {
	type pairs = map[string]string
	const id = "team_shop:apps/Deployment:apps/web"
	for data, want := range map[string]deploy.Marks{
		"installationID: one":                       {Annotations: pairs{AnnotationTrackingID: id, "argocd.argoproj.io/installation-id": "one"}},
		"application.resourceTrackingMethod: label": {Labels: pairs{"app.kubernetes.io/instance": "team_shop"}},
		"application.resourceTrackingMethod: annotation+label, application.instanceLabelKey: app": {
			Labels: pairs{"app": "team_shop"}, Annotations: pairs{AnnotationTrackingID: id},
		},
	} {
		settings, _ := ReadSettings(manifest.Of(t, "kind: ConfigMap, metadata: {name: argocd-cm, namespace: argocd}, data: {"+data+"}"))
		a := Application{Resource: manifest.Of(t, "metadata: {name: shop, namespace: team}, spec: {destination: {namespace: apps}}"), Settings: settings}
		if diff := cmp.Diff(want, a.Marks(manifest.Deployed(t, "apps/v1 Deployment", "web", ""))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", data, diff)
		}
	}
}

func TestTracksNeitherHooksNorCRDs(t *testing.T) {
	for _, c := range []struct {
		kind, name, annotations string
		want                    bool
	}{
		{"v1 ConfigMap", "a", "", true},
		{"v1 ConfigMap", "a", "helm.sh/hook: crd-install", true},
		{"v1 ConfigMap", "a", AnnotationHook + ": Sync", false},
		{"v1 ConfigMap", "''", "", false},
		{"apiextensions.k8s.io/v1 CustomResourceDefinition", "a", "", false},
	} {
		if got := IsTracked(manifest.Deployed(t, c.kind, c.name, c.annotations).Unstructured); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestACustomHealthCheckOfApplicationsMakesWavesWait(t *testing.T) {
	const current, legacy = "resource.customizations.health.argoproj.io_Application: x", "resource.customizations: 'argoproj.io/Application: x'"
	for text, want := range map[string]bool{
		"kind: ConfigMap, metadata: {name: argocd-cm}, data: {" + current + "}": true,
		"kind: ConfigMap, metadata: {name: argocd-cm}, data: {" + legacy + "}":  true,
		"kind: ConfigMap, metadata: {name: argocd-cm}, data: {Application: x}":  false,
		"kind: ConfigMap, metadata: {name: other}, data: {" + current + "}":     false,
		"kind: Secret, metadata: {name: argocd-cm}, data: {" + current + "}":    false,
	} {
		settings, found := ReadSettings(manifest.Of(t, text))
		if found != strings.HasPrefix(text, "kind: ConfigMap, metadata: {name: argocd-cm}") {
			t.Errorf("%s: found is %v", text, found)
		}
		if got := (Application{Settings: settings}).Stages(nil).AwaitsChildren; got != want {
			t.Errorf("%s: got %v", text, got)
		}
	}
}

func TestTheNameInATrackingID(t *testing.T) {
	for _, c := range []struct{ own, namespace, kind, want string }{
		{"argocd", "argocd", "v1 Service", "shop:/Service:/web"},
		{"", "team", "v1 Service", "shop:/Service:/web"},
		{"argocd", "", "v1 Service", "shop:/Service:/web"},
		{"argocd", "team", "apiextensions.k8s.io/v1 CustomResourceDefinition", ""},
	} {
		a := Application{Resource: manifest.Of(t, "metadata: {name: shop, namespace: '"+c.namespace+"'}"), Settings: Settings{Namespace: c.own}}
		if got := a.Marks(manifest.Deployed(t, c.kind, "web", "")).Annotations[AnnotationTrackingID]; got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
