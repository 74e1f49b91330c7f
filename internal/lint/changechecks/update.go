package changechecks

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// updates judges each object that is updated in place.
func updates(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	catalogs := map[string]*definition.Catalog{}
	synced := outOfSync(c.Changes)
	for _, ch := range updatedObjects(c) {
		n := ch.After
		apply := ch.After.ApplyRule()
		if apply.CreateOnly || apply.Recreates || !updatedInPlace(n, synced[n.Owner] != nil) ||
			ch.Before.Deletion() != nil {
			continue
		}
		if n.Kind == "Job.batch" && n.Entry.LeftOver { // It is created by hand for each run.
			continue
		}
		if catalogs[n.Cluster()] == nil {
			catalogs[n.Cluster()] = catalog(c, n.Cluster())
		}

		refusals := refusalsOf(ctx, n, catalogs[n.Cluster()], apply)
		for _, r := range refusals {
			out = append(out, refusedUpdate(ctx, c, ch, r)...)
		}

		if len(refusals) == 0 {
			out = append(out, possibleForcedLosses(ctx, c, ch)...)
		}
	}

	return out
}

// updatedObjects returns the objects that get other content. An upgrade also changes what is
// random, or differs from the install.
func updatedObjects(c *compare.Comparison) []*compare.Change {
	var out []*compare.Change
	for _, ch := range c.Changes {
		if len(ch.Fields) > 0 && !variesInUpgrade(ch.After) {
			out = append(out, ch)
		}
	}

	for _, n := range c.Head.Nodes {
		if variesInUpgrade(n) && n.IsCompared() {
			ch := compare.ChangeOf(n)
			for _, f := range diff.Fields(asInstalled(n.InOtherRevision).Object, nextRender(n).Object) {
				if !diff.Touches(ch.Fields, f.Name) {
					ch.Fields = append(ch.Fields, f)
				}
			}
			out = append(out, ch)
		}
	}

	return out
}

func variesInUpgrade(n *compare.Node) bool {
	if n.InOtherRevision == nil || n.Release == nil || n.Release.Check.Moment.Revision == 0 {
		return false
	}
	return n.SecondRender != nil || n.InOtherRevision.InstallRender != nil
}

func asInstalled(n *compare.Node) *unstructured.Unstructured {
	return cmp.Or(n.InstallRender, n.Unstructured)
}

// nextRender returns the object at a later time and revision than those of the base.
func nextRender(n *compare.Node) *unstructured.Unstructured {
	if n.SecondRender == nil {
		return n.Unstructured
	}
	return &unstructured.Unstructured{Object: n.SecondRender}
}

// updatedInPlace is false for a hook that is deleted first or gets a new name. One that is never
// deleted is updated when it runs.
func updatedInPlace(n *compare.Node, synced bool) bool {
	if n.Role != deploy.Hook {
		return true
	}
	upgraded := n.Release != nil && n.Release.Upgrade != nil
	h := n.Hook()
	runs := synced || upgraded
	return runs && h.OnUpdate && !h.DeletedBefore && n.InOtherRevision.Hook().PersistsBetweenRuns() && n.GetName() != "" &&
		!n.HasVolatileName()
}

// refusalsOf returns why the API server refuses the update. The cluster has the object from the
// install or from an earlier upgrade.
func refusalsOf(
	ctx context.Context,
	n *compare.Node,
	catalog *definition.Catalog,
	apply deploy.Apply,
) []hazard.Refusal {
	between := func(before, after *unstructured.Unstructured) []hazard.Refusal {
		out := hazard.Refusals(ctx, before, after, apply.KeepsDefaults())
		if relaxed := n.Kind == "StatefulSet.apps" || n.Kind == "Job.batch"; relaxed && len(out) == 0 {
			out = hazard.OlderRefusals(before, after, n.Side.Options.Cluster(n.Entry.Cluster).Capabilities.KubeVersion)
		}

		for _, f := range catalog.CheckTransitionRules(ctx, before, after) {
			out = append(out, hazard.Refusal{
				Field:   f.Field,
				Detail:  f.Statement(),
				Changed: hazard.Changed(before, after, f.Field),
			})
		}

		if len(out) == 0 && hazard.RequestsMoreStorage(before, after) {
			if r, refused := hazard.ResizeRefusal(before, after, storageClasses(n)); refused {
				out = append(out, r)
			}
		}

		return out
	}
	if !variesInUpgrade(n) {
		return between(n.InOtherRevision.Unstructured, n.Unstructured)
	}

	out := between(asInstalled(n.InOtherRevision), nextRender(n))
	for i := range out {
		out[i].Unless = cmp.Or(out[i].Unless, unansweredLookupCondition(n.Release, n.Release.InOtherRevision))
	}

	for _, r := range between(n.InOtherRevision.Unstructured, nextRender(n)) {
		if !slices.ContainsFunc(out, func(known hazard.Refusal) bool { return known.Field == r.Field }) {
			r.Unless = firstUpgradeCondition
			out = append(out, r)
		}
	}

	return out
}

