package changechecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// droppedPermissions warns of a list that is removed from the default project. One revision alone
// looks as if Argo CD's own list held.
func droppedPermissions(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, before := range c.Base.Nodes { // The Changes do not tell an empty list from none.
		if before.Kind != argocd.KindAppProject || before.InOtherRevision == nil {
			continue
		}

		ch := compare.ChangeOf(before.InOtherRevision)
		apply := before.InOtherRevision.ApplyRule()
		if apply.CreateOnly || apply.Replace { // A replaced project is checked as it is written.
			continue
		}

		for _, list := range argocd.DroppedLists(ch.Before.Unstructured, ch.After.Unstructured, apply.OnlyServerSide) {
			path := values.Path{"spec", list}
			out = append(out, objectFinding(ch.After, editCausingPaths(ctx, c, ch, path), finding.Fault{
				Severity: finding.Warning,
				Code:     finding.ProjectViolated,
				Object:   finding.Object{Field: path.String()},
				Message:  ch.After.String() + " loses " + list + ", and Argo CD does not restore its wildcard, so that list permits nothing",
				Remedy:   "keep the list, with the entries that the project should permit",
				Fixes:    []finding.Fix{{When: "to deny everything", Do: "set it to []"}},
			}, compare.Certainty{}))
		}
	}

	return out
}
