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

// argoRoot is a file or an overlay with Applications or ApplicationSets that nothing in the repository applies.
// Such a root does not say in which cluster it is installed, so that is inferred from the repository's layout.
type argoRoot struct {
	start *startPoint
	// file holds the Applications. For an overlay, it is the kustomization file.
	file string
	// folder contains file.
	folder string
	// environment is the leading part of folder that is named like an environment, such as envs/prod, if any.
	environment string
	// appOfApps is the resource of this root that leads to further Applications, or nil.
	appOfApps *Resource
}

// argoGroup is the key that the roots of one cluster share. The zero value stands for the unnamed cluster.
type argoGroup struct {
	// installation is the file or folder that has an Argo CD of its own, or "" for the rest of the repository.
	installation string
	// hasAppOfApps keeps an app of apps apart from Applications elsewhere, which are most likely leftovers.
	hasAppOfApps bool
	// isPlainOverlay is true for overlays without an app of apps.
	isPlainOverlay bool
}

// assignArgoClusters sorts the Argo CD roots into clusters. It returns the new cluster name of each file or
// overlay whose cluster changes. Roots share one Argo CD unless a collision or the layout separates them.
// Plain files that are not separated and have no app of apps stay in the unnamed cluster.
func (r *run) assignArgoClusters() map[string]string {
	groups := r.groupArgoRoots(r.findArgoRoots())
	r.guesses.Loose = r.findLooseRoots(groups)

	clusters := map[string]string{}
	for group, members := range groups {
		if group == (argoGroup{}) {
			continue
		}

		cluster := r.clusterName(r.argoClusterFolder(group, members))
		for _, root := range members {
			isUnchanged := root.start.isOverlay() && root.start.cluster == cluster
			if !isUnchanged {
				clusters[root.start.name()] = cluster
			}
		}
	}

	return clusters
}

// findArgoRoots returns the Argo CD roots that the current pass has built, by their file or overlay folder.
func (r *run) findArgoRoots() map[string]*argoRoot {
	roots := map[string]*argoRoot{}
	var folders []string
	for _, start := range r.starts {
		if !r.finished[start.name()] || !start.isArgoCD() {
			continue
		}
		file := cmp.Or(start.file, r.repository.kustomizationFile(start.dir))
		roots[start.name()] = &argoRoot{start: start, file: file, folder: path.Dir(file)}
		folders = append(folders, path.Dir(file))
	}

	environments := convention.EnvironmentsOf(folders)
	for _, root := range roots {
		root.environment = environments[root.folder]
	}

	for _, application := range r.applications {
		root := roots[application.EntryPoint()]
		if root == nil || !application.hasParentApplication() {
			continue
		}

		// An Application that only applies itself is not an app of apps.
		outermost := application.Root()
		if application.Unstructured().GetName() != outermost.Unstructured().GetName() {
			root.appOfApps = outermost
		}
	}

	return roots
}

// groupArgoRoots returns the roots of each cluster.
func (r *run) groupArgoRoots(roots map[string]*argoRoot) map[argoGroup][]*argoRoot {
	separated := r.findInstallations(roots)

	hasAppOfApps := map[string]bool{}
	for _, root := range roots {
		if root.appOfApps != nil {
			hasAppOfApps[root.installPath(separated)] = true
		}
	}

	groups := map[argoGroup][]*argoRoot{}
	for _, root := range roots {
		group := argoGroup{
			installation: separated.containing(root.file),
			hasAppOfApps: hasAppOfApps[root.installPath(separated)],
		}
		group.isPlainOverlay = root.start.isOverlay() && !group.hasAppOfApps
		if group.hasAppOfApps || group.isPlainOverlay {
			group.installation = longerPath(group.installation, r.installationByLayout(root))
		}
		groups[group] = append(groups[group], root)
	}

	return groups
}

