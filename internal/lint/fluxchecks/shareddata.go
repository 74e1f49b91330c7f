package fluxchecks

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// SharedData reports an object with data that two Kustomizations apply and prune. It belongs to the
// one that applied it last. Namespaces and CRDs are often shared on purpose, and a change that
// prunes one has a finding of its own.
func SharedData(_ context.Context, c *lint.Cluster) error {
	type place struct {
		server *lint.APIServer
		scope  string
		object.ID
	}
	owners := map[place]object.Ref{}
	for o := range c.Objects() {
		if deploy.KindOf(o.Owner) != flux.KindKustomization || deploy.IsNamespaceOrCRD(o.Unstructured) ||
			hazard.DescribeData(o.Unstructured) == "" {
			continue
		}

		prunes := flux.Kustomization{
			Resource: o.Owner,
		}.Delete(
			deploy.Object{Unstructured: o.Unstructured},
			deploy.OwnerState{},
		).Prunes
		at := place{c.APIServerOfDocument(o.Entry), o.Entry.Scope(), object.IDIn(o.Unstructured, "")}
		owner := object.RefOf(o.Owner)
		if !prunes || flux.IsSuspended(o.Owner) || sharesFields(o) || values.Unknown(at.String()) {
			continue
		}
		if first, shared := owners[at]; shared && first != owner {
			o.Entry.State = lint.Checked
			o.Entry.Add(finding.Fault{
				Severity: finding.Warning,
				Code:     finding.OwnerConflict,
				Field:    "metadata.name",
				Message:  fmt.Sprintf("%s belongs to both %s and %s", at.ID, first, owner),
				Notes:    []string{"they overwrite each other, and removing either can delete it"},
				Fixes:    []finding.Fix{lint.SingleOwnerFix(o.Unstructured, o.Owner)},
			})
		}

		owners[at] = owner
	}

	return nil
}
