package compare

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

// reportUpdates judges each object that is updated in place.
func (c *Comparison) reportUpdates(ctx context.Context) {
	catalogs, syncs := map[string]*definition.Catalog{}, c.syncs()
	for _, ch := range c.updates() {
		n := ch.after
		t := treat(n.owner, n)
		if t.frozen || !n.updatedInPlace(syncs[n.owner] != nil) || deletionOf(ch.before) != nil {
			continue
		}
		if catalogs[n.cluster()] == nil {
			catalogs[n.cluster()] = c.catalog(n.cluster())
		}
		refusals := n.refusals(ctx, catalogs[n.cluster()], t)
		for _, r := range refusals {
			c.reportRefusal(ctx, ch, t, r)
		}
		if len(refusals) == 0 && t.recreates {
			c.reportForcedInvalid(ch)
		}
		if i := slices.IndexFunc(ch.fields, func(f diff.Field) bool { return f.Name == "spec.replicas" }); i >= 0 &&
			hazard.ScalesVolumesAway(ch.before.Unstructured, n.Unstructured) {
			c.reportHazard(n, c.causes(ctx, ch, &ch.fields[i])[0], finding.Fault{
				Code: finding.DataLoss, Message: n.String() + " is scaled down and deletes the volumes of the removed pods",
				Remedy: "to keep them, set persistentVolumeClaimRetentionPolicy.whenScaled: Retain",
			}, "the remaining replicas hold the same data")
		}
	}
	c.reportForcedUpgrades()
}

// updates returns the objects that get other content. An upgrade also changes what is random, or differs from the install.
func (c *Comparison) updates() []*change {
	var out []*change
	for _, ch := range c.changes {
		if len(ch.fields) > 0 && !ch.after.variesInUpgrade() {
			out = append(out, ch)
		}
	}
	for _, n := range c.head.nodes {
		if n.variesInUpgrade() && n.compared() {
			ch := changeOf(n)
			for _, f := range diff.Fields(n.twin.asInstalled().Object, n.nextRender().Object) {
				if !diff.Touches(ch.fields, f.Name) {
					ch.fields = append(ch.fields, f)
				}
			}
			out = append(out, ch)
		}
	}
	return out
}

func (n *node) variesInUpgrade() bool {
	return n.twin != nil && n.release != nil && n.release.Check.Moment.Revision > 0 && (n.again != nil || n.twin.installed != nil)
}

func (n *node) asInstalled() *unstructured.Unstructured { return cmp.Or(n.installed, n.Unstructured) }

// nextRender returns the object at a later time and revision than those of the base.
func (n *node) nextRender() *unstructured.Unstructured {
	if n.again == nil {
		return n.Unstructured
	}
	return &unstructured.Unstructured{Object: n.again}
}

// updatedInPlace is false for an object that is deleted first or gets a new name. A hook that is never deleted is updated when it runs.
func (n *node) updatedInPlace(synced bool) bool {
	if n.ownedBy(kindApplication) && hazard.SyncOf(n.owner.Unstructured, n.Unstructured, n.twin.Unstructured).Recreates(n.Unstructured) {
		return false
	}
	if n.role != hook {
		return true
	}
	h, runs := n.hook(), synced || n.release != nil && n.release.upgrade != nil
	return runs && h.OnUpdate && !h.DeletedBefore && n.twin.hook().Stays() && n.GetName() != "" && !n.namedPerRender()
}

// refusals returns why the API server refuses the update. The cluster has the object from the install or from an earlier upgrade.
func (n *node) refusals(ctx context.Context, catalog *definition.Catalog, t treatment) []hazard.Refusal {
	between := func(before, after *unstructured.Unstructured) []hazard.Refusal {
		out := hazard.Refusals(ctx, before, after, t.serverSide)
		if len(out) == 0 && (n.id.kind == "StatefulSet.apps" || n.id.kind == "Job.batch") {
			out = hazard.OlderRefusals(before, after, n.side.Options.Cluster(n.entry.Cluster).Capabilities.KubeVersion)
		}
		for _, f := range catalog.Transitions(ctx, before, after) {
			out = append(out, hazard.Refusal{Field: f.Field, Detail: f.Message, Changed: hazard.Changed(before, after, f.Field)})
		}
		if len(out) == 0 && hazard.Grows(before, after) {
			if r, refused := hazard.ResizeRefusal(before, after, n.storageClasses()); refused {
				out = append(out, r)
			}
		}
		return out
	}
	if !n.variesInUpgrade() {
		return between(n.twin.Unstructured, n.Unstructured)
	}
	out := between(n.twin.asInstalled(), n.nextRender())
	for i := range out {
		out[i].Unless = cmp.Or(out[i].Unless, n.release.unansweredLookup())
	}
	for _, r := range between(n.twin.Unstructured, n.nextRender()) {
		if !slices.ContainsFunc(out, func(known hazard.Refusal) bool { return known.Field == r.Field }) {
			r.Unless = firstUpgrade
			out = append(out, r)
		}
	}
	return out
}