// installPath returns a path that is equal for roots that are installed together.
// The plain files of a folder go together, unless a collision has separated them.
func (a *argoRoot) installPath(separated installations) string {
	if a.start.isOverlay() || separated[a.file] {
		return a.file
	}
	return a.folder
}

// installationByLayout returns the folder to which the layout confines the cluster of a root,
// such as examples/web or envs/prod. It returns "" if the layout gives no hint.
func (r *run) installationByLayout(root *argoRoot) string {
	if convention.Samples.In(root.folder) {
		return root.folder
	}

	// A file beside a kustomization file is only a root if the kustomization does not list it.
	isUnlisted := !root.start.isOverlay() && r.repository.kustomizationFile(root.folder) != ""
	if isUnlisted {
		return root.folder
	}
	return root.environment
}

// findLooseRoots returns the sorted roots that are kept out of a cluster only because its app of apps
// does not apply them.
func (r *run) findLooseRoots(groups map[argoGroup][]*argoRoot) []string {
	var names []string
	for group, members := range groups {
		appOfAppsGroup := argoGroup{installation: group.installation, hasAppOfApps: true}
		if group.hasAppOfApps || groups[appOfAppsGroup] == nil {
			continue
		}

		for _, root := range members {
			if r.installationByLayout(root) == "" {
				names = append(names, root.start.name())
			}
		}
	}

	slices.Sort(names)
	return names
}

// argoClusterFolder returns the path after which a cluster is named. A single app of apps decides it,
// as the path of the root Kustomization does in Flux. Otherwise it is the common folder of the roots.
func (r *run) argoClusterFolder(group argoGroup, members []*argoRoot) string {
	var withAppOfApps []*argoRoot
	rootsPath := members[0].folder
	for _, root := range members {
		rootsPath = commonFolder(rootsPath, root.folder)
		if root.appOfApps != nil {
			withAppOfApps = append(withAppOfApps, root)
		}
	}

	// A file that is an installation by itself, such as argo/prod.yaml, names the cluster argo/prod.
	if group.installation == members[0].file {
		rootsPath = strings.TrimSuffix(group.installation, path.Ext(group.installation))
	}
	if len(withAppOfApps) != 1 {
		return rootsPath
	}

	root := withAppOfApps[0]
	if root.start.isOverlay() {
		return root.folder
	}
	return cmp.Or(r.exclusiveSourceFolder(root.appOfApps), rootsPath)
}

// exclusiveSourceFolder returns the source folder of an app of apps, or "" if another root reads it too.
func (r *run) exclusiveSourceFolder(appOfApps *Resource) string {
	dir := r.singleSourceFolder(appOfApps)
	for _, other := range r.applications {
		isOtherRoot := other.AppliedBy == nil && other != appOfApps
		if isOtherRoot && r.singleSourceFolder(other) == dir {
			return ""
		}
	}
	return dir
}

// singleSourceFolder returns the folder of this repository that an Application builds.
// It returns "" for a chart, for another repository, and for several sources.
func (r *run) singleSourceFolder(application *Resource) string {
	sources := argosource.Of(application.Object, r.options.Repositories.Open)
	if len(sources) != 1 || !isBuildable(sources[0]) || sources[0].Tree.Key != "" {
		return ""
	}
	return sources[0].Dir
}

// isArgoCD reports whether the start point is an Application or ApplicationSet.
// An overlay counts if it includes such a resource and no Flux resource that applies others.
func (s *startPoint) isArgoCD() bool {
	if !s.isOverlay() {
		return argocd.IsOwner(deploy.KindIn(s.resource.Object))
	}

	resources := copyWithout(s.included, (*startPoint).isOverlay)
	return len(resources) > 0 && every(resources, (*startPoint).isArgoCD)
}

// hasParentApplication reports whether an Application applies the resource, directly or indirectly.
func (r *Resource) hasParentApplication() bool {
	for owner := r.AppliedBy; owner != nil; owner = owner.AppliedBy {
		if deploy.KindIn(owner.Object) == argocd.KindApplication {
			return true
		}
	}
	return false
}
