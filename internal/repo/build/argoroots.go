package build

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// argoRoot is a file or an overlay with Applications or ApplicationSets that nothing applies.
type argoRoot struct {
	start *start
	// file is the kustomization file for an overlay, and folder holds it.
	file, folder string
	// environment is the part of the folder's path that is named like one, if any.
	environment string
	// parent is the resource that leads to further Applications, nil for none.
	parent *Resource
}

func (a *argoRoot) isOverlay() bool { return a.start.resource == nil }

// argoGroup is equal for the roots that are for one Argo CD.
type argoGroup struct {
	// installation is the folder or file that is set apart from the others, empty for the rest of the repository.
	installation string
	// Beside an app of apps, other Applications are most likely leftovers, and do not join it.
	withParent, overlays bool
}

// placeArgoRoots returns the cluster of each root that gets another one than it has, by its file or
// overlay. Roots are for one Argo CD unless something sets them apart. Files without an app of apps
// then stay in the cluster without a name.
func (r *run) placeArgoRoots() map[string]string {
	roots := r.argoRoots()
	apart := r.installations(roots)
	unitOf := func(root *argoRoot) string {
		if root.isOverlay() || apart[root.file] {
			return root.file
		}
		return root.folder
	}
	withParent := map[string]bool{}
	for _, root := range roots {
		withParent[unitOf(root)] = withParent[unitOf(root)] || root.parent != nil
	}

	groups := map[argoGroup][]*argoRoot{}
	for _, root := range roots {
		group := argoGroup{installation: innermost(root.file, apart), withParent: withParent[unitOf(root)]}
		group.overlays = root.isOverlay() && !group.withParent
		if group.withParent || group.overlays {
			group.installation = longer(group.installation, r.apartByName(root))
		}
		groups[group] = append(groups[group], root)
	}

	r.guesses.Loose = r.looseRoots(groups)
	clusters := map[string]string{}
	for group, members := range groups {
		if group == (argoGroup{}) {
			continue
		}
		name := r.relative(r.folderOfCluster(group, members))
		for _, root := range members {
			if !root.isOverlay() || name != root.start.cluster {
				clusters[root.start.name()] = name
			}
		}
	}

	return clusters
}

// looseRoots returns the roots that only an app of apps beside them keeps out of its cluster.
func (r *run) looseRoots(groups map[argoGroup][]*argoRoot) (names []string) {
	for group, members := range groups {
		if group.withParent || groups[argoGroup{installation: group.installation, withParent: true}] == nil {
			continue
		}
		for _, root := range members {
			if r.apartByName(root) == "" {
				names = append(names, root.start.name())
			}
		}
	}
	slices.Sort(names)
	return names
}

// argoRoots returns the roots that this pass has built, by their file or overlay.
func (r *run) argoRoots() map[string]*argoRoot {
	roots := map[string]*argoRoot{}
	var folders []string
	for _, s := range r.starts {
		if !r.finished[s.name()] || !s.isOfArgoCD() {
			continue
		}
		file := cmp.Or(s.file, r.repository.kustomizationFile(s.dir))
		roots[s.name()] = &argoRoot{start: s, file: file, folder: path.Dir(file)}
		folders = append(folders, path.Dir(file))
	}

	environments := convention.EnvironmentsOf(folders)
	for _, root := range roots {
		root.environment = environments[root.folder]
	}

	for _, application := range r.applications {
		root := roots[application.EntryPoint()]
		top := application.Root()
		if root != nil && application.isChild() &&
			application.Unstructured().GetName() != top.Unstructured().GetName() {
			root.parent = top
		}
	}

	return roots
}

// isOfArgoCD reports whether the start is an Application or ApplicationSet, or an overlay with some
// and with no resource of Flux.
func (s *start) isOfArgoCD() bool {
	if s.resource != nil {
		return argocd.IsOwner(deploy.KindIn(s.resource.Object))
	}
	resources := slices.DeleteFunc(slices.Clone(s.leads), func(lead *start) bool { return lead.resource == nil })
	return len(resources) > 0 && every(resources, (*start).isOfArgoCD)
}

// isChild reports whether an Application leads to the resource.
func (r *Resource) isChild() bool {
	for above := r.AppliedBy; above != nil; above = above.AppliedBy {
		if deploy.KindIn(above.Object) == argocd.KindApplication {
			return true
		}
	}
	return false
}

// apartByName returns the folder or file that a root shares its cluster within, as far as the layout tells.
func (r *run) apartByName(root *argoRoot) string {
	switch {
	case convention.Samples.In(root.folder):
		return root.folder
	case !root.isOverlay() && r.repository.kustomizationFile(root.folder) != "": // Its folder does not list it.
		return root.folder
	}
	return root.environment
}

// folderOfCluster returns what a cluster is named after: the folder that its only app of apps
// reads, or else the one of its roots.
func (r *run) folderOfCluster(group argoGroup, members []*argoRoot) string {
	var parents []*argoRoot
	folder := members[0].folder
	for _, root := range members {
		folder = commonFolder(folder, root.folder)
		if root.parent != nil {
			parents = append(parents, root)
		}
	}

	if group.installation == members[0].file {
		folder = strings.TrimSuffix(group.installation, path.Ext(group.installation))
	}

	switch {
	case len(parents) != 1:
		return folder
	case parents[0].isOverlay():
		return parents[0].folder
	}

	return cmp.Or(r.folderOfApplications(parents[0].parent), folder)
}

// folderOfApplications returns the folder that an app of apps reads, which names its cluster as the
// path of Flux's root does. It is empty for a chart and for a folder that another root reads too.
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

// innermost returns the longest of some paths that is or holds a file, empty for none.
func innermost(file string, paths map[string]bool) (found string) {
	for name := range paths {
		if isBelow(file, name) {
			found = longer(found, name)
		}
	}
	return found
}

func longer(a, b string) string {
	if len(b) > len(a) {
		return b
	}
	return a
}

func commonFolder(a, b string) string {
	for !isBelow(b, a) {
		a = path.Dir(a)
	}
	return a
}
