package flux

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestOwnerDeletesAnObjectUnlessItsSpecOrItsOwnAnnotationKeepsIt(t *testing.T) {
	const (
		keepInKustomization = "kustomize.toolkit.fluxcd.io/prune: disabled"
		keepInSet           = "fluxcd.controlplane.io/prune: disabled"
		keepInRelease       = "helm.sh/resource-policy: keep"
	)
	kustomization := func(spec string) deploy.Tool {
		return Kustomization{Resource: manifest.Of(t, "spec: {"+spec+"}")}
	}
	release := func(spec string) deploy.Tool {
		return HelmRelease{Resource: manifest.Of(t, "spec: {"+spec+"}")}
	}

	tests := []struct {
		name         string
		owner        deploy.Tool
		annotations  string
		wantPrunes   bool // The object is deleted when it is removed from Git.
		wantCascades bool // The object is deleted along with its owner.
	}{
		{
			name:         "a Kustomization with prune deletes",
			owner:        kustomization("prune: true"),
			wantPrunes:   true,
			wantCascades: true,
		},
		{
			name:  "a Kustomization without prune keeps",
			owner: kustomization("prune: false"),
		},
		{
			name:        "the annotation wins over deletionPolicy",
			owner:       kustomization("prune: true, deletionPolicy: Delete"),
			annotations: keepInKustomization,
		},
		{
			name:         "commonMetadata does not keep an object that lacks the annotation",
			owner:        kustomization("prune: true, commonMetadata: {annotations: {" + keepInKustomization + "}}"),
			wantPrunes:   true,
			wantCascades: true,
		},
		{
			name:        "an ignored object is kept",
			owner:       kustomization("prune: true"),
			annotations: "kustomize.toolkit.fluxcd.io/ssa: Ignore",
		},
		{
			name:        "an object that is not reconciled is kept",
			owner:       kustomization("prune: true"),
			annotations: "kustomize.toolkit.fluxcd.io/reconcile: disabled",
		},
		{
			name:         "a Kustomization ignores the annotations of Helm and Argo CD",
			owner:        kustomization("prune: true"),
			annotations:  keepInRelease + ", argocd.argoproj.io/sync-options: Prune=false",
			wantPrunes:   true,
			wantCascades: true,
		},
		{
			name:       "a suspended Kustomization does not cascade",
			owner:      kustomization("prune: true, suspend: true"),
			wantPrunes: true,
		},
		{
			name:       "Orphan does not cascade",
			owner:      kustomization("prune: true, deletionPolicy: Orphan"),
			wantPrunes: true,
		},
		{
			name:         "Delete cascades without prune",
			owner:        kustomization("prune: false, deletionPolicy: Delete"),
			wantCascades: true,
		},
		{
			name:  "Delete does not cascade while suspended",
			owner: kustomization("prune: false, deletionPolicy: Delete, suspend: true"),
		},
		{
			name:         "WaitForTermination cascades without prune",
			owner:        kustomization("prune: false, deletionPolicy: WaitForTermination"),
			wantCascades: true,
		},
		{
			name:  "MirrorPrune does not cascade without prune",
			owner: kustomization("prune: false, deletionPolicy: MirrorPrune"),
		},
		{
			name:         "a ResourceSet ignores a Kustomization's annotation",
			owner:        ResourceSet{},
			annotations:  keepInKustomization,
			wantPrunes:   true,
			wantCascades: true,
		},
		{
			name:        "a ResourceSet keeps an object with its own annotation",
			owner:       ResourceSet{},
			annotations: keepInSet,
		},
		{
			name:         "a HelmRelease ignores a Kustomization's annotation",
			owner:        release(""),
			annotations:  keepInKustomization,
			wantPrunes:   true,
			wantCascades: true,
		},
		{
			name:        "a HelmRelease keeps an object with Helm's annotation",
			owner:       release(""),
			annotations: keepInRelease,
		},
		{
			name:         "a HelmRelease's commonMetadata does not keep an object that lacks the annotation",
			owner:        release("commonMetadata: {annotations: {" + keepInRelease + "}}"),
			wantPrunes:   true,
			wantCascades: true,
		},
		{
			name:       "a suspended HelmRelease does not cascade",
			owner:      release("suspend: true"),
			wantPrunes: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := deletionOf(t, tt.owner, tt.annotations)

			want := deploy.Delete{Prunes: tt.wantPrunes, Cascades: tt.wantCascades, KeepAnnotation: got.KeepAnnotation}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("Delete() (-want +got):\n%s", diff)
			}

			// The annotation that users are advised to add must work.
			if got.KeepAnnotation == "" {
				t.Fatal("KeepAnnotation is empty, want an annotation to advise")
			}
			if advised := deletionOf(t, tt.owner, got.KeepAnnotation); advised.Prunes || advised.Cascades {
				t.Errorf("Delete() with %q = %+v, want the object kept", got.KeepAnnotation, advised)
			}
		})
	}
}

func TestDeletingAReconciledFluxInstanceUninstallsFlux(t *testing.T) {
	const instance = "apiVersion: fluxcd.controlplane.io/v1, kind: FluxInstance, "

	tests := []struct {
		name   string
		object string
		want   bool
	}{
		{
			name:   "uninstalls for a FluxInstance",
			object: instance,
			want:   true,
		},
		{
			name:   "does not uninstall if the instance is not reconciled",
			object: instance + manifest.Annotated("fluxcd.controlplane.io/reconcile: disabled"),
		},
		{
			name:   "ignores a kind of the same name in another group",
			object: "apiVersion: example.com/v1, kind: FluxInstance",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := UninstallsFlux(manifest.Of(t, tt.object)); got != tt.want {
				t.Errorf("UninstallsFlux() = %v, want %v", got, tt.want)
			}
		})
	}
}

func TestRootKustomizationOfAFluxInstancePrunesAndCascades(t *testing.T) {
	generated := SyncObjects(nil) // The source, then the Kustomization.
	root := Kustomization{Resource: &unstructured.Unstructured{Object: generated[1]}}

	got := root.Delete(deploy.Object{Unstructured: manifest.Of(t, "")}, deploy.OwnerState{})

	if !got.Prunes || !got.Cascades {
		t.Errorf("Delete() = %+v, want Prunes and Cascades", got)
	}
}

// deletionOf returns how an owner deletes an object with the given annotations.
func deletionOf(t *testing.T, owner deploy.Tool, annotations string) deploy.Delete {
	t.Helper()

	annotated := deploy.Object{Unstructured: manifest.Of(t, manifest.Annotated(annotations))}

	return owner.Delete(annotated, deploy.OwnerState{})
}
