package checks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// checkCRDSize reports the CRDs in a chart's crds folder that are too large for Argo CD to apply.
// Client-side apply copies the whole object into an annotation, and annotations are limited to 256 KiB.
func checkCRDSize(ctx context.Context, cluster *lint.Cluster) error {
	return cluster.ForEachRendered(ctx, func(entry *lint.Entry) {
		release := entry.Release
		for _, crd := range entry.InstalledCRDs() {
			for _, problem := range objectcheck.CheckSize(crd, release.Check.ObjectTarget()) {
				entry.AddRendered(release.Check.FaultOf(crd, problem, *release.Rendered))
			}
		}
	})
}
