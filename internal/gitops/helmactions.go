package gitops

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
)

// skippedHooks returns the events whose hooks a HelmRelease disables. There are none for any other resource.
func skippedHooks(u *unstructured.Unstructured) []string {
	if deploy.KindOf(u) != flux.KindHelmRelease {
		return nil
	}
	var out []string
	for _, action := range [][2]string{{"install", "install"}, {"upgrade", "upgrade"}, {"rollback", "rollback"}, {"uninstall", "delete"}} {
		if fields(u.Object).sub("spec").sub(action[0]).is("disableHooks") {
			out = append(out, "pre-"+action[1], "post-"+action[1])
		}
	}
	return out
}

// UninstallsAfterFailure reports whether Flux uninstalls the release of a HelmRelease when an upgrade fails.
func UninstallsAfterFailure(u *unstructured.Unstructured) bool {
	upgrade := fields(u.Object).sub("spec").sub("upgrade")
	remediation := upgrade.sub("remediation")
	if remediation.text("strategy") != "uninstall" || upgrade.sub("strategy").text("name") == "RetryOnFailure" {
		return false
	}
	return ReinstallsAfterFailure(u) || remediation.is("remediateLastFailure")
}

// ReinstallsAfterFailure reports whether a HelmRelease has retries left after its first failed upgrade.
func ReinstallsAfterFailure(u *unstructured.Unstructured) bool {
	switch retries := fields(u.Object).sub("spec").sub("upgrade").sub("remediation")["retries"].(type) {
	case int64:
		return retries != 0
	case float64:
		return retries != 0
	}
	return false
}

// Storage is where Helm records a release. Two HelmReleases with the same one manage the same release.
type Storage struct {
	// KubeConfig names the Secret or ConfigMap of another cluster.
	KubeConfig      string
	Namespace, Name string
}

// StorageOf returns that of a HelmRelease with its release key.
func StorageOf(u *unstructured.Unstructured, key object.ReleaseKey) Storage {
	spec := fields(u.Object).sub("spec")
	out := Storage{Namespace: cmp.Or(spec.text("storageNamespace"), u.GetNamespace()), Name: key.Name}
	if config := spec.sub("kubeConfig"); config != nil {
		out.KubeConfig = u.GetNamespace() + "/" + config.sub("secretRef").text("name") + config.sub("configMapRef").text("name")
	}
	return out
}
