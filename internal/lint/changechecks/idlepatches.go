package changechecks

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// patchKey identifies a Kustomize patch in both revisions, and in all builds that share it.
type patchKey struct {
	// holder names the file or resource that declares the patch.
	holder     string
	targetKind string
	targetName string
}

// patchUse is a patch in one build, with the objects of that build.
type patchUse struct {
	build.NamedPatch
	objects []*compare.Node
}

// checkPatchTargets warns of patches that select no object after the change, which Kustomize skips silently.
// For example, a ConfigMap is renamed from "web" to "front" while a patch still targets "web".
// A patch that several builds share only has to select an object in one of them.
func checkPatchTargets(_ context.Context, comparison *compare.Comparison) []Finding {
	keys, newUses := collectPatches(comparison.Head)
	_, oldUses := collectPatches(comparison.Base)
	removed := removedObjects(comparison)

	var findings []Finding
	for _, key := range keys {
		isNew := len(oldUses[key]) == 0
		if !isNew && !hasRemovedObject(oldUses[key], removed) {
			continue
		}

		if isUnmatched(newUses[key]) && !wasUnmatched(oldUses, key) {
			findings = append(findings, reportUnmatchedPatch(comparison.Head, newUses[key][0]))
		}
	}

	return findings
}

// checkPostRendererTargets warns of the patches of a HelmRelease whose target the chart no longer renders.
func checkPostRendererTargets(_ context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, release := range comparison.Head.Releases {
		upgrade := comparison.Upgrades[release]
		hasUnknownValues := len(release.DecisiveSources) > 0
		if upgrade == nil || release.Resource.Kind != flux.KindHelmRelease || hasUnknownValues {
			continue
		}
		if !haveSameValue(upgrade.Before.Resource, release.Resource, "spec", "postRenderers") {
			continue // A new patch may itself delete or rename the object.
		}

		helmRelease := flux.HelmRelease{Resource: release.Resource.Unstructured}
		for _, target := range helmRelease.PatchTargets() {
			matchedBefore := hasPatchTarget(upgrade.Before.Objects, target.Kind, target.Name)
			if !matchedBefore || hasPatchTarget(release.Objects, target.Kind, target.Name) {
				continue
			}

			position := release.Entry.Locate(finding.Fault{Field: target.Field})
			fault := unmatchedPatchFault(target.Kind, target.Name, release.Objects)
			findings = append(findings, findingAtEdit(release.Entry, editInHead(position), fault))
		}
	}

	return findings
}

// collectPatches returns the patches of a revision that name their target, in a stable order, and the uses of each.
func collectPatches(revision *compare.Side) ([]patchKey, map[patchKey][]patchUse) {
	var keys []patchKey
	uses := map[patchKey][]patchUse{}
	for _, objects := range groupByBuild(revision) {
		// Every object of a build knows the patches of that build.
		for _, patch := range objects[0].Entry.Document.Built.NamedPatches() {
			key := patchKey{holder: patch.Holder, targetKind: patch.Kind, targetName: patch.Name}
			if uses[key] == nil {
				keys = append(keys, key)
			}
			uses[key] = append(uses[key], patchUse{NamedPatch: patch, objects: objects})
		}
	}

	return keys, uses
}

// groupByBuild returns the objects of each build that a cluster may get.
func groupByBuild(revision *compare.Side) [][]*compare.Node {
	type buildKey struct {
		cluster string
		name    string
		source  int
	}

	var groups [][]*compare.Node
	indexes := map[buildKey]int{}
	for _, node := range revision.Nodes {
		built := node.Entry.Document.Built
		if built == nil || node.Release != nil || !node.MayBeApplied() {
			continue
		}

		key := buildKey{cluster: built.Cluster, name: built.BuiltBy, source: built.Source}
		if i, seen := indexes[key]; seen {
			groups[i] = append(groups[i], node)
			continue
		}

		indexes[key] = len(groups)
		groups = append(groups, []*compare.Node{node})
	}

	return groups
}

func removedObjects(comparison *compare.Comparison) map[*compare.Node]bool {
	removed := map[*compare.Node]bool{}
	for _, change := range comparison.Changes {
		if change.After == nil {
			removed[change.Before] = true
		}
	}

	return removed
}

// hasRemovedObject reports whether any build that uses a patch loses an object.
func hasRemovedObject(uses []patchUse, removed map[*compare.Node]bool) bool {
	for _, use := range uses {
		for _, node := range use.objects {
			if removed[node] {
				return true
			}
		}
	}

	return false
}

// isUnmatched reports whether a patch selects nothing in any build. The built objects alone cannot prove that,
// because a patch may delete its target, or select it by the name that it has before a namePrefix.
func isUnmatched(uses []patchUse) bool {
	for _, use := range uses {
		if hasPatchTarget(use.objects, use.Kind, use.Name) || !use.SelectsNothing() {
			return false
		}
	}

	return true
}

// wasUnmatched reports whether a patch already selected nothing in the base.
// It compares only the targets, because the file of the patch may have moved.
func wasUnmatched(oldUses map[patchKey][]patchUse, key patchKey) bool {
	for oldKey, uses := range oldUses {
		if oldKey.targetKind == key.targetKind && oldKey.targetName == key.targetName && isUnmatched(uses) {
			return true
		}
	}

	return false
}

// hasPatchTarget reports whether an object matches the target of a patch. As in Kustomize, the kind and the name
// are anchored regular expressions, so "web|front" selects either name. An empty kind selects all kinds.
func hasPatchTarget(objects []*compare.Node, kind, name string) bool {
	selector, err := regexp.Compile("^(?:" + cmp.Or(kind, ".*") + ")/(?:" + name + ")$")
	if err != nil {
		return true // An invalid pattern does not show that the target is missing.
	}

	return slices.ContainsFunc(objects, func(node *compare.Node) bool {
		return selector.MatchString(node.GetKind() + "/" + node.GetName())
	})
}

// reportUnmatchedPatch returns the warning at the target of a patch.
func reportUnmatchedPatch(head *compare.Side, patch patchUse) Finding {
	position := repo.Position(patch.Position())
	position.File = head.Snapshot.DisplayPath(position.File)

	// A finding belongs to a resource, so an object of the build stands in for the patch.
	hasTargetKind := func(node *compare.Node) bool { return node.GetKind() == patch.Kind }
	standIn := compare.FilterOrAll(patch.objects, hasTargetKind)[0]

	fault := unmatchedPatchFault(patch.Kind, patch.Name, patch.objects)
	return findingAtEdit(standIn.Entry, editInHead(position), fault)
}

// unmatchedPatchFault describes a missing target, and names the added objects that may have taken its place.
func unmatchedPatchFault(kind, name string, objects []*compare.Node) finding.Fault {
	const format = "the target of this patch, %s %q, selects nothing, so Kustomize skips the patch"
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.ReferenceMissing,
		Object:   finding.Object{Field: "patch of " + kind + " " + name},
		Message:  fmt.Sprintf(format, cmp.Or(kind, "object"), name),
		Remedy:   "correct the target",
		Fixes:    []finding.Fix{{Do: "remove the patch"}},
	}

	var added []string
	for _, node := range objects {
		sameKindOrName := node.GetKind() == kind || node.GetName() == name
		if node.InOtherRevision == nil && sameKindOrName {
			added = append(added, fmt.Sprintf("%s %q", node.GetKind(), node.GetName()))
		}
	}
	if len(added) > 0 {
		fault = fault.WithNote("the change adds " + finding.List(added, maxNamesInShortList))
	}

	return fault
}
