package changechecks

import (
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// crdIndex finds the CRDs that one revision applies, by the kind that they define.
// A kind has several CRDs if it is used in several clusters, or if more than one chart ships it.
type crdIndex map[schema.GroupKind][]appliedCRD

// appliedCRD is a parsed CRD with the node that says where and by whom it is applied.
type appliedCRD struct {
	*definition.CRD
	node *compare.Node
}

// indexCRDs returns the readable CRDs that a revision may apply.
func indexCRDs(revision *compare.Side) crdIndex {
	index := crdIndex{}
	for _, node := range revision.Nodes {
		if node.Kind != deploy.KindCRD || !node.MayBeApplied() {
			continue
		}

		if crd := definition.ReadCRD(node.Unstructured); crd != nil {
			index[crd.Kind] = append(index[crd.Kind], appliedCRD{CRD: crd, node: node})
		}
	}

	return index
}

// findFor returns the CRDs of a custom resource on its API server. It prefers the CRDs of the resource's own cluster.
func (index crdIndex) findFor(resource *compare.Node) []appliedCRD {
	var onServer []appliedCRD
	for _, crd := range index[resource.ID.GroupKind] {
		if crd.node.SharesAPIServer(resource) {
			onServer = append(onServer, crd)
		}
	}

	inSameCluster := func(crd appliedCRD) bool { return crd.node.Cluster() == resource.Cluster() }
	return compare.FilterOrAll(onServer, inSameCluster)
}

// findServing returns a CRD that serves the version of a custom resource, or nil.
func (index crdIndex) findServing(resource *compare.Node) *compare.Node {
	for _, crd := range index.findFor(resource) {
		if _, served := crd.Version(resource.GroupVersionKind().Version); served {
			return crd.node
		}
	}

	return nil
}

// schemaFor returns the compiled schema of a version. It returns nil if that version is not served or does not compile.
func (crd appliedCRD) schemaFor(versionName string) *definition.Set {
	served, found := crd.Version(versionName)
	if !found {
		return nil
	}

	compiled, _ := served.Compiled() // The check of the CRD itself reports the error.
	return compiled
}