func storageClasses(n *compare.Node) []*unstructured.Unstructured {
	var out []*unstructured.Unstructured
	for _, class := range n.Side.Nodes {
		if class.Kind == kindStorageClass && class.Owner != nil && class.SharesAPIServer(n) {
			out = append(out, class.Unstructured)
		}
	}
	return out
}

func catalog(c *compare.Comparison, cluster string) *definition.Catalog {
	var crds []*unstructured.Unstructured
	for _, n := range c.Head.Nodes {
		if visible := n.Cluster() == cluster || n.Cluster() == ""; visible && n.Kind == deploy.KindCRD {
			crds = append(crds, n.Unstructured)
		}
	}
	return definition.NewCatalog(slices.Concat(crds, c.Head.CRDs)...)
}

func refusedUpdate(ctx context.Context, c *compare.Comparison, ch *compare.Change, r hazard.Refusal) []Finding {
	n := ch.After
	apply := ch.After.ApplyRule()
	fields := slices.DeleteFunc(slices.Clone(ch.Fields), func(f diff.Field) bool {
		return len(r.Changed) > 0 && !diff.Touches(r.Changed, f.Name)
	})
	if applied := slices.DeleteFunc(slices.Clone(fields), compare.IgnoredDifferences(n)); len(applied) > 0 {
		fields = applied
	} else if len(fields) == 0 || argocd.SyncOptions(n.Owner.Unstructured).Has("RespectIgnoreDifferences=true") {
		return nil
	} else {
		r.Unless = "Argo CD never syncs it (ignoreDifferences applies to a sync only with RespectIgnoreDifferences=true)"
	}
	if r.ServerSideOnly && apply.OnlyServerSide && n.InOtherRevision.ApplyRule().OnlyServerSide {
		r.Unless = ""
	}

	unless := cmp.Or(r.Unless, mayNotBeUpdated(n), unknownInputCondition(c, n, fields))
	at := func() compare.Edit { return c.CausingEdits(ctx, ch, &fields[0])[0] }
	if apply.RecreatesRefused && !r.Forbidden { // The force setting acts before any command could.
		return forced(ch, updateRefusedFault(n, r).WithoutFixes().Advise(revert), unless, at)
	}

	edit := at()
	var preparation []finding.Step
	if unless == "" { // A command does not change the files, so the error stays.
		ignore := ignoreFindingStep(finding.UpdateRefused, n, edit)
		ignore.Do = "to let this check pass, " + ignore.Do
		preparation = append(preparation, ignore)
	}

	f := refusalWithFixes(ch, r, preparation)
	if apply.ForceAnnotation != "" && n.Kind == "Job.batch" {
		f = f.WithFix(finding.Fix{Do: "add this annotation on " + n.String() + ":", Copy: apply.ForceAnnotation})
	}

	return []Finding{objectFinding(n, edit, f, compare.CertainUnless(unless))}
}

// mayNotBeUpdated returns a condition under which the tool of an object sends no update.
func mayNotBeUpdated(n *compare.Node) string {
	switch {
	case n.Role == deploy.CRDFolder && n.OwnedBy(flux.KindHelmRelease) && n.Owner.HelmRelease().UpgradesCRDs() != flux.Yes:
		return "Flux upgrades the release client-side, which skips the crds folder"
	case n.Role == deploy.Hook && !n.InOtherRevision.Hook().OnInstall:
		return firstUpgradeCondition
	case !n.HasKnownTool():
		return "the tool that applies it creates it again"
	}
	return ""
}

// forced returns the data that goes when a force setting deletes an object whose update is refused.
func forced(ch *compare.Change, refused finding.Fault, unless string, at func() compare.Edit) []Finding {
	victims := dataDeletedWith(ch.Before)
	out := make([]Finding, len(victims))
	for i, victim := range victims {
		f := refused
		subject := ch.After
		lost := "it"
		if victim != ch.Before {
			subject, lost = victim, "it, and so "+victim.String()
		}
		f.Code, f.Message = finding.DataLoss, f.Message+"; the force setting then deletes "+lost+" with "+hazard.DescribeData(
			victim.Unstructured,
		)
		out[i] = objectFinding(subject, at(), f, compare.CertainUnless(unless, hazard.DataSurvivalCondition(victim.Unstructured)))
	}
	return out
}

// forcedInvalid warns that a force setting also deletes an object whose new manifest is invalid,
// and cannot create it again.
func forcedInvalid(c *compare.Comparison, ch *compare.Change) []Finding {
	n := ch.After
	for _, f := range c.NewFindings(n.Entry) {
		invalid := f.Code == finding.FieldInvalid || f.Code == finding.RuleViolated || f.Code == finding.ObjectInvalid
		if invalid && f.Severity == finding.Error && isSubjectOf(n, f) {
			return forced(ch, finding.Fault{Message: n.String() + " is invalid", Remedy: "correct its other error"},
				"the API server cannot even decode it", func() compare.Edit {
					return compare.EditAt(f.Position, false)
				})
		}
	}
	return nil
}
