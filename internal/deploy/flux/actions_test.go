package flux

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestFailedUpgradeUninstallsOnlyIfTheUninstallRemediationRuns(t *testing.T) {
	tests := []struct {
		name    string
		upgrade string
		want    bool
	}{
		{
			name:    "rolls back by default",
			upgrade: "remediation: {retries: 3}",
		},
		{
			name:    "does not remediate without retries",
			upgrade: "remediation: {strategy: uninstall}",
		},
		{
			name:    "does not remediate with zero retries",
			upgrade: "remediation: {strategy: uninstall, retries: 0}",
		},
		{
			name:    "uninstalls with unlimited retries",
			upgrade: "remediation: {strategy: uninstall, retries: -1}",
			want:    true,
		},
		{
			name:    "uninstalls with remediateLastFailure",
			upgrade: "remediation: {strategy: uninstall, remediateLastFailure: true}",
			want:    true,
		},
		{
			name:    "does not remediate with RetryOnFailure",
			upgrade: "remediation: {strategy: uninstall, retries: 3}, strategy: {name: RetryOnFailure}",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			release := releaseWith(t, "upgrade: {"+tt.upgrade+"}")

			if got := release.UninstallsAfterFailure(); got != tt.want {
				t.Errorf("UninstallsAfterFailure() = %v, want %v", got, tt.want)
			}
		})
	}
}

func TestDisableHooksSkipsOnlyTheHooksOfItsAction(t *testing.T) {
	release := releaseWith(t, "uninstall: {disableHooks: true}, upgrade: {disableHooks: false}")

	if diff := cmp.Diff([]string{"pre-delete", "post-delete"}, release.SkippedHooks()); diff != "" {
		t.Errorf("SkippedHooks() (-want +got):\n%s", diff)
	}
}

func TestStorageSaysWhereHelmRecordsTheRelease(t *testing.T) {
	tests := []struct {
		name string
		spec string
		want Storage
	}{
		{
			name: "follows storageNamespace and kubeConfig",
			spec: "storageNamespace: helm, kubeConfig: {secretRef: {name: edge}}",
			want: Storage{APIServer: "ops/edge", Namespace: "helm", Name: "shop"},
		},
		{
			name: "defaults to the HelmRelease's namespace rather than the target",
			spec: "targetNamespace: shop",
			want: Storage{Namespace: "ops", Name: "shop"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if diff := cmp.Diff(tt.want, releaseWith(t, tt.spec).Storage("shop")); diff != "" {
				t.Errorf("Storage() (-want +got):\n%s", diff)
			}
		})
	}
}

func TestInstallOptionsTurnOffHooksAndWaiting(t *testing.T) {
	objects := []deploy.Object{
		manifest.Deployed(t, "v1 Pod", "web", ""),
		manifest.Deployed(t, "batch/v1 Job", "job", ""),
		manifest.Deployed(t, "v1 Secret", "key", "helm.sh/hook: pre-install"),
	}

	tests := []struct {
		option         string
		wantLastStages []string // A star marks an awaited object. The install leaves out those under "later".
	}{
		{
			option:         "disableHooks",
			wantLastStages: []string{"as a regular template: web* job*; resolves ", "later: key"},
		},
		{
			option:         "disableWait",
			wantLastStages: []string{"as a regular template: web job; resolves ", "later: "},
		},
		{
			option:         "disableWaitForJobs",
			wantLastStages: []string{"as a regular template: web* job; resolves ", "later: "},
		},
	}
	for _, tt := range tests {
		t.Run(tt.option, func(t *testing.T) {
			release := releaseWith(t, "install: {"+tt.option+": true}")

			stages := manifest.Stages(release.Stages(objects))

			if diff := cmp.Diff(tt.wantLastStages, stages[len(stages)-2:]); diff != "" {
				t.Errorf("last two stages (-want +got):\n%s", diff)
			}
		})
	}
}

func TestRetriesMayBeDecodedAsAnIntegerOrAFloat(t *testing.T) {
	tests := []struct {
		name    string
		retries any
		want    bool
	}{
		{name: "integer zero", retries: int64(0)},
		{name: "integer one", retries: int64(1), want: true},
		{name: "float zero", retries: 0.0},
		{name: "float one", retries: 1.0, want: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			release := releaseWith(t, "")
			remediation := map[string]any{"retries": tt.retries}
			release.Resource.Object["spec"] = map[string]any{"upgrade": map[string]any{"remediation": remediation}}

			if got := release.ReinstallsAfterFailure(); got != tt.want {
				t.Errorf("ReinstallsAfterFailure() = %v, want %v", got, tt.want)
			}
		})
	}
}

// releaseWith returns a HelmRelease in the namespace "ops" with the given fields of its spec.
func releaseWith(t *testing.T, spec string) HelmRelease {
	t.Helper()

	return HelmRelease{Resource: manifest.Of(t, "metadata: {namespace: ops}, spec: {"+spec+"}")}
}
