package lint

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// References returns the table of what objects need and provide, with the providers that the configuration declares.
func (t Target) References() *references.Table { return references.NewTable(t.Providers...) }

// Index finds what provides an object on one API server, and what may do so without being known.
type Index struct {
	*references.Index
	Table *references.Table
	Gaps  references.Gaps

	cluster *Cluster
	// objects has several items for an object that releases with equal inputs share.
	objects map[*unstructured.Unstructured][]Object
	owners  map[*references.Gap]*Owner
}

// ProviderIndex returns the index of an API server. It is not safe for concurrent use, but the index is.
func (c *Cluster) ProviderIndex(at *APIServer) *Index {
	if at.index != nil {
		return at.index
	}

	table := c.References()
	x := &Index{Index: table.NewIndex(), Table: table, cluster: c, objects: map[*unstructured.Unstructured][]Object{}}
	for _, o := range at.Objects {
		x.Add(o.Unstructured, o.AppliedNamespace())
		x.objects[o.Unstructured] = append(x.objects[o.Unstructured], o)
	}

	// The resource of an owner may be generated, or be on another API server.
	for _, o := range c.Owners.All {
		resource := o.Object.Unstructured
		switch created := tools.ForOwner(resource).Destination().Created; {
		case c.APIServerOfOwned(o) != at:
		case created != nil:
			x.Insert(references.Provided{ID: references.NamespaceID(created.GetName()), By: resource})
		case flux.CreatesOwnNamespace(resource): // That is too late for the resource, which the check of the order explains.
			x.Insert(references.Provided{ID: references.NamespaceID(o.Namespace), By: resource})
		}
	}

	x.addGaps(at)
	at.index = x
	return x
}

// ProvidingObjects returns the objects of the API server that something is provided by.
func (x *Index) ProvidingObjects(p references.Provided) []Object { return x.objects[p.By] }

// IsInKustomizationFolder reports whether a file lies in or below the folder of a kustomization.
func (c *Cluster) IsInKustomizationFolder(d *repo.Document) bool {
	name, inside := c.Snapshot.Inside(d.File)
	return inside && FindParentFolderWith(c.Snapshot.Files, name, konfig.RecognizedKustomizationFileNames()...) != ""
}
