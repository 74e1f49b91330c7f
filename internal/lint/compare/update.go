package compare

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

// reportUpdates judges each object that is updated in place.
func (c *Comparison) reportUpdates(ctx context.Context) {
	catalogs := map[string]*definition.Catalog{}
	for _, ch := range c.changes {
		if len(ch.fields) == 0 || ch.after.role == hook || deletionOf(ch.before) != nil {
			continue
		}
		n := ch.after
		t := treat(n.owner, n)
		if t.frozen {
			continue
		}
		if catalogs[n.cluster()] == nil {
			catalogs[n.cluster()] = c.catalog(n.cluster())
		}
		refusals := hazard.Refusals(ctx, ch.before.Unstructured, n.Unstructured, t.serverSide)
		for _, f := range catalogs[n.cluster()].Transitions(ctx, ch.before.Unstructured, n.Unstructured) {
			refusals = append(refusals, hazard.Refusal{Field: f.Field, Detail: f.Message, Changed: hazard.Changed(ch.before.Unstructured, n.Unstructured, f.Field)})
		}
		for _, r := range refusals {
			c.reportRefusal(ctx, ch, t, r)
		}
		if i := slices.IndexFunc(ch.fields, func(f diff.Field) bool { return f.Name == "spec.replicas" }); i >= 0 &&
			hazard.ScalesVolumesAway(ch.before.Unstructured, n.Unstructured) {
			c.reportHazard(n, c.causes(ctx, ch, &ch.fields[i])[0], finding.Fault{
				Code: finding.DataLoss, Message: n.String() + " is scaled down and deletes the volumes of the removed pods",
				Remedy: "to keep them, set persistentVolumeClaimRetentionPolicy.whenScaled: Retain",
			}, "the remaining replicas hold the same data")
		}
	}
}

func (c *Comparison) catalog(cluster string) *definition.Catalog {
	var crds []*unstructured.Unstructured
	for _, n := range c.head.nodes {
		if n.id.kind == kindCRD && (n.cluster() == cluster || n.cluster() == "") {
			crds = append(crds, n.Unstructured)
		}
	}
	return definition.NewCatalog(slices.Concat(crds, c.head.CRDs)...)
}

func (c *Comparison) reportRefusal(ctx context.Context, ch *change, t treatment, r hazard.Refusal) {
	n := ch.after
	fields := slices.DeleteFunc(slices.Clone(ch.fields), func(f diff.Field) bool { return len(r.Changed) > 0 && !diff.Touches(r.Changed, f.Name) })
	if applied := slices.DeleteFunc(slices.Clone(fields), ignoredDifferences(n)); len(applied) > 0 {
		fields = applied
	} else if len(fields) == 0 || syncOption(n.owner, n, "RespectIgnoreDifferences") == "true" {
		return
	} else {
		r.Unless = "Argo CD never syncs it; ignoreDifferences applies to a sync only with RespectIgnoreDifferences=true"
	}
	if t.guessed {
		r.Unless = cmp.Or(r.Unless, "the tool that applies it creates it again")
	}
	unless, data := cmp.Or(r.Unless, c.doubt(n, fields)), hazard.Data(n.Unstructured)
	f := finding.Fault{
		Code: finding.UpdateRefused, Message: r.Message(n.String()), Object: finding.Object{Field: r.Field},
		Remedy: cmp.Or(r.Remedy, "revert the change, or "+hazard.Procedure(n.Unstructured, r)),
	}
	switch {
	case t.recreates && data == "":
		return
	case t.recreates:
		f.Code, f.Message = finding.DataLoss, f.Message+"; the force setting then deletes it with "+data
	case t.force != "" && n.id.kind == "Job.batch":
		f.Remedy += ", or add " + t.force
	}
	c.reportHazard(n, c.causes(ctx, ch, &fields[0])[0], f, unless)
}
