package repo

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestTheKindDecidesInTheGroupThatGitLabsOperatorsShare(t *testing.T) {
	for want, types := range map[bool][][2]string{
		false: {{"/v1beta1", "GitLab"}, {"/v1beta2", "Runner"}, {"/v1beta1", "GitLabBackup"}, {"/v2alpha1", "GitLabBackup"}},
		true: {
			{"/v2alpha1", "GitLabCore"}, {"/v1beta1", "GitLabCore"}, {"/v2alpha1", "GitlabCore"}, {"/v2alpha1", "GitLabSecret"},
			{"/v2alpha1", "Syphon"}, {"/v2alpha1", "Orbti"}, {"/v2alpha1", "GitLab"}, {"/v2alpha1", ""}, {"", "Runner"},
		},
	} {
		for _, c := range types {
			u := &unstructured.Unstructured{Object: map[string]any{"apiVersion": GroupApps + c[0], "kind": c[1]}}
			if IsOperatorResource(u) != want {
				t.Errorf("%v: want %v", c, want)
			}
		}
	}
}

func TestMistakenTypes(t *testing.T) {
	for _, c := range []struct{ apiVersion, kind, field string }{
		{"helm.toolkit.fluxcd.io/v2", "helmrelease", "kind"},
		{"helm.toolkit.fluxcd.io/v2", "HelmRelaese", "kind"},
		{"helm.toolkit.fluxcd.io/v2", "", "kind"},
		{"helm.toolkit.fluxcd.io", "HelmRelease", "apiVersion"},
		{"helm.toolkit.fluxcd.io/v2", "HelmRepository", "apiVersion"},
		{"helm.tolkit.fluxcd.io/v2", "HelmRelease", "apiVersion"},
		{"helm.toolkit.fluxcd.io/v2", "Release", "kind"},
		{"", "HelmRelease", "apiVersion"},
		{"argoproj.io/v1", "Application", "apiVersion"},
		{"argoproj.io/v1alpha1", "Applicationset", "kind"},
		{"argoproj.io/v1alpha1", "Rollout", ""},
		{"app.k8s.io/v1beta1", "Application", ""},
		{"helm.cattle.io/v1", "HelmChart", ""},
		{"source.toolkit.fluxcd.io/v1beta2", "OCIRepository", ""},
	} {
		if got := checkGitOpsType(c.apiVersion, c.kind); got.Field != c.field {
			t.Errorf("%v: %+v", c, got)
		}
	}
}
