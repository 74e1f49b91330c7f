package flux

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestDelete(t *testing.T) {
	kustomization := func(spec string) deploy.Tool { return Kustomization{Resource: manifest.Of(t, "spec: {"+spec+"}")} }
	release := func(spec string) deploy.Tool { return HelmRelease{Resource: manifest.Of(t, "spec: {"+spec+"}")} }
	const keep, keepInSet, keepInRelease = "kustomize.toolkit.fluxcd.io/prune: disabled", "fluxcd.controlplane.io/prune: disabled", "helm.sh/resource-policy: keep"
	for name, c := range map[string]struct {
		tool             deploy.Tool
		annotations      string
		prunes, cascades bool
	}{
		"prune":              {kustomization("prune: true"), "", true, true},
		"no prune":           {kustomization("prune: false"), "", false, false},
		"kept":               {kustomization("prune: true, deletionPolicy: Delete"), keep, false, false},
		"not yet marked":     {kustomization("prune: true, commonMetadata: {annotations: {" + keep + "}}"), "", true, true},
		"ignored":            {kustomization("prune: true"), "kustomize.toolkit.fluxcd.io/ssa: Ignore", false, false},
		"not reconciled":     {kustomization("prune: true"), "kustomize.toolkit.fluxcd.io/reconcile: disabled", false, false},
		"kept for others":    {kustomization("prune: true"), keepInRelease + ", argocd.argoproj.io/sync-options: Prune=false", true, true},
		"suspended":          {kustomization("prune: true, suspend: true"), "", true, false},
		"Orphan":             {kustomization("prune: true, deletionPolicy: Orphan"), "", true, false},
		"Delete":             {kustomization("prune: false, deletionPolicy: Delete"), "", false, true},
		"Delete, suspended":  {kustomization("prune: false, deletionPolicy: Delete, suspend: true"), "", false, false},
		"WaitForTermination": {kustomization("prune: false, deletionPolicy: WaitForTermination"), "", false, true},
		"MirrorPrune":        {kustomization("prune: false, deletionPolicy: MirrorPrune"), "", false, false},
		"set":                {ResourceSet{}, keep, true, true},
		"set, kept":          {ResourceSet{}, keepInSet, false, false},
		"release":            {release(""), keep, true, true},
		"release, kept":      {release(""), keepInRelease, false, false},
		"release, unmarked":  {release("commonMetadata: {annotations: {" + keepInRelease + "}}"), "", true, true},
		"release, suspended": {release("suspend: true"), "", true, false},
	} {
		deletion := func(annotations string) deploy.Delete {
			return c.tool.Delete(deploy.Object{Unstructured: manifest.Of(t, manifest.Annotated(annotations))}, deploy.OwnerState{})
		}
		got := deletion(c.annotations)
		if want := (deploy.Delete{Prunes: c.prunes, Cascades: c.cascades, KeepAnnotation: got.KeepAnnotation}); got != want {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
		if advised := deletion(got.KeepAnnotation); got.KeepAnnotation == "" || advised.Prunes || advised.Cascades {
			t.Errorf("%s: %q does not keep the object", name, got.KeepAnnotation)
		}
	}
}

func TestReinstalledFor(t *testing.T) {
	installation := func(spec, namespace, name, chart string) Installation {
		resource := manifest.Of(t, "metadata: {namespace: a}, spec: {"+spec+"}")
		return Installation{Resource: resource, Key: object.ReleaseKey{Namespace: namespace, Name: name}, Chart: chart}
	}
	for name, c := range map[string]struct {
		after Installation
		want  string
	}{
		"defaults spelled out": {installation("releaseName: web, storageNamespace: a", "a", "web", "web"), ""},
		"release name":         {installation("releaseName: shop", "a", "shop", "web"), "spec.releaseName"},
		"target namespace":     {installation("targetNamespace: b", "b", "b-web", "web"), "spec.targetNamespace"},
		"storage namespace":    {installation("storageNamespace: b", "a", "web", "web"), "spec.storageNamespace"},
		"chart":                {installation("", "a", "web", "shop"), "spec.chart.spec.chart"},
		"chart reference":      {installation("chartRef: {name: shop}", "a", "web", "shop"), "spec.chartRef.name"},
		"chart in place":       {installation("upgrade: {chartNameChangeStrategy: InPlaceUpdate}", "a", "web", "shop"), ""},
	} {
		if got := ReinstallField(installation("", "a", "web", "web"), c.after); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestUninstallsFlux(t *testing.T) {
	const instance = "apiVersion: fluxcd.controlplane.io/v1, kind: FluxInstance, "
	for object, want := range map[string]bool{
		instance: true,
		instance + manifest.Annotated("fluxcd.controlplane.io/reconcile: disabled"): false,
		"apiVersion: example.com/v1, kind: FluxInstance":                            false,
	} {
		if got := UninstallsFlux(manifest.Of(t, object)); got != want {
			t.Errorf("%s: got %v", object, got)
		}
	}
}

func TestTheRootOfAnInstancePrunes(t *testing.T) {
	root := Kustomization{Resource: &unstructured.Unstructured{Object: SyncObjects(nil)[1]}}
	if d := root.Delete(deploy.Object{Unstructured: manifest.Of(t, "")}, deploy.OwnerState{}); !d.Prunes || !d.Cascades {
		t.Errorf("got %+v", d)
	}
}
