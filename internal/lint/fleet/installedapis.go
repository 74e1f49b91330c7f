package fleet

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// WithInstalledAPIs wraps targetOf so that each target also serves the CRDs among the manifests of its cluster.
// A chart that tests .Capabilities.APIVersions, for example before it adds a ServiceMonitor, then renders the same
// objects as it does in the cluster.
func WithInstalledAPIs(
	snapshot *repo.Snapshot,
	targetOf func(cluster string) lint.Target,
) func(cluster string) lint.Target {
	apisByCluster := findInstalledAPIs(snapshot.Documents)

	return func(cluster string) lint.Target {
		target := targetOf(cluster)
		if len(apisByCluster[cluster]) == 0 {
			return target
		}

		apis := slices.Concat(target.Capabilities.APIVersions, apisByCluster[cluster])
		slices.Sort(apis)
		target.Capabilities.APIVersions = slices.Compact(apis)
		return target
	}
}

// findInstalledAPIs returns, by cluster, the APIs that the applied CRDs define.
// Like Helm, it lists each API both as "group/version" and as "group/version/Kind".
func findInstalledAPIs(documents []*repo.Document) map[string][]string {
	apisByCluster := map[string][]string{}
	for _, doc := range documents {
		if !definition.IsCRD(&doc.Unstructured) || !isAppliedToOwnCluster(doc) {
			continue
		}

		crd := definition.ReadCRD(&doc.Unstructured)
		if crd == nil {
			continue
		}

		for _, version := range crd.Versions {
			apiVersion := crd.Kind.Group + "/" + version.Name
			apisByCluster[doc.Cluster] = append(apisByCluster[doc.Cluster], apiVersion, apiVersion+"/"+crd.Kind.Kind)
		}
	}

	return apisByCluster
}

// isAppliedToOwnCluster reports whether Flux or Argo CD applies a document to its cluster, and not to a remote one.
func isAppliedToOwnCluster(doc *repo.Document) bool {
	applier := doc.AppliedBy()
	return doc.Cluster != "" && applier != nil && applier.APIServer() == ""
}
