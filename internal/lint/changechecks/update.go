package changechecks

import (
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

const kindJob = "Job.batch"

// checkUpdates reports the updates that the API server refuses, such as a change of an immutable field.
// If a force setting then deletes and recreates the object, it reports the data that is lost instead.
func checkUpdates(ctx context.Context, comparison *compare.Comparison) []Finding {
	catalogs := map[string]*definition.Catalog{}
	syncTriggers := findSyncTriggers(comparison.Changes)

	var findings []Finding
	for _, change := range updatedObjects(comparison) {
		node := change.After
		apply := node.ApplyRule()
		isSynced := syncTriggers[node.Owner] != nil
		if !isUpdatedInPlace(change, apply, isSynced) {
			continue
		}

		cluster := node.Cluster()
		if catalogs[cluster] == nil {
			catalogs[cluster] = newCRDCatalog(comparison.Head, cluster)
		}

		validator := updateValidator{node: node, apply: apply, catalog: catalogs[cluster]}
		refusals := validator.findRefusals(ctx)
		for _, refusal := range refusals {
			findings = append(findings, reportRefusedUpdate(ctx, comparison, change, refusal)...)
		}
		if len(refusals) == 0 {
			findings = append(findings, checkPossibleForcedLoss(ctx, comparison, change)...)
		}
	}

	return findings
}

// updatedObjects returns the existing objects that get other content. Unlike comparison.Changes, it includes the
// fields that a Helm upgrade changes by itself, such as a timestamp or the revision of the release.
func updatedObjects(comparison *compare.Comparison) []*compare.Change {
	var updates []*compare.Change
	for _, change := range comparison.Changes {
		if len(change.Fields) > 0 && !variesInUpgrade(change.After) {
			updates = append(updates, change)
		}
	}

	for _, node := range comparison.Head.Nodes {
		if !variesInUpgrade(node) || !node.IsCompared() {
			continue
		}

		change := compare.ChangeOf(node)
		for _, field := range diff.Fields(asInstalled(node.InOtherRevision).Object, asRenderedLater(node).Object) {
			if !diff.Touches(change.Fields, field.Name) {
				change.Fields = append(change.Fields, field)
			}
		}
		updates = append(updates, change)
	}

	return updates
}

// variesInUpgrade reports whether a Helm upgrade changes an object even with the same inputs, because the object has
// random output or differs between an install and an upgrade.
func variesInUpgrade(node *compare.Node) bool {
	isRenderedAsUpgrade := node.Release != nil && node.Release.Check.Moment.Revision != 0
	if !isRenderedAsUpgrade || node.InOtherRevision == nil {
		return false
	}

	return node.SecondRender != nil || node.InOtherRevision.InstallRender != nil
}

// asInstalled returns an object as the install of its release renders it.
func asInstalled(node *compare.Node) *unstructured.Unstructured {
	if node.InstallRender == nil {
		return node.Unstructured
	}

	return node.InstallRender
}

// asRenderedLater returns an object as it is rendered at a later time and release revision than the base.
func asRenderedLater(node *compare.Node) *unstructured.Unstructured {
	if node.SecondRender == nil {
		return node.Unstructured
	}

	return &unstructured.Unstructured{Object: node.SecondRender}
}

// isUpdatedInPlace reports whether the API server gets an update of the live object, rather than a new object or
// no request at all. isSynced says that the change puts the object's Application out of sync.
func isUpdatedInPlace(change *compare.Change, apply deploy.Apply, isSynced bool) bool {
	node := change.After
	if apply.CreateOnly || apply.Recreates || change.Before.Deletion() != nil {
		return false
	}
	if node.Kind == kindJob && node.Entry.LeftOver {
		return false // A Job that nothing applies is created by hand for each run.
	}
	if node.Role != deploy.Hook {
		return true
	}

	// A hook is only updated if it runs, and finds the object of its previous run under the same name.
	isUpgraded := node.Release != nil && node.Release.Upgrade != nil
	if !isSynced && !isUpgraded {
		return false
	}

	hook := node.Hook()
	hasFixedName := node.GetName() != "" && !node.HasVolatileName()
	stillExists := !hook.DeletedBefore && node.InOtherRevision.Hook().PersistsBetweenRuns()
	return hook.OnUpdate && hasFixedName && stillExists
}

// newCRDCatalog returns the CRDs of a cluster, together with the CRDs that belong to no particular cluster.
func newCRDCatalog(head *compare.Side, cluster string) *definition.Catalog {
	var crds []*unstructured.Unstructured
	for _, node := range head.Nodes {
		isVisible := node.Cluster() == cluster || node.Cluster() == ""
		if isVisible && node.Kind == deploy.KindCRD {
			crds = append(crds, node.Unstructured)
		}
	}

	return definition.NewCatalog(slices.Concat(crds, head.CRDs)...)
}

// updateValidator validates the update of one object as the API server would.
type updateValidator struct {
	// node is the object in the new revision.
	node *compare.Node
	// apply says how the update is sent.
	apply deploy.Apply
	// catalog has the CRDs whose transition rules apply.
	catalog *definition.Catalog
}

// findRefusals returns the reasons for which the API server refuses the update.
func (v updateValidator) findRefusals(ctx context.Context) []hazard.Refusal {
	node := v.node
	live := node.InOtherRevision
	if !variesInUpgrade(node) {
		return v.refusalsBetween(ctx, live.Unstructured, node.Unstructured)
	}

	// The files do not show whether the live object is from the install or from an earlier upgrade, so both are tried.
	desired := asRenderedLater(node)
	refusals := v.refusalsBetween(ctx, asInstalled(live), desired)
	for i := range refusals {
		if refusals[i].IsCertain() {
			refusals[i].Unless = unansweredLookupCondition(node.Release, node.Release.InOtherRevision)
		}
	}

	for _, refusal := range v.refusalsBetween(ctx, live.Unstructured, desired) {
		isKnown := slices.ContainsFunc(refusals, func(r hazard.Refusal) bool { return r.Field == refusal.Field })
		if !isKnown {
			refusal.Unless = firstUpgradeCondition
			refusals = append(refusals, refusal)
		}
	}

	return refusals
}

// refusalsBetween applies the built-in validation, the transition rules of a CRD, and the rules for resizing a claim.
func (v updateValidator) refusalsBetween(
	ctx context.Context,
	before, after *unstructured.Unstructured,
) []hazard.Refusal {
	refusals := hazard.UpdateRefusals(ctx, before, after, v.apply.KeepsDefaults())

	isStricterInOldVersions := v.node.Kind == "StatefulSet.apps" || v.node.Kind == kindJob
	if len(refusals) == 0 && isStricterInOldVersions {
		cluster := v.node.Side.Options.Cluster(v.node.Entry.Cluster)
		refusals = hazard.OlderRefusals(before, after, cluster.Capabilities.KubeVersion)
	}

	for _, violation := range v.catalog.CheckTransitionRules(ctx, before, after) {
		refusals = append(refusals, hazard.Refusal{
			Field:   violation.Field,
			Detail:  violation.Statement(),
			Changed: hazard.ChangesAfterDefaulting(before, after, violation.Field),
		})
	}

	if len(refusals) == 0 && hazard.RequestsMoreStorage(before, after) {
		if refusal, refused := hazard.ResizeRefusal(before, after, appliedStorageClasses(v.node)); refused {
			refusals = append(refusals, refusal)
		}
	}

	return refusals
}

// appliedStorageClasses returns the StorageClasses that an owner applies to the API server of a claim.
func appliedStorageClasses(claim *compare.Node) []*unstructured.Unstructured {
	var classes []*unstructured.Unstructured
	for _, node := range claim.Side.Nodes {
		if node.Kind == kindStorageClass && node.Owner != nil && node.SharesAPIServer(claim) {
			classes = append(classes, node.Unstructured)
		}
	}

	return classes
}

// reportRefusedUpdate returns the findings for a refusal, at the edit of the first field that causes it.
func reportRefusedUpdate(
	ctx context.Context,
	comparison *compare.Comparison,
	change *compare.Change,
	refusal hazard.Refusal,
) []Finding {
	node := change.After
	fields := fieldsCausingRefusal(change, refusal)
	if len(fields) == 0 {
		return nil
	}

	notIgnored := withoutIgnoredFields(node, fields)
	switch {
	case len(notIgnored) > 0:
		fields = notIgnored
	case argocd.SyncOptions(node.Owner.Unstructured).Has("RespectIgnoreDifferences=true"):
		return nil // Argo CD keeps the live values of the ignored fields.
	default:
		refusal.Unless = "Argo CD never syncs it " +
			"(ignoreDifferences applies to a sync only with RespectIgnoreDifferences=true)"
	}

	// Some refusals become certain if both revisions are applied server-side.
	apply := node.ApplyRule()
	if refusal.ServerSideOnly && apply.OnlyServerSide && node.InOtherRevision.ApplyRule().OnlyServerSide {
		refusal.Unless = ""
	}

	certainty := compare.CertainUnless(
		refusal.Unless,
		noUpdateCondition(node),
		unknownInputCondition(comparison, node, fields),
	)
	locateEdit := func() compare.Edit { return comparison.CausingEdits(ctx, change, &fields[0])[0] }

	if apply.RecreatesRefused && !refusal.Forbidden {
		// The force setting deletes the object before the user could run any command.
		fault := updateRefusedFault(node, refusal).WithoutFixes().Advise(adviceRevert)
		return reportForcedLosses(change, fault, certainty, locateEdit)
	}

	return []Finding{reportFailingUpdate(change, refusal, locateEdit(), certainty)}
}

// fieldsCausingRefusal returns the changed fields that a refusal is about, or all of them if it names none.
func fieldsCausingRefusal(change *compare.Change, refusal hazard.Refusal) []diff.Field {
	var fields []diff.Field
	for _, field := range change.Fields {
		if len(refusal.Changed) == 0 || diff.Touches(refusal.Changed, field.Name) {
			fields = append(fields, field)
		}
	}

	return fields
}

// reportFailingUpdate returns the finding for a refusal that no force setting resolves, with the manual fixes.
func reportFailingUpdate(
	change *compare.Change,
	refusal hazard.Refusal,
	edit compare.Edit,
	certainty compare.Certainty,
) Finding {
	node := change.After

	// A command in the cluster does not change the files, so an error also needs an ignore.
	var preparation []finding.Step
	if certainty.IsCertain() {
		ignore := ignoreFindingStep(finding.UpdateRefused, node, edit)
		ignore.Do = "to let this check pass, " + ignore.Do
		preparation = append(preparation, ignore)
	}

	fault := refusalWithFixes(change, refusal, preparation)
	forceAnnotation := node.ApplyRule().ForceAnnotation
	if forceAnnotation != "" && node.Kind == kindJob {
		fault = fault.WithFix(finding.Fix{Do: "add this annotation on " + node.String() + ":", Copy: forceAnnotation})
	}

	return objectFinding(node, edit, fault, certainty)
}

// noUpdateCondition returns an "unless" clause if the tool that applies an object may not send an update, or "".
func noUpdateCondition(node *compare.Node) string {
	isChartCRD := node.Role == deploy.CRDFolder && node.OwnedBy(flux.KindHelmRelease)
	switch {
	case isChartCRD && node.Owner.HelmRelease().UpgradesCRDs() != flux.Yes:
		return "Flux upgrades the release client-side, which skips the crds folder"
	case node.Role == deploy.Hook && !node.InOtherRevision.Hook().OnInstall:
		return firstUpgradeCondition
	case !node.HasKnownTool():
		return "the tool that applies it creates it again"
	default:
		return ""
	}
}
