package fluxchecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// UninstallRemediation warns of a release with data that Flux uninstalls after a failed upgrade. A
// pod that does not start is enough.
func UninstallRemediation(_ context.Context, c *lint.Cluster) error {
	for _, e := range c.Releases() {
		r := e.Release
		resource := e.Installer()
		if r.Applier != chartcheck.Flux || r.Rendered == nil ||
			!(flux.HelmRelease{Resource: resource}).UninstallsAfterFailure() ||
			values.StringAt(resource.Object, "spec", "commonMetadata", "annotations", object.AnnotationResourcePolicy) == "keep" {
			continue
		}

		for _, u := range r.Rendered.Objects {
			if data := hazard.DescribeData(u); data != "" && !object.Kept(u) {
				e.AddRendered(finding.Fault{
					Severity: finding.Warning,
					Code:     finding.DataLoss,
					Field:    "spec.upgrade.remediation.strategy",
					Value:    "uninstall",
					Object:   finding.Object{APIVersion: u.GetAPIVersion(), Kind: u.GetKind(), Name: u.GetName()},
					Message: "after any failed upgrade Flux uninstalls the release, which deletes " + object.RefOf(u).
						String() +
						" with " + data,
					Remedy: "set it to rollback",
					Fixes: []finding.Fix{
						{Do: "give the object the annotation", Copy: object.AnnotationResourcePolicy + ": keep"},
					},
				})
				break
			}
		}
	}

	return nil
}
