package flux

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestHelmReleaseDefaultsFollowTheVersion(t *testing.T) {
	at := func(minor int) Version { return Version{Minor: minor, Exact: true} }
	helm3 := Version{Minor: 9, Gates: map[string]bool{"UseHelm3Defaults": true}}
	for name, c := range map[string]struct {
		spec                     string
		version                  Version
		install, upgrade, onHook Answer
	}{
		"unknown":      {"", Version{}, Unknown, Unknown, Unknown},
		"2.7":          {"", at(7), No, No, No},
		"2.8":          {"", at(8), Yes, Yes, No},
		"2.9":          {"", at(9), Yes, Yes, Yes},
		"with a gate":  {"", helm3, No, No, No},
		"turned off":   {"install: {serverSideApply: false}, postRenderStrategy: nohooks", at(9), No, No, No},
		"turned on":    {"install: {serverSideApply: true}, postRenderStrategy: separate", helm3, Yes, Yes, Yes},
		"upgrades on":  {"upgrade: {serverSideApply: enabled}", helm3, No, Yes, No},
		"upgrades off": {"upgrade: {serverSideApply: disabled}", at(9), Yes, No, Yes},
	} {
		r := HelmRelease{Resource: manifest.Of(t, "spec: {"+c.spec+"}"), Version: c.version}
		if diff := cmp.Diff([]Answer{c.install, c.upgrade, c.onHook}, []Answer{r.InstallsServerSide(), r.UpgradesServerSide(), r.PostRendersHooks()}); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestLifetimeOf(t *testing.T) {
	for gvk, want := range map[schema.GroupVersionKind]Lifetime{
		{Group: GroupHelm, Version: "v2beta2", Kind: "HelmRelease"}:     {Added: 2, Removed: 8, Newest: GroupHelm + "/v2"},
		{Group: GroupSource, Version: "v1", Kind: "OCIRepository"}:      {Added: 6, Newest: GroupSource + "/v1"},
		{Group: "notification." + Domain, Version: "v1", Kind: "Alert"}: {},
		{Group: "helm.cattle.io", Version: "v2", Kind: "HelmRelease"}:   {},
	} {
		if got, known := LifetimeOf(gvk); got != want || known != (want != Lifetime{}) {
			t.Errorf("%s: got %+v, %v, want %+v", gvk, got, known, want)
		}
	}
}
