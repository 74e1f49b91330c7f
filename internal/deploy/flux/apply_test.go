package flux

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestKustomizationApply(t *testing.T) {
	const force = "kustomize.toolkit.fluxcd.io/force: enabled"
	for name, c := range map[string]struct {
		spec, object       string
		createOnly, forced bool
	}{
		"default":         {},
		"spec.force":      {spec: "force: true", forced: true},
		"annotation":      {object: manifest.Annotated(force), forced: true},
		"label":           {object: "metadata: {labels: {kustomize.toolkit.fluxcd.io/force: Enabled}}", forced: true},
		"Argo CD's force": {object: manifest.Annotated("argocd.argoproj.io/sync-options: Force=true")},
		"IfNotPresent":    {object: manifest.Annotated("kustomize.toolkit.fluxcd.io/ssa: IfNotPresent"), createOnly: true},
		"Ignore":          {object: manifest.Annotated("kustomize.toolkit.fluxcd.io/ssa: Ignore"), createOnly: true},
		"not reconciled":  {object: manifest.Annotated("kustomize.toolkit.fluxcd.io/reconcile: disabled"), createOnly: true},
	} {
		got := Kustomization{Resource: manifest.Of(t, "spec: {"+c.spec+"}")}.Apply(deploy.Object{Unstructured: manifest.Of(t, c.object)}, nil)
		want := deploy.Apply{CreateOnly: c.createOnly, ServerSide: true, OnlyServerSide: true, Force: c.forced, RecreatesRefused: c.forced, ForceAnnotation: force}
		if got != want {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
}

func TestResourceSetApply(t *testing.T) {
	for annotation, forced := range map[string]bool{"": false, "fluxcd.controlplane.io/force: enabled": true, "kustomize.toolkit.fluxcd.io/force: enabled": false} {
		got := ResourceSet{}.Apply(deploy.Object{Unstructured: manifest.Of(t, manifest.Annotated(annotation))}, nil)
		if want := (deploy.Apply{ServerSide: true, OnlyServerSide: true, Force: forced, RecreatesRefused: forced}); got != want {
			t.Errorf("%q: got %+v, want %+v", annotation, got, want)
		}
	}
}

func TestHelmReleaseApply(t *testing.T) {
	const serverSide, clientSide = "install: {serverSideApply: true}, ", "install: {serverSideApply: false}, "
	for name, c := range map[string]struct {
		spec     string
		inFolder bool
		want     deploy.Apply
	}{
		"unknown Flux":             {want: deploy.Apply{ServerSide: true}},
		"server-side":              {spec: serverSide, want: deploy.Apply{ServerSide: true, OnlyServerSide: true}},
		"only upgrades are":        {spec: "upgrade: {serverSideApply: enabled}", want: deploy.Apply{ServerSide: true}},
		"only the install is":      {spec: serverSide + "upgrade: {serverSideApply: disabled}"},
		"force":                    {spec: clientSide + "upgrade: {force: true}", want: deploy.Apply{Replace: true}},
		"force under unknown Flux": {spec: "upgrade: {force: true}", want: deploy.Apply{ServerSide: true, Replace: true}},
		"force, server-side":       {spec: serverSide + "upgrade: {force: true}", want: deploy.Apply{ServerSide: true, OnlyServerSide: true}},
		"CRDs, client-side":        {spec: clientSide, inFolder: true, want: deploy.Apply{CreateOnly: true}},
		"CRDs, unknown Flux":       {inFolder: true, want: deploy.Apply{ServerSide: true}},
		"CRDs replaced":            {spec: clientSide + "upgrade: {crds: CreateReplace}", inFolder: true},
		"CRDs skipped":             {spec: "upgrade: {crds: Skip}", inFolder: true, want: deploy.Apply{CreateOnly: true, ServerSide: true}},
	} {
		o := deploy.Object{Unstructured: manifest.Of(t, ""), InCRDFolder: c.inFolder}
		if got := (HelmRelease{Resource: manifest.Of(t, "spec: {"+c.spec+"}")}).Apply(o, nil); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
