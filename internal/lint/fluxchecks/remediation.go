package fluxchecks

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// UninstallRemediation warns of a HelmRelease that holds data, such as a PersistentVolumeClaim, and uses the
// remediation strategy "uninstall". One pod that fails to start during an upgrade is enough to delete that data.
func UninstallRemediation(_ context.Context, cluster *lint.Cluster) error {
	for _, entry := range cluster.Releases() {
		if entry.Release.Applier != chartcheck.Flux || entry.Release.Rendered == nil {
			continue
		}

		helmRelease := flux.HelmRelease{Resource: entry.Installer()}
		if helmRelease.UninstallsAfterFailure() {
			reportDataLostOnUninstall(entry)
		}
	}

	return nil
}

// reportDataLostOnUninstall reports the first object of a release that holds data and that Helm would not keep.
func reportDataLostOnUninstall(entry *lint.Entry) {
	for _, obj := range entry.Release.Rendered.Objects {
		data := hazard.DescribeData(obj)
		if data != "" && !object.Kept(obj) {
			entry.AddRendered(uninstallFault(obj, data))
			return
		}
	}
}

func uninstallFault(obj *unstructured.Unstructured, data string) finding.Fault {
	name := object.RefOf(obj).String()
	keepFix := finding.Fix{Do: "give the object the annotation", Copy: object.AnnotationResourcePolicy + ": keep"}

	return finding.Fault{
		Severity: finding.Warning,
		Code:     finding.DataLoss,
		Field:    "spec.upgrade.remediation.strategy",
		Value:    "uninstall",
		Object:   finding.Object{APIVersion: obj.GetAPIVersion(), Kind: obj.GetKind(), Name: obj.GetName()},
		Message:  "after any failed upgrade Flux uninstalls the release, which deletes " + name + " with " + data,
		Remedy:   "set it to rollback",
		Fixes:    []finding.Fix{keepFix},
	}
}
