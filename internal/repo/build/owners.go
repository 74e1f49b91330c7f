package build

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// An owner is a resource that applies others, such as a Flux Kustomization or an Argo CD Application.
// Resource.AppliedBy links each resource to its owner. This is unrelated to ownerReferences in Kubernetes.

// Root returns the outermost owner of the resource, or the resource itself if it has no owner.
func (r *Resource) Root() *Resource {
	root := r
	for root.AppliedBy != nil {
		root = root.AppliedBy
	}
	return root
}

// EntryPoint returns the file or the overlay folder that holds the root of the resource.
// It returns "" if a chart or an operator creates that root.
func (r *Resource) EntryPoint() string {
	root := r.Root()
	isFromPlainFile := root.BuiltBy == "" && len(root.Inputs) == 1
	isFromOverlay := root.BuiltBy == root.dir

	switch {
	case isFromPlainFile:
		return root.Inputs[0]
	case isFromOverlay:
		return root.dir
	default:
		return ""
	}
}

// APIServer names the remote API server to which an owner sends its objects.
// It returns "" for the API server that has the root, and for nil.
func (r *Resource) APIServer() string {
	for owner := r; owner != nil; owner = owner.AppliedBy {
		if name := tools.APIServerOf(owner.Unstructured()); name != "" {
			return name
		}
	}
	return ""
}

// Rendered is an Application or ApplicationSet that a chart renders.
type Rendered struct {
	Object map[string]any
	// By is the Application that installs the chart. It is nil for any other kind of release.
	By map[string]any
	// Cluster is the cluster of the release. It is only used if By is nil.
	Cluster string
	// File is the file that defines the release. It is only used if By is nil.
	File string
}

// followRendered queues the build of a resource that a chart renders. The resource has no file of its own, so its
// findings point to the spec of the parent Application, or to the file of the release if parent is nil.
func (r *run) followRendered(rendered Rendered, parent *Resource) {
	resource := &Resource{Object: rendered.Object, AppliedBy: parent, origins: &resourceOrigins{}}

	if parent == nil {
		resource.BuiltBy = rendered.File
		resource.Cluster = rendered.Cluster
		resource.Inputs = []string{rendered.File}
		resource.origins.derived = func(values.Path) *origin { return &origin{file: rendered.File} }
	} else {
		resource.BuiltBy = parent.name()
		resource.Cluster = parent.Cluster
		resource.Inputs = parent.Inputs
		resource.Assumed = parent.Assumed
		resource.origins.derived = func(values.Path) *origin { return parent.origins.origin(values.Path{"spec"}) }
	}

	r.enqueue(func() { r.follow(resource) })
}

// digestOfOwner identifies an owner by its kind, name and spec.
// Copies that differ only in their labels or namespace have the same digest.
func digestOfOwner(object map[string]any) memo.Digest {
	return memo.Sum(object["kind"], values.StringAt(object, "metadata", "name"), object["spec"])
}

// firstVisitOfOwner marks an owner as visited. It returns false if a copy on the same API server was visited before.
func (r *run) firstVisitOfOwner(owner *Resource) bool {
	key := fmt.Sprint(owner.Cluster, " ", owner.AppliedBy.APIServer(), " ", digestOfOwner(owner.Object))
	return r.firstVisit(key)
}

// dropUnownedDuplicates removes each resource without an owner that the same cluster also gets from an owner.
// That happens when a root applies its own folder, which is then built both as an overlay and for the root.
func (r *run) dropUnownedDuplicates() {
	owned := map[duplicateKey]bool{}
	for _, resource := range r.result.Resources {
		if resource.AppliedBy == nil || resource.dir == "" {
			continue
		}
		for _, key := range duplicateKeys(resource) {
			owned[key] = true
		}
	}

	isOwned := func(key duplicateKey) bool { return owned[key] }
	r.result.Resources = slices.DeleteFunc(r.result.Resources, func(resource Resource) bool {
		isFromUnownedOverlay := resource.AppliedBy == nil && resource.dir != ""
		return isFromUnownedOverlay && slices.ContainsFunc(duplicateKeys(resource), isOwned)
	})
}

// duplicateKey identifies a resource within a cluster, either by folder, kind and name, or by ownerDigest.
type duplicateKey struct {
	cluster     string
	dir         string
	kind        string
	name        string
	ownerDigest memo.Digest
}

// duplicateKeys returns the keys of a resource. Two resources are duplicates if they share a key.
func duplicateKeys(resource Resource) []duplicateKey {
	manifest := resource.Unstructured()
	byFolder := duplicateKey{
		cluster: resource.Cluster,
		dir:     resource.dir,
		kind:    manifest.GetKind(),
		name:    manifest.GetName(),
	}
	if !resource.AppliesOthers() {
		return []duplicateKey{byFolder}
	}

	// An owner is the same in any folder, since another overlay may include it for bootstrapping.
	byContent := duplicateKey{cluster: resource.Cluster, ownerDigest: digestOfOwner(resource.Object)}
	return []duplicateKey{byFolder, byContent}
}
