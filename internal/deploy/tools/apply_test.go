package tools

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestApply(t *testing.T) {
	forced := deploy.Apply{Force: true, RecreatesRefused: true}
	for name, c := range map[string]struct {
		tool   deploy.Tool
		object string
		want   deploy.Apply
	}{
		"unknown":         {ForOwner(nil), "", deploy.Apply{}},
		"Flux's force":    {ForOwner(nil), manifest.Annotated("kustomize.toolkit.fluxcd.io/force: enabled"), forced},
		"Argo CD's force": {ForOwner(nil), manifest.Annotated("argocd.argoproj.io/sync-options: Force=true"), forced},
		"operator":        {Operator{}, "apiVersion: v1, kind: Service", deploy.Apply{ServerSide: true, RemovesDefaults: true}},
		"operator, RBAC":  {Operator{}, "apiVersion: rbac.authorization.k8s.io/v1, kind: Role", deploy.Apply{CreateOnly: true, ServerSide: true, RemovesDefaults: true}},
	} {
		if got := c.tool.Apply(deploy.Object{Unstructured: manifest.Of(t, c.object)}, nil); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestReconciles(t *testing.T) {
	const application, release = "apiVersion: argoproj.io/v1alpha1, kind: Application", "apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease"
	for owner, want := range map[string]bool{
		application: false, application + ", spec: {syncPolicy: {automated: {}}}": true,
		release: true, release + ", spec: {suspend: true}": false,
	} {
		if got := ReconcilesAutomatically(manifest.Of(t, owner)); got != want {
			t.Errorf("%s: got %t", owner, got)
		}
	}
}
