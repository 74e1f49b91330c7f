package flux

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestHelmReleaseDefaultsFollowTheFluxVersion(t *testing.T) {
	helm3Defaults := Version{Minor: 9, Gates: map[string]bool{"UseHelm3Defaults": true}}

	tests := []struct {
		name                  string
		spec                  string
		version               Version
		wantServerSideInstall Answer
		wantServerSideUpgrade Answer
		wantPostRenderedHooks Answer
	}{
		{
			name:                  "an unknown version has unknown defaults",
			wantServerSideInstall: Unknown,
			wantServerSideUpgrade: Unknown,
			wantPostRenderedHooks: Unknown,
		},
		{
			name:                  "Flux 2.7 applies client-side",
			version:               Version{Minor: 7, Exact: true},
			wantServerSideInstall: No,
			wantServerSideUpgrade: No,
			wantPostRenderedHooks: No,
		},
		{
			name:                  "Flux 2.8 applies server-side",
			version:               Version{Minor: 8, Exact: true},
			wantServerSideInstall: Yes,
			wantServerSideUpgrade: Yes,
			wantPostRenderedHooks: No,
		},
		{
			name:                  "Flux 2.9 also post-renders hooks",
			version:               Version{Minor: 9, Exact: true},
			wantServerSideInstall: Yes,
			wantServerSideUpgrade: Yes,
			wantPostRenderedHooks: Yes,
		},
		{
			name:                  "UseHelm3Defaults restores the old defaults",
			version:               helm3Defaults,
			wantServerSideInstall: No,
			wantServerSideUpgrade: No,
			wantPostRenderedHooks: No,
		},
		{
			name:                  "the spec turns off the new defaults",
			spec:                  "install: {serverSideApply: false}, postRenderStrategy: nohooks",
			version:               Version{Minor: 9, Exact: true},
			wantServerSideInstall: No,
			wantServerSideUpgrade: No,
			wantPostRenderedHooks: No,
		},
		{
			name:                  "the spec wins over UseHelm3Defaults",
			spec:                  "install: {serverSideApply: true}, postRenderStrategy: separate",
			version:               helm3Defaults,
			wantServerSideInstall: Yes,
			wantServerSideUpgrade: Yes,
			wantPostRenderedHooks: Yes,
		},
		{
			name:                  "upgrades alone can be server-side",
			spec:                  "upgrade: {serverSideApply: enabled}",
			version:               helm3Defaults,
			wantServerSideInstall: No,
			wantServerSideUpgrade: Yes,
			wantPostRenderedHooks: No,
		},
		{
			name:                  "upgrades alone can be client-side",
			spec:                  "upgrade: {serverSideApply: disabled}",
			version:               Version{Minor: 9, Exact: true},
			wantServerSideInstall: Yes,
			wantServerSideUpgrade: No,
			wantPostRenderedHooks: Yes,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			release := HelmRelease{Resource: manifest.Of(t, "spec: {"+tt.spec+"}"), Version: tt.version}

			if got := release.InstallsServerSide(); got != tt.wantServerSideInstall {
				t.Errorf("InstallsServerSide() = %v, want %v", got, tt.wantServerSideInstall)
			}
			if got := release.UpgradesServerSide(); got != tt.wantServerSideUpgrade {
				t.Errorf("UpgradesServerSide() = %v, want %v", got, tt.wantServerSideUpgrade)
			}
			if got := release.PostRendersHooks(); got != tt.wantPostRenderedHooks {
				t.Errorf("PostRendersHooks() = %v, want %v", got, tt.wantPostRenderedHooks)
			}
		})
	}
}

func TestLifetimeOfGivesTheFluxMinorsThatServeAnAPI(t *testing.T) {
	tests := []struct {
		name      string
		kind      schema.GroupVersionKind
		want      Lifetime
		wantKnown bool
	}{
		{
			name:      "knows a removed API",
			kind:      schema.GroupVersionKind{Group: GroupHelm, Version: "v2beta2", Kind: "HelmRelease"},
			want:      Lifetime{Added: 2, Removed: 8, Newest: GroupHelm + "/v2"},
			wantKnown: true,
		},
		{
			name:      "knows a current API",
			kind:      schema.GroupVersionKind{Group: GroupSource, Version: "v1", Kind: "OCIRepository"},
			want:      Lifetime{Added: 6, Newest: GroupSource + "/v1"},
			wantKnown: true,
		},
		{
			name:      "replaces a removed API with one that the removing Flux serves",
			kind:      schema.GroupVersionKind{Group: "notification." + Domain, Version: "v1beta2", Kind: "Alert"},
			want:      Lifetime{Removed: 9, Newest: "notification." + Domain + "/v1beta3"},
			wantKnown: true,
		},
		{
			name: "does not know a version that the kind never had",
			kind: schema.GroupVersionKind{Group: "notification." + Domain, Version: "v1beta3", Kind: "Receiver"},
		},
		{
			name: "does not know a kind of another project",
			kind: schema.GroupVersionKind{Group: "helm.cattle.io", Version: "v2", Kind: "HelmRelease"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, known := LifetimeOf(tt.kind)

			if known != tt.wantKnown {
				t.Errorf("known = %v, want %v", known, tt.wantKnown)
			}
			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("LifetimeOf() (-want +got):\n%s", diff)
			}
		})
	}
}