func (n *node) storageClasses() []*unstructured.Unstructured {
	var out []*unstructured.Unstructured
	for _, class := range n.side.nodes {
		if class.id.kind == "StorageClass.storage.k8s.io" && class.owner != nil && class.scope() == n.scope() && class.destination() == n.destination() {
			out = append(out, class.Unstructured)
		}
	}
	return out
}

// alwaysServerSide reports whether both revisions of an object are certainly applied server-side. Helm may have installed it otherwise.
func (n *node) alwaysServerSide() bool {
	certain := func(n *node) bool {
		if n.ownedBy(kindApplication) {
			return hazard.SyncOf(n.owner.Unstructured, n.Unstructured, nil).ServerSide
		}
		if n.ownedBy(kindHelmRelease) {
			return n.owner.enabled("spec", "install", "serverSideApply") && n.owner.text("spec", "upgrade", "serverSideApply") != "disabled"
		}
		return n.ownedBy(kindKustomization) || n.ownedBy(kindResourceSet)
	}
	return certain(n) && certain(n.twin)
}

func (n *node) upgradedServerSide() bool {
	return flux.HelmRelease{Resource: n.owner.Unstructured, Version: n.side.Options.Cluster(n.entry.Cluster).Flux}.UpgradesServerSide() == flux.Yes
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
	if r.ServerSideOnly && n.alwaysServerSide() {
		r.Unless = ""
	}
	if n.role == crdsFolder && n.ownedBy(kindHelmRelease) && n.owner.text("spec", "upgrade", "crds") != "CreateReplace" && !n.upgradedServerSide() {
		r.Unless = cmp.Or(r.Unless, "Flux upgrades the release client-side, which skips the crds folder")
	}
	if n.role == hook && !n.twin.hook().OnInstall {
		r.Unless = cmp.Or(r.Unless, firstUpgrade)
	}
	if t.guessed {
		r.Unless = cmp.Or(r.Unless, "the tool that applies it creates it again")
	}
	unless := cmp.Or(r.Unless, c.doubt(n, fields))
	f := finding.Fault{
		Code: finding.UpdateRefused, Message: r.Message(n.String()), Object: finding.Object{Field: r.Field},
		Remedy: cmp.Or(r.Remedy, "revert the change, or "+hazard.Procedure(n.Unstructured, r)),
	}
	if t.recreates && !r.Forbidden {
		c.reportForced(ch, f, unless, func() edit { return c.causes(ctx, ch, &fields[0])[0] })
		return
	}
	if t.force != "" && n.id.kind == "Job.batch" {
		f.Remedy += ", or add " + t.force
	}
	c.reportHazard(n, c.causes(ctx, ch, &fields[0])[0], f, unless)
}

// reportForced reports the data that goes when a force setting deletes an object whose update is refused.
func (c *Comparison) reportForced(ch *change, refusal finding.Fault, unless string, at func() edit) {
	for _, victim := range lostWith(ch.before) {
		f, subject, lost := refusal, ch.after, "it"
		if victim != ch.before {
			subject, lost = victim, "it, and so "+victim.String()
		}
		f.Code, f.Message = finding.DataLoss, f.Message+"; the force setting then deletes "+lost+" with "+hazard.Data(victim.Unstructured)
		c.reportHazard(subject, at(), f, cmp.Or(unless, hazard.Unless(victim.Unstructured)))
	}
}

// reportForcedInvalid warns that a force setting also deletes an object whose new manifest is invalid, and cannot create it again.
func (c *Comparison) reportForcedInvalid(ch *change) {
	n := ch.after
	for _, f := range n.entry.Findings {
		invalid := f.Code == finding.FieldInvalid || f.Code == finding.RuleViolated || f.Code == finding.ObjectInvalid
		if invalid && f.Severity == finding.Error && n.isSubjectOf(f) {
			c.reportForced(ch, finding.Fault{Message: n.String() + " is invalid", Remedy: "correct it"},
				"the API server cannot even decode it", func() edit { return editAt(f.Position, false) })
			return
		}
	}
}
