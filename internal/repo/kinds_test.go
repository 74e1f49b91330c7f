package repo

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// GitLab's other operators share the group apps.gitlab.com. A mistyped resource counts as ours, so that it is reported.
func TestIsOperatorResourceTellsOurKindsFromThoseOfOtherOperators(t *testing.T) {
	tests := []struct {
		name       string
		apiVersion string
		kind       string
		want       bool
	}{
		{
			name:       "ignores the GitLab of another operator",
			apiVersion: "apps.gitlab.com/v1beta1",
			kind:       "GitLab",
		},
		{
			name:       "ignores a Runner",
			apiVersion: "apps.gitlab.com/v1beta2",
			kind:       "Runner",
		},
		{
			name:       "ignores an unknown kind",
			apiVersion: "apps.gitlab.com/v1beta1",
			kind:       "GitLabBackup",
		},
		{
			name:       "ignores an unknown kind in our version",
			apiVersion: "apps.gitlab.com/v2alpha1",
			kind:       "GitLabBackup",
		},
		{
			name:       "claims our kind",
			apiVersion: "apps.gitlab.com/v2alpha1",
			kind:       "GitLabCore",
			want:       true,
		},
		{
			name:       "claims our kind in another version",
			apiVersion: "apps.gitlab.com/v1beta1",
			kind:       "GitLabCore",
			want:       true,
		},
		{
			name:       "claims our kind in the wrong case",
			apiVersion: "apps.gitlab.com/v2alpha1",
			kind:       "GitlabCore",
			want:       true,
		},
		{
			name:       "claims GitLabSecrets with a missing letter",
			apiVersion: "apps.gitlab.com/v2alpha1",
			kind:       "GitLabSecret",
			want:       true,
		},
		{
			name:       "claims Siphon with a wrong letter",
			apiVersion: "apps.gitlab.com/v2alpha1",
			kind:       "Syphon",
			want:       true,
		},
		{
			name:       "claims Orbit with swapped letters",
			apiVersion: "apps.gitlab.com/v2alpha1",
			kind:       "Orbti",
			want:       true,
		},
		{
			name:       "claims a GitLab in our version",
			apiVersion: "apps.gitlab.com/v2alpha1",
			kind:       "GitLab",
			want:       true,
		},
		{
			name:       "claims a resource without a kind",
			apiVersion: "apps.gitlab.com/v2alpha1",
			want:       true,
		},
		{
			name:       "claims a resource without a version",
			apiVersion: "apps.gitlab.com",
			kind:       "Runner",
			want:       true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			resource := &unstructured.Unstructured{Object: map[string]any{"apiVersion": tt.apiVersion, "kind": tt.kind}}

			if got := IsOperatorResource(resource); got != tt.want {
				t.Errorf("IsOperatorResource() = %v, want %v", got, tt.want)
			}
		})
	}
}

func TestMistypedFluxOrArgoCDResourceIsReportedAtTheWrongField(t *testing.T) {
	tests := []struct {
		name       string
		apiVersion string
		kind       string
		wantField  string // Empty if there is no finding.
	}{
		{
			name:       "reports a kind in lower case",
			apiVersion: "helm.toolkit.fluxcd.io/v2",
			kind:       "helmrelease",
			wantField:  "kind",
		},
		{
			name:       "reports a misspelled kind",
			apiVersion: "helm.toolkit.fluxcd.io/v2",
			kind:       "HelmRelaese",
			wantField:  "kind",
		},
		{
			name:       "reports a missing kind",
			apiVersion: "helm.toolkit.fluxcd.io/v2",
			wantField:  "kind",
		},
		{
			name:       "reports a missing version",
			apiVersion: "helm.toolkit.fluxcd.io",
			kind:       "HelmRelease",
			wantField:  "apiVersion",
		},
		{
			name:       "reports a kind of another Flux group",
			apiVersion: "helm.toolkit.fluxcd.io/v2",
			kind:       "HelmRepository",
			wantField:  "apiVersion",
		},
		{
			name:       "reports a misspelled group",
			apiVersion: "helm.tolkit.fluxcd.io/v2",
			kind:       "HelmRelease",
			wantField:  "apiVersion",
		},
		{
			name:       "reports an unknown kind in a Flux group",
			apiVersion: "helm.toolkit.fluxcd.io/v2",
			kind:       "Release",
			wantField:  "kind",
		},
		{
			name:      "reports a missing apiVersion",
			kind:      "HelmRelease",
			wantField: "apiVersion",
		},
		{
			name:       "reports an unknown version of Argo CD's API",
			apiVersion: "argoproj.io/v1",
			kind:       "Application",
			wantField:  "apiVersion",
		},
		{
			name:       "reports a kind of Argo CD in the wrong case",
			apiVersion: "argoproj.io/v1alpha1",
			kind:       "Applicationset",
			wantField:  "kind",
		},
		{
			name:       "accepts a kind of another Argo project",
			apiVersion: "argoproj.io/v1alpha1",
			kind:       "Rollout",
		},
		{
			name:       "accepts the Application of another project",
			apiVersion: "app.k8s.io/v1beta1",
			kind:       "Application",
		},
		{
			name:       "accepts the HelmChart of another project",
			apiVersion: "helm.cattle.io/v1",
			kind:       "HelmChart",
		},
		{
			name:       "accepts an older version of a Flux API",
			apiVersion: "source.toolkit.fluxcd.io/v1beta2",
			kind:       "OCIRepository",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := checkGitOpsType(tt.apiVersion, tt.kind)

			if got.Field != tt.wantField {
				t.Errorf("Field = %q, want %q; finding: %+v", got.Field, tt.wantField, got)
			}
		})
	}
}
