package flux

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestKustomizationAppliesServerSideAndForcesOnlyOnRequest(t *testing.T) {
	const forceAnnotation = "kustomize.toolkit.fluxcd.io/force: enabled"

	tests := []struct {
		name           string
		spec           string
		object         string
		wantForce      bool
		wantCreateOnly bool
	}{
		{name: "does not force by default"},
		{
			name:      "forces with spec.force",
			spec:      "force: true",
			wantForce: true,
		},
		{
			name:      "forces an annotated object",
			object:    manifest.Annotated(forceAnnotation),
			wantForce: true,
		},
		{
			name:      "forces a labelled object, ignoring capitals",
			object:    "metadata: {labels: {kustomize.toolkit.fluxcd.io/force: Enabled}}",
			wantForce: true,
		},
		{
			name:   "ignores Argo CD's force option",
			object: manifest.Annotated("argocd.argoproj.io/sync-options: Force=true"),
		},
		{
			name:           "never updates an object with IfNotPresent",
			object:         manifest.Annotated("kustomize.toolkit.fluxcd.io/ssa: IfNotPresent"),
			wantCreateOnly: true,
		},
		{
			name:           "never updates an object with Ignore",
			object:         manifest.Annotated("kustomize.toolkit.fluxcd.io/ssa: Ignore"),
			wantCreateOnly: true,
		},
		{
			name:           "never updates an object that is not reconciled",
			object:         manifest.Annotated("kustomize.toolkit.fluxcd.io/reconcile: disabled"),
			wantCreateOnly: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			kustomization := Kustomization{Resource: manifest.Of(t, "spec: {"+tt.spec+"}")}

			got := kustomization.Apply(deploy.Object{Unstructured: manifest.Of(t, tt.object)}, nil)

			want := deploy.Apply{
				CreateOnly:       tt.wantCreateOnly,
				ServerSide:       true,
				OnlyServerSide:   true,
				Force:            tt.wantForce,
				RecreatesRefused: tt.wantForce,
				ForceAnnotation:  forceAnnotation,
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("Apply() (-want +got):\n%s", diff)
			}
		})
	}
}

func TestResourceSetForcesOnlyWithItsOwnAnnotation(t *testing.T) {
	tests := []struct {
		name       string
		annotation string
		wantForce  bool
	}{
		{name: "no annotation"},
		{name: "its own annotation", annotation: "fluxcd.controlplane.io/force: enabled", wantForce: true},
		{name: "a Kustomization's annotation", annotation: "kustomize.toolkit.fluxcd.io/force: enabled"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			object := deploy.Object{Unstructured: manifest.Of(t, manifest.Annotated(tt.annotation))}

			got := ResourceSet{}.Apply(object, nil)

			want := deploy.Apply{
				ServerSide:       true,
				OnlyServerSide:   true,
				Force:            tt.wantForce,
				RecreatesRefused: tt.wantForce,
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("Apply() (-want +got):\n%s", diff)
			}
		})
	}
}

// The version of Flux is unknown here. ServerSide means "possibly", and OnlyServerSide means "certainly".
func TestHelmReleaseApplyFollowsTheInstallAndUpgradeOptions(t *testing.T) {
	tests := []struct {
		name        string
		spec        string
		inCRDFolder bool
		want        deploy.Apply
	}{
		{
			name: "is possibly server-side by default",
			want: deploy.Apply{ServerSide: true},
		},
		{
			name: "is certainly server-side after a server-side install",
			spec: "install: {serverSideApply: true}",
			want: deploy.Apply{ServerSide: true, OnlyServerSide: true},
		},
		{
			name: "is possibly server-side if only upgrades ask for it",
			spec: "upgrade: {serverSideApply: enabled}",
			want: deploy.Apply{ServerSide: true},
		},
		{
			name: "is client-side if upgrades turn it off",
			spec: "install: {serverSideApply: true}, upgrade: {serverSideApply: disabled}",
		},
		{
			name: "force replaces in a client-side apply",
			spec: "install: {serverSideApply: false}, upgrade: {force: true}",
			want: deploy.Apply{Replace: true},
		},
		{
			name: "force may replace by default",
			spec: "upgrade: {force: true}",
			want: deploy.Apply{ServerSide: true, Replace: true},
		},
		{
			name: "force does not replace in a server-side apply",
			spec: "install: {serverSideApply: true}, upgrade: {force: true}",
			want: deploy.Apply{ServerSide: true, OnlyServerSide: true},
		},
		{
			name:        "a client-side apply never updates CRDs",
			spec:        "install: {serverSideApply: false}",
			inCRDFolder: true,
			want:        deploy.Apply{CreateOnly: true},
		},
		{
			name:        "CRDs may be updated by default",
			inCRDFolder: true,
			want:        deploy.Apply{ServerSide: true},
		},
		{
			name:        "CreateReplace updates CRDs",
			spec:        "install: {serverSideApply: false}, upgrade: {crds: CreateReplace}",
			inCRDFolder: true,
		},
		{
			name:        "Skip never updates CRDs",
			spec:        "upgrade: {crds: Skip}",
			inCRDFolder: true,
			want:        deploy.Apply{CreateOnly: true, ServerSide: true},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			release := HelmRelease{Resource: manifest.Of(t, "spec: {"+tt.spec+"}")}
			object := deploy.Object{Unstructured: manifest.Of(t, ""), InCRDFolder: tt.inCRDFolder}

			if diff := cmp.Diff(tt.want, release.Apply(object, nil)); diff != "" {
				t.Errorf("Apply() (-want +got):\n%s", diff)
			}
		})
	}
}
