package build

import (
	"cmp"
	"path"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
)

// argoRoots sorts the Applications and ApplicationSets that nothing applies into clusters, by their files.
type argoRoots struct {
	// first is the file of the root that led to an object first.
	first map[placed]string
	// sharedFolders are those with a root that collides with one of another folder, and ownFiles collide within their folder.
	sharedFolders, ownFiles map[string]bool
	// parents are the roots that lead to further Applications, by file.
	parents map[string]*Resource
}

// placed is an object on an API server.
type placed struct {
	apiServer string
	id        object.ID
	// folder is that of the root, for collisions within it.
	folder string
}

// placeArgoRoots returns the cluster of each such file that gets a named one. The roots in a folder are for one Argo CD, unless they
// lead to Applications of one name. The folder is a cluster if it holds an app of apps, or if it applies an object that another
// folder applies too. What remains is the cluster without a name.
func (r *run) placeArgoRoots() map[string]string {
	roots := argoRoots{map[placed]string{}, map[string]bool{}, map[string]bool{}, map[string]*Resource{}}
	for _, application := range r.applications {
		roots.addApplication(application)
	}
	for _, resource := range r.result.Resources {
		u := &unstructured.Unstructured{Object: resource.Object}
		if file := resource.looseRootFile(); file != "" && argocd.Tracks(u) && !deploy.IsNamespaceOrCRD(u) && !resource.AppliesOthers() {
			namespace := argocd.DestinationOf(resource.AppliedBy.Unstructured()).Namespace
			roots.add(placed{apiServer: resource.AppliedBy.APIServer(), id: object.IDIn(u, namespace)}, file)
		}
	}
	parents := map[string][]*Resource{}
	for file, root := range roots.parents {
		parents[roots.groupOf(file)] = append(parents[roots.groupOf(file)], root)
	}
	clusters := map[string]string{}
	for _, s := range r.starts {
		if s.resource == nil || !r.finished[s.file] || !argocd.IsOwner(deploy.KindIn(s.resource.Object)) {
			continue
		}
		switch group := roots.groupOf(s.file); {
		case len(parents[group]) == 1:
			clusters[s.file] = r.relative(cmp.Or(r.folderOfApplications(parents[group][0]), group))
		case len(parents[group]) > 1, roots.ownFiles[s.file], roots.sharedFolders[group]:
			clusters[s.file] = r.relative(group)
		}
	}
	return clusters
}

func (a argoRoots) addApplication(application *Resource) {
	file := application.looseRootFile()
	if file == "" || application.Assumed {
		return
	}
	root, isChild := application.Root(), false
	for above := application.AppliedBy; above != nil; above = above.AppliedBy {
		isChild = isChild || deploy.KindIn(above.Object) == argocd.KindApplication
	}
	if isChild && application.Unstructured().GetName() != root.Unstructured().GetName() {
		a.parents[file] = root
	}
	// A root that another one applies too is a copy for the first installation, so the two are not compared.
	name := object.IDIn(application.Unstructured(), "")
	if name.Namespace = ""; isChild {
		name.Namespace = "child"
	}
	a.add(placed{apiServer: application.AppliedBy.APIServer(), id: name}, file)
	inFolder := placed{application.AppliedBy.APIServer(), name, path.Dir(file)}
	if a.first[inFolder] = cmp.Or(a.first[inFolder], file); a.first[inFolder] != file {
		a.ownFiles[file], a.ownFiles[a.first[inFolder]] = true, true
	}
}

func (a argoRoots) add(at placed, file string) {
	a.first[at] = cmp.Or(a.first[at], file)
	if first := a.first[at]; path.Dir(first) != path.Dir(file) {
		a.sharedFolders[path.Dir(first)], a.sharedFolders[path.Dir(file)] = true, true
	}
}

// groupOf is equal for the files whose roots are for one Argo CD.
func (a argoRoots) groupOf(file string) string {
	if a.ownFiles[file] {
		return strings.TrimSuffix(file, path.Ext(file))
	}
	return path.Dir(file)
}

// folderOfApplications returns the folder that an app of apps reads, which names its cluster as the path of Flux's root does.
// It is empty for a chart and for a folder that another root reads too.
func (r *run) folderOfApplications(root *Resource) string {
	folderOf := func(application *Resource) string {
		sources := argosource.Of(application.Object, r.options.Repositories.Open)
		if len(sources) != 1 || !isBuilt(sources[0]) || sources[0].Tree.Key != "" {
			return ""
		}
		return sources[0].Dir
	}
	dir := folderOf(root)
	for _, other := range r.applications {
		if other.AppliedBy == nil && other != root && folderOf(other) == dir {
			return ""
		}
	}
	return dir
}

// looseRootFile returns the file of the root that leads to a resource, if that is one of Argo CD and has no cluster yet.
func (r *Resource) looseRootFile() string {
	root := r.Root()
	if r.Cluster != "" || root.BuiltBy != "" || len(root.Inputs) != 1 || !argocd.IsOwner(deploy.KindIn(root.Object)) {
		return ""
	}
	return root.Inputs[0]
}
