package checks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// crdSize reports the CRDs of a crds folder that are too large for the way in which Argo CD applies them.
func crdSize(ctx context.Context, c *lint.Cluster) error {
	return c.ForEachRendered(ctx, func(e *lint.Entry) {
		r := e.Release
		if r.Applier != chartcheck.ArgoCD {
			return
		}
		for _, u := range e.InstalledCRDs() {
			for _, p := range objectcheck.CheckSize(u, r.Check.ObjectTarget()) {
				e.AddRendered(r.Check.FaultOf(u, p, *r.Rendered))
			}
		}
	})
}
