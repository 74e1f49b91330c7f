package flux

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

// Each line reads "stage: applied objects; resolves objects whose kinds must be known by then".
// In an atomic stage, one refused object stops all. The waves and hooks of other tools have no effect.
func TestKustomizationAppliesDefinitionsThenClassesThenOtherObjects(t *testing.T) {
	objects := []deploy.Object{
		manifest.Deployed(t, "apps/v1 Deployment", "web",
			"argocd.argoproj.io/sync-wave: '-1', helm.sh/hook: pre-install"),
		manifest.Deployed(t, "storage.k8s.io/v1 StorageClass", "disk", ""),
		manifest.Deployed(t, "rbac.authorization.k8s.io/v1 ClusterRole", "role", ""),
		manifest.Deployed(t, "v1 Namespace", "shop", ""),
		manifest.Deployed(t, "example.com/v1 Namespace", "custom", ""),
	}

	tests := []struct {
		name          string
		spec          string
		wantLastStage string // A star marks an object that must become healthy.
	}{
		{
			name:          "awaits nothing by default",
			wantLastStage: "web custom",
		},
		{
			name:          "awaits every object with wait",
			spec:          "wait: true",
			wantLastStage: "web* custom*",
		},
		{
			name:          "does not assume to await a kind with a custom health check",
			spec:          "wait: true, healthCheckExprs: [{kind: Deployment}]",
			wantLastStage: "web custom*",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			kustomization := Kustomization{Resource: manifest.Of(t, "spec: {"+tt.spec+"}")}

			got := manifest.Stages(kustomization.Stages(objects))

			want := []string{
				"with the CRDs and Namespaces: role shop; resolves role shop; atomic",
				"with the classes: disk; resolves disk; atomic",
				"with the other objects: " + tt.wantLastStage + "; resolves web custom; atomic",
				"later: ",
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("Stages() (-want +got):\n%s", diff)
			}
		})
	}
}

func TestLabelsAndAnnotationsChangeHowFluxTreatsAnObject(t *testing.T) {
	type treatment struct{ Substitutes, Decrypts, Merges, OnlyCreates, Watched bool }

	tests := []struct {
		name     string
		metadata string
		want     treatment
	}{
		{
			name: "substitutes and decrypts by default",
			want: treatment{Substitutes: true, Decrypts: true},
		},
		{
			name:     "a label turns on watching",
			metadata: "labels: {reconcile.fluxcd.io/watch: Enabled}",
			want:     treatment{Substitutes: true, Decrypts: true, Watched: true},
		},
		{
			name:     "an annotation turns off substitution",
			metadata: "annotations: {kustomize.toolkit.fluxcd.io/substitute: disabled}",
			want:     treatment{Decrypts: true},
		},
		{
			name:     "a label turns off substitution",
			metadata: "labels: {kustomize.toolkit.fluxcd.io/substitute: disabled}",
			want:     treatment{Decrypts: true},
		},
		{
			name:     "the value for substitution is case-sensitive",
			metadata: "labels: {kustomize.toolkit.fluxcd.io/substitute: Disabled}",
			want:     treatment{Substitutes: true, Decrypts: true},
		},
		{
			name:     "an annotation turns off decryption",
			metadata: "annotations: {kustomize.toolkit.fluxcd.io/decrypt: Disabled}",
			want:     treatment{Substitutes: true},
		},
		{
			name:     "an annotation turns on merging",
			metadata: "annotations: {kustomize.toolkit.fluxcd.io/ssa: Merge}",
			want:     treatment{Substitutes: true, Decrypts: true, Merges: true},
		},
		{
			name:     "IfNotPresent is not case-sensitive",
			metadata: "annotations: {kustomize.toolkit.fluxcd.io/ssa: ifnotpresent}",
			want:     treatment{Substitutes: true, Decrypts: true, OnlyCreates: true},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			object := manifest.Of(t, "metadata: {"+tt.metadata+"}")

			got := treatment{
				Substitutes: Substitutes(object),
				Decrypts:    AllowsDecryption(object),
				Merges:      HasMergePolicy(object),
				OnlyCreates: IsCreateOnly(object),
				Watched:     IsWatched(object),
			}

			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("treatment (-want +got):\n%s", diff)
			}
		})
	}
}
