package flux

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestKustomizationStages(t *testing.T) {
	objects := []deploy.Object{
		manifest.Deployed(t, "apps/v1 Deployment", "web", "argocd.argoproj.io/sync-wave: '-1', helm.sh/hook: pre-install"),
		manifest.Deployed(t, "storage.k8s.io/v1 StorageClass", "disk", ""),
		manifest.Deployed(t, "rbac.authorization.k8s.io/v1 ClusterRole", "role", ""),
		manifest.Deployed(t, "v1 Namespace", "shop", ""),
		manifest.Deployed(t, "example.com/v1 Namespace", "custom", ""),
	}
	for spec, last := range map[string]string{
		"":           "web custom",
		"wait: true": "web* custom*",
		"wait: true, healthCheckExprs: [{kind: Deployment}]": "web custom*",
	} {
		want := []string{
			"with the CRDs and Namespaces: role shop; resolves role shop; atomic", "with the classes: disk; resolves disk; atomic",
			"with the other objects: " + last + "; resolves web custom; atomic", "later: ",
		}
		if diff := cmp.Diff(want, manifest.Stages(Kustomization{Resource: manifest.Of(t, "spec: {"+spec+"}")}.Stages(objects))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", spec, diff)
		}
	}
}

func TestKeysOfAnObject(t *testing.T) {
	type read struct{ Substitutes, Decrypts, Merges, OnlyCreates, Watched bool }
	for metadata, want := range map[string]read{
		"": {Substitutes: true, Decrypts: true},
		"labels: {reconcile.fluxcd.io/watch: Enabled}":                    {Substitutes: true, Decrypts: true, Watched: true},
		"annotations: {kustomize.toolkit.fluxcd.io/substitute: disabled}": {Decrypts: true},
		"labels: {kustomize.toolkit.fluxcd.io/substitute: disabled}":      {Decrypts: true},
		"labels: {kustomize.toolkit.fluxcd.io/substitute: Disabled}":      {Substitutes: true, Decrypts: true},
		"annotations: {kustomize.toolkit.fluxcd.io/decrypt: Disabled}":    {Substitutes: true},
		"annotations: {kustomize.toolkit.fluxcd.io/ssa: Merge}":           {Substitutes: true, Decrypts: true, Merges: true},
		"annotations: {kustomize.toolkit.fluxcd.io/ssa: ifnotpresent}":    {Substitutes: true, Decrypts: true, OnlyCreates: true},
	} {
		u := manifest.Of(t, "metadata: {"+metadata+"}")
		if got := (read{Substitutes(u), AllowsDecryption(u), HasMergePolicy(u), IsCreateOnly(u), IsWatched(u)}); got != want {
			t.Errorf("%s: got %+v, want %+v", metadata, got, want)
		}
	}
}
