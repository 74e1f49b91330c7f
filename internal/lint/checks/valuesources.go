package checks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// valuesFromElsewhere drops the warning that no file has an object of valuesFrom, if an operator or
// a chart of the cluster makes it. Secrets are also made outside the files, so a missing one needs
// an object that shows what was meant.
func valuesFromElsewhere(_ context.Context, c *lint.Cluster) error {
	for _, e := range c.Releases() {
		at := c.APIServerOfDocument(e)
		if at == nil || deploy.KindOf(e.Object) != flux.KindHelmRelease {
			continue
		}

		e.Hide(lint.ProvidedElsewhere, func(_ int, f lint.Finding) bool {
			path := values.PathOf(e.Object.Object, f.OriginalFault().Field)
			if f.Code != finding.ReferenceMissing || f.Severity != finding.Warning || len(path) != 3 ||
				path[1] != "valuesFrom" {
				return false
			}

			ref, _ := values.Nearest(e.Object.Object, path)
			index := c.ProviderIndex(at)
			id := references.IDOfKind(
				values.StringAt(ref, "kind"),
				e.Object.GetNamespace(),
				values.StringAt(ref, "name"),
			)
			if index.Has(id) {
				return true
			}
			if _, isMistake := index.FindClosestMatch(id, references.IsExactMatch); isMistake || id.Kind != "Secret" {
				return false
			}

			c.RecordGapAssumption(references.LiveClusterGap(), id.String())
			return true
		})
	}

	return nil
}
