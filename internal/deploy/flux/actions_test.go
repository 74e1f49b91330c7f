package flux

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func releaseWith(t *testing.T, spec string) HelmRelease {
	t.Helper()
	return HelmRelease{Resource: manifest.Of(t, "metadata: {namespace: ops}, spec: {"+spec+"}")}
}

func TestUninstallsAfterFailure(t *testing.T) {
	for upgrade, want := range map[string]bool{
		"remediation: {retries: 3}":                                                        false,
		"remediation: {strategy: uninstall}":                                               false,
		"remediation: {strategy: uninstall, retries: 0}":                                   false,
		"remediation: {strategy: uninstall, retries: -1}":                                  true,
		"remediation: {strategy: uninstall, remediateLastFailure: true}":                   true,
		"remediation: {strategy: uninstall, retries: 3}, strategy: {name: RetryOnFailure}": false,
	} {
		if got := releaseWith(t, "upgrade: {"+upgrade+"}").UninstallsAfterFailure(); got != want {
			t.Errorf("%s: got %v", upgrade, got)
		}
	}
}

func TestSkippedHooksAndStorage(t *testing.T) {
	r := releaseWith(t, "uninstall: {disableHooks: true}, upgrade: {disableHooks: false}, storageNamespace: helm, kubeConfig: {secretRef: {name: edge}}")
	if diff := cmp.Diff([]string{"pre-delete", "post-delete"}, r.SkippedHooks()); diff != "" {
		t.Errorf("skipped hooks (-want +got):\n%s", diff)
	}
	got := []Storage{r.Storage("shop"), releaseWith(t, "targetNamespace: shop").Storage("shop")}
	if diff := cmp.Diff([]Storage{{"ops/edge", "helm", "shop"}, {"", "ops", "shop"}}, got); diff != "" {
		t.Errorf("storage (-want +got):\n%s", diff)
	}
}

func TestStagesFollowTheOptionsOfTheInstall(t *testing.T) {
	objects := []deploy.Object{
		manifest.Deployed(t, "v1 Pod", "web", ""), manifest.Deployed(t, "batch/v1 Job", "job", ""),
		manifest.Deployed(t, "v1 Secret", "key", "helm.sh/hook: pre-install"),
	}
	for option, want := range map[string][]string{
		"disableHooks":       {"as a regular template: web* job*; resolves ", "later: key"},
		"disableWait":        {"as a regular template: web job; resolves ", "later: "},
		"disableWaitForJobs": {"as a regular template: web* job; resolves ", "later: "},
	} {
		got := manifest.Stages(releaseWith(t, "install: {"+option+": true}").Stages(objects))
		if diff := cmp.Diff(want, got[len(got)-2:]); diff != "" {
			t.Errorf("%s (-want +got):\n%s", option, diff)
		}
	}
}

func TestRetriesMayBeAnyNumber(t *testing.T) {
	for retries, want := range map[any]bool{int64(0): false, int64(1): true, 0.0: false, 1.0: true} {
		r := releaseWith(t, "")
		r.Resource.Object["spec"] = map[string]any{"upgrade": map[string]any{"remediation": map[string]any{"retries": retries}}}
		if got := r.ReinstallsAfterFailure(); got != want {
			t.Errorf("%T %[1]v: got %v", retries, got)
		}
	}
}
