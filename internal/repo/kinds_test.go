package repo

import (
	"testing"
)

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
		if got := mistakenType(c.apiVersion, c.kind); got.Field != c.field {
			t.Errorf("%v: %+v", c, got)
		}
	}
}
