package lint

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Index answers whether an object will exist on one API server, and where it comes from. An object can be declared
// by a manifest, or provided by another object, as a cert-manager Certificate provides its Secret.
type Index struct {
	*references.Index
	// Table has the rules for which objects each kind needs and provides.
	Table *references.Table
	// Gaps are the parts of the cluster that could not be built or rendered, and may provide further objects.
	Gaps references.Gaps

	cluster *Cluster
	// objectsByContent maps a manifest to its objects. It has several if releases with equal inputs share a render.
	objectsByContent map[*unstructured.Unstructured][]Object
	// gapOwners maps a gap to the resource that applies its objects.
	gapOwners map[*references.Gap]*Owner
}

// ProviderIndex returns the index of an API server, and builds it on first use.
// The method is not safe for concurrent use, but the returned index is.
func (c *Cluster) ProviderIndex(server *APIServer) *Index {
	if server.index != nil {
		return server.index
	}

	table := c.References()
	index := &Index{
		Index:            table.NewIndex(),
		Table:            table,
		cluster:          c,
		objectsByContent: map[*unstructured.Unstructured][]Object{},
		gapOwners:        map[*references.Gap]*Owner{},
	}

	for _, obj := range server.Objects {
		index.Add(obj.Unstructured, obj.AppliedNamespace())
		index.objectsByContent[obj.Unstructured] = append(index.objectsByContent[obj.Unstructured], obj)
	}

	// Owners need a pass of their own, because they may be generated or be stored on another API server.
	for _, owner := range c.Owners.All {
		if c.APIServerOfOwned(owner) == server {
			index.addCreatedNamespace(owner)
		}
	}

	index.addEntryGaps(server)
	index.addClusterGaps(server)

	server.index = index
	return index
}

// addCreatedNamespace adds the namespace that an owner creates through an option such as CreateNamespace=true.
func (x *Index) addCreatedNamespace(owner *Owner) {
	resource := owner.Object.Unstructured
	if namespace := tools.ForOwner(resource).Destination().Created; namespace != nil {
		x.Insert(references.Provided{ID: references.NamespaceID(namespace.GetName()), By: resource})
		return
	}

	// A HelmRelease cannot create its own namespace in time. The check of the order explains that,
	// so the namespace must not also be reported as missing.
	if flux.CreatesOwnNamespace(resource) {
		x.Insert(references.Provided{ID: references.NamespaceID(owner.Namespace), By: resource})
	}
}

// ProvidingObjects returns the objects of the API server that declare or create a provided object.
func (x *Index) ProvidingObjects(provided references.Provided) []Object {
	return x.objectsByContent[provided.By]
}

// References returns the rules for which objects each kind needs and provides, including the configured providers.
func (t Target) References() *references.Table {
	return references.NewTable(t.Providers...)
}

// IsInKustomizationFolder reports whether a document's file lies in or below a folder with a kustomization file.
func (c *Cluster) IsInKustomizationFolder(doc *repo.Document) bool {
	file, inRepository := c.Snapshot.Inside(doc.File)
	if !inRepository {
		return false
	}

	return FindParentFolderWith(c.Snapshot.Files, file, konfig.RecognizedKustomizationFileNames()...) != ""
}
