package fluxchecks

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// SkippedCRDs reports a HelmRelease that skips the crds folder of its chart, although the cluster
// uses one of those kinds and gets its CRD from nowhere else.
func SkippedCRDs(_ context.Context, c *lint.Cluster) error {
	for _, e := range c.Releases() {
		owner := c.Owners.OfRelease(e)
		if owner == nil || owner.Kind != flux.KindHelmRelease || owner.Parent == nil || e.Release.Rendered == nil ||
			len(e.InstalledCRDs()) == len(e.Release.Rendered.Definitions) {
			continue
		}

		skipped := map[schema.GroupKind]bool{}
		for _, u := range e.Release.Rendered.Definitions {
			if crd := definition.ReadCRD(u); crd != nil {
				skipped[crd.Kind] = true
			}
		}

		server := c.APIServerOfRelease(e)
		i := slices.IndexFunc(server.Objects, func(o lint.Object) bool {
			return skipped[o.GroupVersionKind().GroupKind()] && !server.KnowsKind(o.Unstructured)
		})
		if i < 0 ||
			c.ProviderIndex(server).GapMayProvide(references.CRDID(server.Objects[i].GroupVersionKind().GroupKind()), 0) {
			continue
		}

		field := "spec.install.crds"
		if owner.Spec("install", "crds") == nil {
			field = "spec.install.skipCRDs"
		}

		e.Add(finding.Fault{
			Severity: finding.Warning,
			Code:     finding.AppliedTooLate,
			Field:    field,
			Remedy:   "let the release install its CRDs",
			Fixes:    []finding.Fix{{Do: "apply them earlier"}},
			Message: fmt.Sprintf("skips the CRD of %s, which this cluster uses and nothing else installs",
				server.Objects[i].GroupVersionKind().GroupKind()),
			Notes: []string{"this works only while it exists already, and fails on a new cluster"},
		})
	}

	return nil
}
