package fluxchecks

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// releaseKey is equal for HelmReleases that manage the same Helm release.
type releaseKey struct {
	server *lint.APIServer
	// scope separates files that are not applied together. See lint.Entry.Scope.
	scope   string
	storage flux.Storage
}

// SharedReleaseNames reports two HelmReleases with the same release name and storage namespace.
// They manage one Helm release, and each keeps upgrading it to its own chart and values.
func SharedReleaseNames(_ context.Context, cluster *lint.Cluster) error {
	firstByKey := map[releaseKey]*lint.Entry{}

	for _, entry := range cluster.Releases() {
		if !isActiveHelmRelease(entry) {
			continue
		}

		storage := flux.HelmRelease{Resource: entry.Installer()}.Storage(entry.Release.Key.Name)
		key := releaseKey{server: cluster.APIServerOfDocument(entry.Root()), scope: entry.Scope(), storage: storage}

		first := firstByKey[key]
		if first == nil {
			firstByKey[key] = entry
			continue
		}

		isSameResource := *first.Resource == *entry.Resource
		if !isSameResource && !values.Unknown(fmt.Sprint(storage)) {
			entry.Add(sharedReleaseNameFault(first, entry, storage))
		}
	}

	return nil
}

func sharedReleaseNameFault(first, second *lint.Entry, storage flux.Storage) finding.Fault {
	field := "spec.releaseName"
	if values.At(second.Installer().Object, "spec", "releaseName") == nil {
		field = "metadata.name"
	}

	message := fmt.Sprintf("%s has the release name %q in the storage namespace %q too, "+
		"so each replaces the release of the other, and deletes its objects",
		first.Resource, storage.Name, storage.Namespace)
	fault := finding.Fault{
		Code:    finding.OwnerConflict,
		Field:   field,
		Message: message,
		Remedy:  "give it another spec.releaseName",
		Fixes:   []finding.Fix{{Do: "suspend the HelmRelease that hands the release over"}},
	}

	mayGoToOtherCluster := second.Applier() == nil && second.Document.File != first.Document.File
	if mayGoToOtherCluster {
		return fault.Lower(finding.If("one cluster gets both"))
	}
	return fault
}

// isActiveHelmRelease reports whether Flux installs the release of an entry, and the release is not suspended.
func isActiveHelmRelease(entry *lint.Entry) bool {
	return entry.Release.Applier == chartcheck.Flux && values.At(entry.Installer().Object, "spec", "suspend") != true
}

// objectOnServer identifies an object among all API servers of a cluster.
type objectOnServer struct {
	server *lint.APIServer
	id     object.ID
}

// sharedObject is an object that exists both in the output of a chart and as a plain manifest.
type sharedObject struct {
	id       object.ID
	rendered lint.Object
	manifest lint.Object
}

// RenderedAndApplied reports the objects that a HelmRelease renders and a Kustomization also applies, so that the two
// controllers overwrite each other. Each release gets at most one finding.
func RenderedAndApplied(_ context.Context, cluster *lint.Cluster) error {
	manifests := map[objectOnServer]lint.Object{}
	for obj := range cluster.Objects() {
		if obj.Rendered || deploy.KindOf(obj.Owner) != flux.KindKustomization || isSharedOnPurpose(obj) {
			continue
		}

		key := objectOnServer{server: cluster.APIServerOfDocument(obj.Entry), id: references.IDOf(obj.Unstructured, "")}
		manifests[key] = obj
	}

	for _, entry := range cluster.Releases() {
		if isActiveHelmRelease(entry) && entry.Release.Rendered != nil {
			reportSharedObjects(cluster, findSharedObjects(cluster, entry, manifests))
		}
	}

	return nil
}

// isSharedOnPurpose reports whether a manifest tells Flux to merge it into an existing object, or only to create it.
func isSharedOnPurpose(obj lint.Object) bool {
	return flux.HasMergePolicy(obj.Unstructured) || flux.IsCreateOnly(obj.Unstructured)
}

// findSharedObjects returns the rendered objects of a release that are also among the manifests.
func findSharedObjects(
	cluster *lint.Cluster,
	entry *lint.Entry,
	manifests map[objectOnServer]lint.Object,
) []sharedObject {
	server := cluster.APIServerOfRelease(entry)

	var shared []sharedObject
	for _, obj := range entry.Release.Rendered.Objects {
		defaultNamespace := entry.Release.Key.Namespace
		if namespaced, scopeKnown := cluster.Namespaced(obj, server); scopeKnown && !namespaced {
			defaultNamespace = ""
		}

		id := references.IDOf(obj, defaultNamespace)
		manifest, found := manifests[objectOnServer{server: server, id: id}]
		if found && !values.Unknown(id.String()) {
			rendered := lint.Object{Unstructured: obj, Entry: entry, Rendered: true}
			shared = append(shared, sharedObject{id: id, rendered: rendered, manifest: manifest})
		}
	}

	return shared
}

// reportSharedObjects reports the first shared object of a release, and lists the others in a note.
func reportSharedObjects(cluster *lint.Cluster, shared []sharedObject) {
	const maxListed = 5

	if len(shared) == 0 {
		return
	}

	first := shared[0]
	problem := sharedObjectProblem(cluster, first.manifest, first.rendered.Entry)

	if others := shared[1:]; len(others) > 0 {
		names := make([]string, len(others))
		for i, other := range others {
			names[i] = other.id.String()
		}
		problem.Note += "; the same goes for " + finding.List(names, maxListed)
	}

	first.rendered.Report(problem)
}

// sharedObjectProblem describes a manifest that the release of an entry also renders.
func sharedObjectProblem(cluster *lint.Cluster, manifest lint.Object, entry *lint.Entry) objectcheck.Problem {
	problem := objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.OwnerConflict,
		Rule:     object.RefOf(manifest.Owner).String() + " applies too",
	}

	helmRelease := entry.Installer()
	installRefuses := values.At(helmRelease.Object, "spec", "install", "disableTakeOwnership") == true
	upgradeRefuses := values.At(helmRelease.Object, "spec", "upgrade", "disableTakeOwnership") == true
	alwaysTakesOwnership := !installRefuses && !upgradeRefuses
	isMarkedForRelease := deploy.Annotation(manifest.Unstructured, helm.AnnotationReleaseName) == entry.Release.Key.Name

	if alwaysTakesOwnership || isMarkedForRelease {
		problem.Note = "they overwrite each other, and removing either can delete it"
		problem.Fixes = []finding.Fix{removeManifestFix(manifest)}
		return problem
	}

	problem.Note = "with disableTakeOwnership Helm fails if the object exists"
	problem.Fixes = []finding.Fix{lint.SingleOwnerFix(manifest.Unstructured, manifest.Owner, helmRelease)}

	// The failure is certain only if no unknown value can remove the object, and the manifest is applied first.
	alwaysRefuses := installRefuses && upgradeRefuses && len(entry.Release.DecisiveSources) == 0
	if alwaysRefuses && cluster.Owners.OfRelease(entry).StartsAfter(cluster.Owners.Of(manifest)) {
		problem.Severity = finding.Error
	}

	return problem
}

// removeManifestFix tells the user how to remove a manifest without making Flux prune its object.
func removeManifestFix(manifest lint.Object) finding.Fix {
	deleteRule := flux.Kustomization{Resource: manifest.Owner}.Delete(manifest.DeployObject(), deploy.OwnerState{})

	return finding.Fix{Steps: []finding.Step{
		{Do: "give the manifest this annotation in a commit of its own:", Copy: deleteRule.KeepAnnotation},
		{Do: "remove the manifest"},
	}}
}
