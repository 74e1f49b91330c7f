package changechecks

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// storageKey identifies a release in Helm's storage. Two HelmReleases with the same key manage the same release.
type storageKey struct {
	cluster string
	// scope separates releases that belong to no known cluster, because their folders may be different environments.
	scope string
	flux.Storage
}

// checkReleaseTakeovers reports the data that is deleted when a HelmRelease gets the release name of another
// HelmRelease. Flux upgrades the release that it finds under that name, which deletes the objects of the old chart.
func checkReleaseTakeovers(_ context.Context, comparison *compare.Comparison) []Finding {
	runningByKey := map[storageKey]*compare.ReleaseNode{}
	for _, release := range comparison.Base.Releases {
		if release.Applier == chartcheck.Flux && release.Resource.Entry.Applier() != nil {
			runningByKey[storageKeyOf(release)] = release
		}
	}

	var findings []Finding
	for _, release := range comparison.Head.Releases {
		if !isActiveFluxRelease(release) {
			continue
		}

		key := storageKeyOf(release)
		running := runningByKey[key]
		if running == nil || running.Resource.ID == release.Resource.ID {
			continue
		}

		wasSharedBefore := release.InOtherRevision != nil && storageKeyOf(release.InOtherRevision) == key
		if !wasSharedBefore && !release.Resource.HasPlaceholder(key) {
			findings = append(findings, reportReleaseTakeover(comparison, running, release)...)
		}
	}

	return findings
}

func storageKeyOf(release *compare.ReleaseNode) storageKey {
	helmRelease := flux.HelmRelease{Resource: release.Resource.Unstructured}
	return storageKey{
		cluster: release.Resource.Cluster(),
		scope:   release.Entry.Scope(),
		Storage: helmRelease.Storage(release.Key.Name),
	}
}

// reportReleaseTakeover reports the data of a running release that the replacing release does not render.
func reportReleaseTakeover(comparison *compare.Comparison, running, replacing *compare.ReleaseNode) []Finding {
	stillRendered := map[object.ID]bool{}
	for _, node := range replacing.Objects {
		if node.Role == deploy.Regular {
			stillRendered[node.ID] = true
		}
	}

	edit := replacing.Resource.WholeObjectEdit()
	if replacing.Resource.StringAt("spec", "releaseName") != "" {
		edit = replacing.FieldEdit("spec.releaseName")
	}

	unless := ""
	if len(replacing.DecisiveSources) > 0 {
		unless = unknownSourceCondition(replacing.DecisiveSources[0])
	}

	const format = "%s has the release name of %s, and replaces that release"
	reason := fmt.Sprintf(format, replacing.Resource, running.Resource)

	var findings []Finding
	for _, node := range running.Objects {
		if stillRendered[node.ID] || !node.DeleteRule().Prunes {
			continue
		}
		if node.Deletion() != nil {
			continue // The object is deleted anyway, which checkDeletions reports.
		}

		for _, lost := range dataDeletedWith(node) {
			fault := dataLossFault(lost, reason).Advise("correct spec.releaseName so that the two differ")
			certainty := compare.CertainUnless(unless).Merge(certaintyOfLoss(comparison, lost, node))
			findings = append(findings, objectFinding(lost, edit, fault, certainty))
		}
	}

	return findings
}

// checkObjectTakeovers reports an object that moves to another owner while an immutable field, such as its selector,
// changes. That works if the old owner deletes the object first, but never if the deletion waits for the new owner.
func checkObjectTakeovers(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, change := range comparison.Changes {
		if len(change.Fields) == 0 || change.After.Role != deploy.Regular {
			continue
		}

		deletion := change.Before.Deletion()
		apply := change.After.ApplyRule()
		if deletion == nil || apply.CreateOnly || apply.RecreatesRefused {
			continue
		}

		ifRefused := compare.RefusedObject{Node: change.After}
		if !ifRefused.BlocksDeletion(deletion) {
			continue
		}

		refusals := hazard.UpdateRefusals(
			ctx,
			change.Before.Unstructured,
			change.After.Unstructured,
			apply.KeepsDefaults(),
		)
		if len(refusals) > 0 {
			findings = append(findings, reportRefusedTakeover(ctx, comparison, change, refusals[0]))
		}
	}

	return findings
}

// reportRefusedTakeover returns the finding at the edit of the immutable field.
func reportRefusedTakeover(
	ctx context.Context,
	comparison *compare.Comparison,
	change *compare.Change,
	refusal hazard.Refusal,
) Finding {
	node := change.After
	fault := updateRefusedFault(node, refusal).
		WithoutFixes().
		WithNote(fmt.Sprintf("%s therefore fails, and the running object is never deleted", node.Owner)).
		Advise("keep " + refusal.Field + " as " + change.Before.Owner.String() + " has it")

	edit := editCausingPaths(ctx, comparison, change, values.PathOf(node.Object, refusal.Field))
	certainty := compare.CertainUnless(refusal.Unless, unknownInputCondition(comparison, node, refusal.Changed))
	return objectFinding(node, edit, fault, certainty)
}
