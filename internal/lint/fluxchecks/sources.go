package fluxchecks

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Sources reports the Flux resources that cannot use their source, such as a GitRepository, because it is missing
// or in a forbidden namespace. The source's files are still checked if the repository shows which files are meant.
func Sources(_ context.Context, cluster *lint.Cluster) error {
	for _, server := range cluster.APIServers {
		for _, obj := range server.Objects {
			checkSourceRef(cluster, server, obj)
		}
	}

	return nil
}

func checkSourceRef(cluster *lint.Cluster, server *lint.APIServer, resource lint.Object) {
	refPath := flux.SourceField(resource.Unstructured)
	if refPath == nil || !hasSettledKustomization(resource) {
		return
	}
	if !resource.Rendered && resource.GetNamespace() == "" {
		return // AppliedObjects reports the missing namespace.
	}

	// The flags of the controllers are known only for the cluster's own API server.
	isOwnServer := server.Name == ""
	if isOwnServer && isForbiddenCrossNamespaceRef(cluster, resource, refPath) {
		problem := objectcheck.Problem{
			Code:   finding.FieldInvalid,
			Path:   slices.Concat(refPath, values.Path{"namespace"}),
			Local:  true,
			Rule:   "names another namespace, which this cluster's Flux refuses because of --no-cross-namespace-refs",
			Remedy: "put a source into namespace " + resource.AppliedNamespace(),
		}
		resource.Report(lowerIfSuspended(cluster.Owners.DeclaredByObject(resource), problem))
		return
	}

	reportMissingSource(cluster.ProviderIndex(server), resource, refPath)
}

// isForbiddenCrossNamespaceRef reports whether a resource refers to a source in another namespace,
// although its controller runs with --no-cross-namespace-refs.
func isForbiddenCrossNamespaceRef(cluster *lint.Cluster, resource lint.Object, refPath values.Path) bool {
	if !cluster.Flux.OwnNamespaceOnly[resource.GetKind()] {
		return false
	}

	sourceNamespace := sourceID(resource, refPath).Namespace
	ownNamespace := resource.AppliedNamespace()
	return sourceNamespace != ownNamespace && !values.Unknown(sourceNamespace+ownNamespace)
}

// reportMissingSource warns of a source that the cluster does not get. Sources can also be created outside the
// repository, so the warning needs a sign of a mistake, such as a source of the same name in another namespace.
func reportMissingSource(index *lint.Index, resource lint.Object, refPath values.Path) {
	source := sourceID(resource, refPath)
	hasKnownName := source.Name != "" && !values.Unknown(source.String())
	if !hasKnownName || !isUserDefinedSource(source) || index.Has(source) {
		return
	}

	closest, hasClosest := index.FindClosestMatch(source, references.IsExactMatch)
	isInOtherNamespace := hasClosest && closest.Evidence == references.OtherNamespace
	if isInOtherNamespace && closest.By.GetNamespace() == "" && !resource.Rendered {
		return // The source gets its own finding, about its missing namespace.
	}

	kind := resource.GetKind()
	rule := fmt.Sprintf("names %s, which this cluster does not get, so the %s is never reconciled", source, kind)
	problem := objectcheck.Problem{Severity: finding.Warning, Code: finding.ReferenceMissing, Path: refPath, Rule: rule}

	switch {
	case hasClosest:
		problem.Note = closest.Hint()
	case source.Name == remote.Bootstrap:
		// The reference almost certainly means flux-system/flux-system, whatever else the cluster has.
		problem.Note = "Flux looks in the namespace of the " + kind + " unless the reference names one"
		resource.Report(problem)
		return
	case hasResolvedChartSource(resource):
		// The chart was found through this source, so the source is in a file that the cluster does not apply.
		problem.Remedy = "list its file in a kustomization that the cluster applies"
	default:
		return
	}

	// The source may come from a part of the cluster that could not be built or rendered.
	if !index.GapMayProvide(source, closest.Evidence) {
		resource.Report(problem)
	}
}

// sourceID identifies the source that a resource refers to. Its namespace defaults to the resource's namespace.
func sourceID(resource lint.Object, refPath values.Path) object.ID {
	ref := values.At(resource.Object, refPath...)
	return object.ID{
		Group: flux.GroupSource, Kind: values.StringAt(ref, "kind"),
		Namespace: cmp.Or(values.StringAt(ref, "namespace"), resource.AppliedNamespace()),
		Name:      values.StringAt(ref, "name"),
	}
}

// isUserDefinedSource reports whether a source is expected to have a manifest. The installer of Flux creates
// flux-system/flux-system, and controllers create HelmCharts and ExternalArtifacts.
func isUserDefinedSource(source object.ID) bool {
	if source.Name == remote.Bootstrap && source.Namespace == remote.Bootstrap {
		return false
	}
	return slices.Contains([]string{"GitRepository", "OCIRepository", "HelmRepository", "Bucket"}, source.Kind)
}

// hasResolvedChartSource reports whether a resource is the manifest of a release whose chart source was found.
func hasResolvedChartSource(resource lint.Object) bool {
	release := resource.Entry.Release
	if resource.Rendered || release == nil || release.GitOps == nil {
		return false
	}
	return release.GitOps.Chart.Unresolved == ""
}
