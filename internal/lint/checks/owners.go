package checks

import (
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// renderedObjectKey is equal for rendered objects that become the same object in a cluster.
type renderedObjectKey struct {
	server string
	// scope separates files that are not applied together. See lint.Entry.ConflictScope.
	scope string
	id    object.ID
}

// checkOwnerConflicts reports the objects that two releases of Flux or Argo CD both render, so that each overwrites
// the other's version. Hooks and the crds folder are left out, because no release owns their objects.
func checkOwnerConflicts(_ context.Context, cluster *lint.Cluster) error {
	firstOwners := map[renderedObjectKey]*lint.Entry{}
	superseded := findSupersededReleases(cluster)

	for _, entry := range cluster.Entries {
		release := entry.Release
		if release == nil || release.Rendered == nil || superseded[entry] {
			continue
		}
		if release.Applier == chartcheck.Flux || release.Applier == chartcheck.ArgoCD || isBuiltByApplication(entry) {
			claimRenderedObjects(cluster, entry, firstOwners)
		}
	}

	return nil
}

// isBuiltByApplication reports whether a release is in the helmCharts of an Application that certainly exists.
func isBuiltByApplication(entry *lint.Entry) bool {
	application := entry.Document.AppliedBy()
	return entry.Release.Applier == chartcheck.Kustomize && application != nil && !application.Assumed
}

// claimRenderedObjects adds the objects of a release to firstOwners, and reports those that another release has.
func claimRenderedObjects(cluster *lint.Cluster, entry *lint.Entry, firstOwners map[renderedObjectKey]*lint.Entry) {
	release := entry.Release
	server := cluster.APIServerOfRelease(entry)
	scope := entry.ConflictScope()
	reportedSeverity := map[*lint.Entry]finding.Severity{}

	for _, obj := range release.Rendered.Objects {
		id := renderedObjectID(cluster, server, entry, obj)
		key := renderedObjectKey{server: server.Name, scope: scope, id: id}

		first := firstOwners[key]
		if first == nil {
			firstOwners[key] = entry
			continue
		}
		if installerName(first) == installerName(entry) {
			continue
		}
		if id.Name == "" || release.Check.Target.HasPlaceholder(server.Name+id.Namespace+id.Name) {
			continue // The real names may differ.
		}

		// A pair of releases gets one finding, unless an error follows a warning. Errors have the lower number.
		problem := ownerConflictProblem(obj, first, entry)
		previous, isReported := reportedSeverity[first]
		if !isReported || problem.Severity < previous {
			reportedSeverity[first] = problem.Severity
			entry.AddRendered(release.Check.FaultOf(obj, problem, *release.Rendered))
		}
	}
}

// renderedObjectID returns the kind, namespace and name that a rendered object has in the cluster.
func renderedObjectID(
	cluster *lint.Cluster,
	server *lint.APIServer,
	entry *lint.Entry,
	obj *unstructured.Unstructured,
) object.ID {
	release := entry.Release
	id := object.ID{GroupKind: obj.GroupVersionKind().GroupKind(), Name: obj.GetName()}

	// All releases with an unknown name are rendered under the same substitute, which must not look like a conflict.
	if renderedName := release.Check.Key.Name; renderedName != release.Key.Name {
		id.Name = strings.ReplaceAll(id.Name, renderedName, release.Key.Name)
	}
	if namespaced, _ := cluster.Namespaced(obj, server); namespaced {
		id.Namespace = lint.Object{Unstructured: obj, Entry: entry, Rendered: true}.AppliedNamespace()
	}

	return id
}

// ownerConflictProblem describes an object that two releases render. If both certainly apply the object, it is an
// error when either refuses to share it, or when both use Flux and Helm would not keep it on an uninstall.
func ownerConflictProblem(obj *unstructured.Unstructured, first, second *lint.Entry) objectcheck.Problem {
	problem := objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.OwnerConflict,
		Rule:     installerName(first) + " renders too",
		Note:     "they overwrite each other, and removing either can delete it",
		Fixes:    []finding.Fix{lint.SingleOwnerFix(obj, first.ReleaseOwner(), second.ReleaseOwner())},
	}

	mayGoToOtherCluster := second.Applier() == nil && second.Document.File != first.Document.File
	if mayGoToOtherCluster || mayNotApplyOutput(first) || mayNotApplyOutput(second) {
		return problem
	}

	bothUseFlux := first.Release.Applier == chartcheck.Flux && second.Release.Applier == chartcheck.Flux
	switch {
	case refusesSharedObjects(first) || refusesSharedObjects(second):
		problem.Severity = finding.Error
		problem.Note = "the second to apply it fails"
	case bothUseFlux && !object.Kept(obj):
		problem.Severity = finding.Error
	}

	return problem
}

// mayNotApplyOutput reports whether unknown values may change the output of a release, or the release is suspended.
// Suspending a release is the usual way to move an object to another release.
func mayNotApplyOutput(entry *lint.Entry) bool {
	isSuspended := values.At(entry.Installer().Object, "spec", "suspend") == true
	return isSuspended || len(entry.Release.DecisiveSources) > 0
}

// refusesSharedObjects reports whether a release is configured to fail on an object that has another owner.
func refusesSharedObjects(entry *lint.Entry) bool {
	owner := entry.ReleaseOwner()
	return argocd.SyncOptions(owner).Has("FailOnSharedResource=true") ||
		values.At(owner.Object, "spec", "install", "disableTakeOwnership") == true
}

// findSupersededReleases handles an app-of-apps chart that also installs itself. Such a chart is rendered twice,
// first in a guessed namespace and then as its own release declares, so each child release appears twice.
// The result is true for the guessed copies, which must not conflict with the real ones.
func findSupersededReleases(cluster *lint.Cluster) map[*lint.Entry]bool {
	type childKey struct{ chartFolder, kind, name string }
	guessedCopies := map[*lint.Entry]childKey{}
	hasRealCopy := map[childKey]bool{}

	for _, entry := range cluster.Releases() {
		if !entry.UsesGuessedValues() || entry.Parent == nil || entry.Release.Rendered == nil {
			continue
		}

		installer := entry.Installer()
		key := childKey{chartFolder: entry.Document.ChartFolder, kind: installer.GetKind(), name: installer.GetName()}
		if isBelowSelfInstall(entry) {
			hasRealCopy[key] = true
		} else {
			guessedCopies[entry] = key
		}
	}

	superseded := map[*lint.Entry]bool{}
	for entry, key := range guessedCopies {
		superseded[entry] = hasRealCopy[key]
	}

	return superseded
}

// isBelowSelfInstall reports whether an entry descends from a release by which its root chart installs itself.
func isBelowSelfInstall(entry *lint.Entry) bool {
	for ancestor := entry.Parent; ancestor != nil && ancestor.Parent != nil; ancestor = ancestor.Parent {
		release := ancestor.Release
		if release != nil && release.GitOps != nil && release.GitOps.Chart.Path == entry.Document.ChartFolder {
			return true
		}
	}
	return false
}

// installerName returns "Kind namespace/name" of the HelmRelease or Application of an entry.
func installerName(entry *lint.Entry) string {
	return object.RefOf(entry.ReleaseOwner()).String()
}
