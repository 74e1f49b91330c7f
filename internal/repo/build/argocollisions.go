package build

import (
	"cmp"
	"maps"
	"path"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// findInstallations returns the files and folders that each belong to an Argo CD installation of their own.
//
// The Applications of different clusters often all have the destination "in-cluster", so only collisions tell
// them apart. For example, if staging/web.yaml and production/web.yaml both define the Application "web",
// the two folders cannot be for one Argo CD.
func (r *run) findInstallations(roots map[string]*argoRoot) installations {
	found := installations{}
	r.separateByApplicationName(roots, found)
	r.separateByAppliedObjects(roots, found)
	return found
}

// separateByApplicationName separates the roots that lead to Applications of the same name.
func (r *run) separateByApplicationName(roots map[string]*argoRoot, found installations) {
	for files := range r.indexApplications(roots).collisions() {
		folders := pathPair{first: path.Dir(files.first), second: path.Dir(files.second)}
		if folders.first != folders.second {
			found.separate(folders)
		} else if r.repository.kustomizationFile(folders.first) == "" {
			found.separate(files)
		}
	}
}

// separateByAppliedObjects separates two folders that apply the same object, if their names suggest different
// environments or if one is mostly a copy. Any other collision is taken for a mistake within one cluster.
func (r *run) separateByAppliedObjects(roots map[string]*argoRoot, found installations) {
	environments := map[string]string{}
	for _, root := range roots {
		environments[root.folder] = root.environment
	}

	applied := r.indexAppliedObjects(roots)
	isCopy := applied.findCopies()

	var copies []pathPair
	for folders := range applied.collisions() {
		environmentsDiffer := environments[folders.first] != environments[folders.second]
		onlyOneIsSample := convention.Samples.In(folders.first) != convention.Samples.In(folders.second)
		if environmentsDiffer || onlyOneIsSample {
			found.separate(folders)
		} else if isCopy[folders.first] || isCopy[folders.second] {
			copies = append(copies, folders)
		}
	}

	// Being a copy is weak evidence. It only counts for folders that are still together, and is reported as a guess.
	copies = slices.DeleteFunc(copies, func(folders pathPair) bool {
		return found.containing(folders.first) != found.containing(folders.second)
	})
	for _, folders := range copies {
		found.separate(folders)
		r.guesses.Repeated = append(r.guesses.Repeated, folders.first, folders.second)
	}

	slices.Sort(r.guesses.Repeated)
	r.guesses.Repeated = slices.Compact(r.guesses.Repeated)
}

// indexApplications maps the name of each Application to the files of the roots that lead to it.
func (r *run) indexApplications(roots map[string]*argoRoot) rootIndex {
	applications := rootIndex{}
	for _, application := range r.applications {
		root := roots[application.EntryPoint()]
		if root == nil || application.Assumed {
			continue
		}

		// A root that another Application applies too is a copy for bootstrapping.
		// A made-up namespace keeps the two from colliding.
		id := object.ID{Name: application.Unstructured().GetName()}
		if application.hasParentApplication() {
			id.Namespace = "child"
		}
		applications.add(serverObject{apiServer: application.AppliedBy.APIServer(), id: id}, root.file)
	}

	return applications
}

// indexAppliedObjects maps each applied object to the folders of the roots that lead to it.
// It returns nil if all roots are in one folder, since nothing can collide then.
func (r *run) indexAppliedObjects(roots map[string]*argoRoot) rootIndex {
	folders := map[string]bool{}
	for _, root := range roots {
		folders[root.folder] = true
	}
	if len(folders) < 2 {
		return nil
	}

	applied := rootIndex{}
	for _, resource := range r.result.Resources {
		applied.addResource(resource, roots)
	}

	// Plain manifests of directory sources may be listed by file only.
	for name, resource := range r.result.Files {
		source, err := r.repository.file(name)
		if err != nil || resource.AppliedBy == nil {
			continue
		}
		for _, manifest := range source.objects(hasKind) {
			resource.Object = manifest.object
			applied.addResource(resource, roots)
		}
	}

	for _, application := range r.applications {
		for _, source := range argosource.Of(application.Object, r.options.Repositories.Open) {
			if source.Tool == argosource.Helm {
				applied.addResource(Resource{Object: chartStandIn(source), AppliedBy: application}, roots)
			}
		}
	}

	return applied
}

// chartStandIn returns one object that stands for all objects of a chart, which this package does not render.
func chartStandIn(source argosource.Source) map[string]any {
	chart := &unstructured.Unstructured{Object: map[string]any{"kind": "Chart"}}
	chart.SetName(cmp.Or(values.StringAt(source.Spec, "chart"), path.Base(source.Dir)))
	return chart.Object
}

// installations is the set of files and folders that each belong to an Argo CD of their own.
type installations map[string]bool

// pathPair is two files or two folders whose roots collide.
type pathPair struct {
	first, second string
}

// separate puts two paths into different installations, at the level where the paths diverge.
// For argo/eu/apps and argo/us/apps, it adds argo/eu and argo/us.
func (s installations) separate(paths pathPair) {
	parent := commonFolder(paths.first, paths.second)
	for _, name := range []string{paths.first, paths.second} {
		if name != parent {
			s[childTowards(parent, name)] = true
		}
	}
}

// containing returns the innermost installation that is or contains a path, or "" if there is none.
func (s installations) containing(name string) string {
	innermost := ""
	for installation := range s {
		if isAtOrBelow(name, installation) {
			innermost = longerPath(innermost, installation)
		}
	}
	return innermost
}

// serverObject identifies an object on one API server.
type serverObject struct {
	apiServer string
	id        object.ID
}

// rootIndex maps each object to the set of root files or root folders that lead to it.
type rootIndex map[serverObject]map[string]bool

func (x rootIndex) add(key serverObject, rootPath string) {
	if x[key] == nil {
		x[key] = map[string]bool{}
	}
	x[key][rootPath] = true
}

// addResource indexes a resource under the folder of its root. It leaves out Namespaces, CRDs,
// resources that apply others, and objects that Argo CD does not track.
func (x rootIndex) addResource(resource Resource, roots map[string]*argoRoot) {
	manifest := resource.Unstructured()
	root := roots[resource.EntryPoint()]
	if root == nil || !argocd.IsTracked(manifest) || deploy.IsNamespaceOrCRD(manifest) || resource.AppliesOthers() {
		return
	}

	namespace := argocd.DestinationOf(resource.AppliedBy.Unstructured()).Namespace
	key := serverObject{apiServer: resource.AppliedBy.APIServer(), id: object.IDIn(manifest, namespace)}
	x.add(key, root.folder)
}

// collisions returns pairs of paths that lead to the same object. It only pairs paths that are adjacent
// in sorted order, which is enough to find every folder in which the paths diverge.
func (x rootIndex) collisions() map[pathPair]bool {
	pairs := map[pathPair]bool{}
	for _, rootPaths := range x {
		sorted := slices.Sorted(maps.Keys(rootPaths))
		for i := 1; i < len(sorted); i++ {
			pairs[pathPair{first: sorted[i-1], second: sorted[i]}] = true
		}
	}
	return pairs
}

// findCopies returns the paths that share at least two objects, and more than half of their objects, with others.
func (x rootIndex) findCopies() map[string]bool {
	total := map[string]int{}
	colliding := map[string]int{}
	for _, rootPaths := range x {
		for rootPath := range rootPaths {
			total[rootPath]++
			if len(rootPaths) > 1 {
				colliding[rootPath]++
			}
		}
	}

	isCopy := map[string]bool{}
	for rootPath, count := range colliding {
		isCopy[rootPath] = count > 1 && 2*count > total[rootPath]
	}
	return isCopy
}
