package tools

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestApplyByAnUnknownToolOrByTheOperator(t *testing.T) {
	unknownTool := ForOwner(nil)
	forced := deploy.Apply{Force: true, RecreatesRefused: true}

	tests := []struct {
		name   string
		tool   deploy.Tool
		object string
		want   deploy.Apply
	}{
		{
			name: "an unknown tool does not force by default",
			tool: unknownTool,
		},
		{
			name:   "an unknown tool follows Flux's force annotation",
			tool:   unknownTool,
			object: manifest.Annotated("kustomize.toolkit.fluxcd.io/force: enabled"),
			want:   forced,
		},
		{
			name:   "an unknown tool follows Argo CD's force option",
			tool:   unknownTool,
			object: manifest.Annotated("argocd.argoproj.io/sync-options: Force=true"),
			want:   forced,
		},
		{
			name:   "the operator applies server-side",
			tool:   Operator{},
			object: "apiVersion: v1, kind: Service",
			want:   deploy.Apply{ServerSide: true, RemovesDefaults: true},
		},
		{
			name:   "the operator never updates RBAC",
			tool:   Operator{},
			object: "apiVersion: rbac.authorization.k8s.io/v1, kind: Role",
			want:   deploy.Apply{CreateOnly: true, ServerSide: true, RemovesDefaults: true},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			object := deploy.Object{Unstructured: manifest.Of(t, tt.object)}

			if diff := cmp.Diff(tt.want, tt.tool.Apply(object, nil)); diff != "" {
				t.Errorf("Apply() (-want +got):\n%s", diff)
			}
		})
	}
}

func TestArgoCDReconcilesOnlyIfAutomatedAndFluxUnlessSuspended(t *testing.T) {
	tests := []struct {
		name  string
		owner string
		want  bool
	}{
		{
			name:  "a default Application does not reconcile",
			owner: ownerApplication,
		},
		{
			name:  "an automated Application reconciles",
			owner: ownerApplication + ", spec: {syncPolicy: {automated: {}}}",
			want:  true,
		},
		{
			name:  "a default HelmRelease reconciles",
			owner: ownerRelease,
			want:  true,
		},
		{
			name:  "a suspended HelmRelease does not reconcile",
			owner: ownerRelease + ", spec: {suspend: true}",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := ReconcilesAutomatically(manifest.Of(t, tt.owner)); got != tt.want {
				t.Errorf("ReconcilesAutomatically() = %v, want %v", got, tt.want)
			}
		})
	}
}
