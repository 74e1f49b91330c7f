package changechecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// emptyVolumes finds the StatefulSets that continue under another name, and so with other claims.
func emptyVolumes(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, ch := range continuedWorkloads(c) {
		message := hazard.EmptyVolumes(ch.Before.Unstructured, ch.After.Unstructured)
		if n := ch.After; message != "" && n.InOtherRevision == nil && !reviewedAsUpdate(c, n) && !isRenamedGitaly(c, ch) {
			f := finding.Fault{Code: finding.DataLoss, Message: message, Remedy: keepName}
			out = append(out, objectFinding(n, editCausingPaths(ctx, c, ch), f, compare.CertainUnless(coexistenceCondition(ch), unknownInputCondition(c, n, nil))))
		}
	}
	return out
}
