package tools

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

const (
	ownerKustomization = "apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization"
	ownerRelease       = "apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease"
	ownerResourceSet   = "apiVersion: fluxcd.controlplane.io/v1, kind: ResourceSet"
	ownerApplication   = "apiVersion: argoproj.io/v1alpha1, kind: Application"
)

func TestEachToolReadsOnlyItsOwnHookAndIgnoreAnnotations(t *testing.T) {
	toolsByOwner := map[string]deploy.Tool{
		"Kustomization": ForOwner(manifest.Of(t, ownerKustomization)),
		"ResourceSet":   ForOwner(manifest.Of(t, ownerResourceSet)),
		"HelmRelease":   ForOwner(manifest.Of(t, ownerRelease)),
		"Application":   ForOwner(manifest.Of(t, ownerApplication)),
		"unknown":       ForOwner(nil),
	}
	type roles map[string]deploy.Role

	tests := []struct {
		name       string
		annotation string
		want       roles // The owners for which the object is not a regular one.
	}{
		{
			name: "no annotation",
			want: roles{},
		},
		{
			name:       "ignored by a Kustomization",
			annotation: "kustomize.toolkit.fluxcd.io/ssa: Ignore",
			want:       roles{"Kustomization": deploy.Ignored, "unknown": deploy.Ignored},
		},
		{
			name:       "ignored by a ResourceSet",
			annotation: "fluxcd.controlplane.io/reconcile: disabled",
			want:       roles{"ResourceSet": deploy.Ignored},
		},
		{
			name:       "a Helm hook, which Argo CD runs too",
			annotation: "helm.sh/hook: pre-install",
			want:       roles{"HelmRelease": deploy.Hook, "Application": deploy.Hook},
		},
		{
			name:       "an obsolete Helm hook",
			annotation: "helm.sh/hook: crd-install",
			want:       roles{"HelmRelease": deploy.Hook},
		},
		{
			name:       "an Argo CD hook",
			annotation: "argocd.argoproj.io/hook: PreSync",
			want:       roles{"Application": deploy.Hook, "unknown": deploy.Hook},
		},
		{
			name:       "skipped by Argo CD",
			annotation: "argocd.argoproj.io/hook: Skip",
			want:       roles{"Application": deploy.Ignored, "unknown": deploy.Ignored},
		},
		{
			name:       "Skip beside another phase",
			annotation: "argocd.argoproj.io/hook: 'Skip, Sync'",
			want:       roles{"Application": deploy.Hook, "unknown": deploy.Hook},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			object := manifest.Deployed(t, "v1 ConfigMap", "a", tt.annotation)

			got := roles{}
			for owner, tool := range toolsByOwner {
				if role := tool.Role(object); role != deploy.Regular {
					got[owner] = role
				}
			}

			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("roles by owner (-want +got):\n%s", diff)
			}
		})
	}
}

func TestHookGetsTheLabelsOfItsHelmReleaseOnlyIfItIsPostRendered(t *testing.T) {
	tests := []struct {
		name        string
		strategy    string
		annotations string
		want        map[string]string
	}{
		{
			name:     "a regular object gets the labels of Flux and Helm",
			strategy: "nohooks",
			want: map[string]string{
				"helm.toolkit.fluxcd.io/name":      "shop",
				"helm.toolkit.fluxcd.io/namespace": "default",
				"app.kubernetes.io/managed-by":     "Helm",
			},
		},
		{
			name:        "a post-rendered hook gets the labels of Flux",
			strategy:    "combined",
			annotations: "helm.sh/hook: pre-install",
			want: map[string]string{
				"helm.toolkit.fluxcd.io/name":      "shop",
				"helm.toolkit.fluxcd.io/namespace": "default",
			},
		},
		{
			name:        "any other hook gets no labels",
			strategy:    "nohooks",
			annotations: "helm.sh/hook: pre-install",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			release := ownerRelease + ", metadata: {name: shop}, spec: {postRenderStrategy: " + tt.strategy + "}"
			job := manifest.Deployed(t, "batch/v1 Job", "a", tt.annotations)

			marks := ForOwner(manifest.Of(t, release)).Marks(job)

			if diff := cmp.Diff(tt.want, marks.Labels); diff != "" {
				t.Errorf("labels (-want +got):\n%s", diff)
			}
		})
	}
}

func TestOwnersAndGitOpsResourcesAreRecognizedByGroupAndKind(t *testing.T) {
	tests := []struct {
		object             string
		wantOwner          bool
		wantGitOpsResource bool
	}{
		{object: ownerKustomization, wantOwner: true, wantGitOpsResource: true},
		{object: ownerRelease, wantOwner: true, wantGitOpsResource: true},
		{object: ownerResourceSet, wantOwner: true},
		{object: ownerApplication, wantOwner: true, wantGitOpsResource: true},
		{object: "apiVersion: argoproj.io/v1alpha1, kind: ApplicationSet", wantOwner: true, wantGitOpsResource: true},
		{object: "apiVersion: argoproj.io/v1alpha1, kind: AppProject", wantGitOpsResource: true},
		{object: "apiVersion: source.toolkit.fluxcd.io/v1, kind: Bucket", wantGitOpsResource: true},
		{object: "apiVersion: argoproj.io/v1alpha1, kind: Rollout"},
		{object: "apiVersion: app.k8s.io/v1beta1, kind: Application"},
		{object: "apiVersion: kustomize.config.k8s.io/v1beta1, kind: Kustomization"},
	}
	for _, tt := range tests {
		t.Run(tt.object, func(t *testing.T) {
			object := manifest.Of(t, tt.object)

			if got := IsOwner(deploy.KindOf(object)); got != tt.wantOwner {
				t.Errorf("IsOwner() = %v, want %v", got, tt.wantOwner)
			}
			if got := IsGitOpsResource(object); got != tt.wantGitOpsResource {
				t.Errorf("IsGitOpsResource() = %v, want %v", got, tt.wantGitOpsResource)
			}
		})
	}
}
