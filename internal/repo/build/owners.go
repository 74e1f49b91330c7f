package build

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Unstructured returns the object of a resource, nil for nil.
func (r *Resource) Unstructured() *unstructured.Unstructured {
	if r == nil {
		return nil
	}
	return &unstructured.Unstructured{Object: r.Object}
}

// Root returns the outermost resource that leads to this one.
func (r *Resource) Root() *Resource {
	for r.AppliedBy != nil {
		r = r.AppliedBy
	}
	return r
}

// EntryPoint returns the overlay or the file that holds the root of a resource. It is empty if a
// chart or an operator makes that root.
func (r *Resource) EntryPoint() string {
	root := r.Root()
	if root.BuiltBy == "" && len(root.Inputs) == 1 {
		return root.Inputs[0]
	}
	if root.BuiltBy == root.dir {
		return root.dir
	}
	return ""
}

// Folder returns the one that the build of a resource starts from, empty for none.
func (r *Resource) Folder() string { return r.dir }

// FilesOfOverlays returns all that the overlays at or below a path read, also through their bases and components.
func (r *Result) FilesOfOverlays(name string) map[string]bool {
	out := map[string]bool{}
	r.run.lock.Lock()
	defer r.run.lock.Unlock()
	for _, f := range slices.Collect(maps.Values(r.run.folders)) {
		if f.file == "" || !isBelow(f.file, name) {
			continue
		}
		folders, _ := r.run.closure(f) // A build that fails has read these too.
		for _, included := range folders {
			out[included.file] = true
			for _, read := range included.reads {
				out[read] = true
			}
		}
	}

	delete(out, "")
	return out
}

// ClusterNameOf returns the name that a cluster has if it starts from a folder.
func (r *Result) ClusterNameOf(folder string) string {
	if !r.run.wasAsked(folder) {
		return r.run.repository.files.label(folder)
	}
	return r.run.relative(folder)
}

// APIServer names the one that an owner sends its objects to. It is empty for that of the root, and for nil.
func (r *Resource) APIServer() string {
	for at := r; at != nil; at = at.AppliedBy {
		if name := tools.APIServerOf(at.Unstructured()); name != "" {
			return name
		}
	}
	return ""
}

// Rendered is an Application or ApplicationSet that a chart renders.
type Rendered struct {
	Object map[string]any
	// By is the Application that installs the chart. It is nil for any other release, and Cluster
	// and File are then those of that release.
	By            map[string]any
	Cluster, File string
}

// digestOfOwner is equal for the copies of an Application or ApplicationSet that differ only in
// their labels and namespace.
func digestOfOwner(object map[string]any) memo.Digest {
	return memo.Sum(object["kind"], values.StringAt(object, "metadata", "name"), object["spec"])
}

// followRendered queues what a chart renders, at the position of the resource or file that stands for the chart.
func (r *run) followRendered(rendered Rendered, parent *Resource) {
	resource := &Resource{
		Object:    rendered.Object,
		BuiltBy:   rendered.File,
		Cluster:   rendered.Cluster,
		Inputs:    []string{rendered.File},
		AppliedBy: parent,
	}
	resource.origins = &resourceOrigins{derived: func(values.Path) *origin {
		return &origin{place: place{file: rendered.File}}
	}}
	if parent != nil {
		resource.BuiltBy = parent.name()
		resource.Cluster = parent.Cluster
		resource.Inputs = parent.Inputs
		resource.Assumed = parent.Assumed
		resource.origins.derived = func(values.Path) *origin { return parent.origins.origin(values.Path{"spec"}) }
	}

	r.queue = append(r.queue, func() { r.follow(resource) })
}

// dropTakenOver removes the resources that were built without an owner, if an owner in that cluster
// applies them from the same folder. That is a root which applies itself. An owner counts as the
// same in any folder, since an overlay may include it for the first installation.
func (r *run) dropTakenOver() {
	type source struct {
		cluster, dir, kind, name string
		owner                    memo.Digest
	}
	sourcesOf := func(resource Resource) []source {
		u := resource.Unstructured()
		sources := []source{{cluster: resource.Cluster, dir: resource.dir, kind: u.GetKind(), name: u.GetName()}}
		if resource.AppliesOthers() {
			sources = append(sources, source{cluster: resource.Cluster, owner: digestOfOwner(resource.Object)})
		}
		return sources
	}
	owned := map[source]bool{}
	for _, resource := range r.result.Resources {
		if resource.AppliedBy != nil && resource.dir != "" {
			for _, from := range sourcesOf(resource) {
				owned[from] = true
			}
		}
	}

	isOwned := func(from source) bool { return owned[from] }
	r.result.Resources = slices.DeleteFunc(r.result.Resources, func(resource Resource) bool {
		return resource.AppliedBy == nil && resource.dir != "" && slices.ContainsFunc(sourcesOf(resource), isOwned)
	})
}
