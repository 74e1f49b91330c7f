package build

import (
	"cmp"
	"encoding/hex"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"
)

// ReadKustomizationWithCharts returns a kustomization file as a Resource, so that the caller can render and check
// the charts in its helmCharts. The resource is named after its folder.
// The second result is false if the file is not a kustomization file or has no charts.
func ReadKustomizationWithCharts(files fs.FS, name string, options Options) (Resource, bool) {
	r := newRun(files, options)
	if _, ok := r.readChartKustomization(name); !ok {
		return Resource{}, false
	}

	dir := path.Dir(name)
	resources := r.chartKustomizations(r.folder(dir), chartUse{build: r.standaloneBuild(dir)})
	return resources[0], true
}

// chartUse is a build that includes a folder with charts. Each use can transform the charts differently.
type chartUse struct {
	build folderBuild
	// provenance holds the cluster and the owner of the build. It is zero if no build includes the folder.
	provenance Resource
	// fallbackNamespace comes from an overlay that is not part of the build.
	fallbackNamespace string
}

// recordChartUses remembers the build for each of its folders that has charts.
func (r *run) recordChartUses(build folderBuild, provenance Resource) {
	for _, f := range build.folders {
		if len(f.charts) > 0 && f.copyOf == "" {
			r.chartUses[f.dir] = append(r.chartUses[f.dir], chartUse{build: build, provenance: provenance})
		}
	}
}

// addChartKustomizations adds every kustomization file with charts to the result, even if its build failed.
// A file is added for each build that includes it, or else once without a cluster.
func (r *run) addChartKustomizations() {
	dirs := slices.Sorted(maps.Keys(r.folders))
	namespaces := map[string]string{}
	for _, dir := range dirs {
		r.propagateNamespace(r.folders[dir], "", namespaces)
	}

	for _, dir := range dirs {
		f := r.folders[dir]
		mayHaveCharts := len(f.charts) > 0 || f.err != nil
		if !mayHaveCharts || r.result.Ignored[f.file] {
			continue
		}

		r.addChartUses(dir)
		if len(r.chartUses[dir]) == 0 {
			r.addChartUse(f, chartUse{build: r.standaloneBuild(dir), fallbackNamespace: namespaces[dir]})
		}
	}
}

// propagateNamespace fills in the namespace for the charts of a folder and of its bases.
// A folder without its own namespace inherits one from the first overlay that has one.
func (r *run) propagateNamespace(f *folder, inherited string, namespaces map[string]string) {
	namespace := cmp.Or(f.kustomization.Namespace, inherited)
	current, visited := namespaces[f.dir]
	if current != "" {
		return
	}
	if visited && namespace == "" {
		return
	}

	namespaces[f.dir] = namespace
	for _, dir := range f.bases {
		r.propagateNamespace(r.folder(dir), namespace, namespaces)
	}
}

// standaloneBuild collects the folders for an overlay that no known build includes. It does not build the overlay.
func (r *run) standaloneBuild(dir string) folderBuild {
	root := r.folder(dir)
	folders, err := r.closure(root)
	return folderBuild{root: root, folders: folders, err: err}
}

// addChartUses adds the kustomization file of a folder for each build that includes it.
func (r *run) addChartUses(dir string) {
	for _, use := range r.chartUses[dir] {
		r.addChartUse(r.folder(dir), use)
	}
}

// addChartUse adds the kustomization file of a folder with the cluster and the owner of one build.
func (r *run) addChartUse(f *folder, use chartUse) {
	for _, resource := range r.chartKustomizations(f, use) {
		resource.Cluster = use.provenance.Cluster
		resource.AppliedBy = use.provenance.AppliedBy
		resource.Source = use.provenance.Source
		if use.provenance.BuiltBy != "" {
			resource.BuiltBy = use.provenance.BuiltBy
			resource.Inputs = use.build.inputs
			resource.dir = use.provenance.dir
		}

		r.result.Resources = append(r.result.Resources, resource)
		r.result.Consumed[f.file] = true
	}
}

// chartKustomizations returns the kustomization file of a folder once for each namespace
// in which a build installs its charts.
func (r *run) chartKustomizations(f *folder, use chartUse) []Resource {
	// The charts are still checked if the build around them cannot be prepared.
	folders, err := r.closure(use.build.root)
	canBuild := err == nil

	var namespaces map[string]string
	if canBuild {
		folders, namespaces = r.byNamespace(folders)
	}

	owner := use.provenance.AppliedBy
	isOwnerAssumed := owner != nil && owner.Assumed

	var resources []Resource
	for _, instance := range folders {
		originalDir := cmp.Or(instance.copyOf, instance.dir)
		if originalDir != f.dir {
			continue
		}

		resource, ok := r.readChartKustomization(f.file)
		if !ok {
			return nil
		}
		if namespace := cmp.Or(namespaces[instance.dir], use.fallbackNamespace); namespace != "" {
			resource.Object["namespace"] = namespace
		}
		if canBuild {
			resource.Inflation = r.newInflation(folders, instance.dir, isOwnerAssumed)
		}

		// This field makes the resource differ between revisions if the build may treat the charts differently.
		digest := use.build.transformationsDigest(f, anyKind)
		resource.Object["transformations"] = hex.EncodeToString(digest[:])
		resources = append(resources, resource)
	}

	return resources
}

// readChartKustomization converts a kustomization file with charts to a Resource.
// It returns false for any other file.
func (r *run) readChartKustomization(name string) (Resource, bool) {
	source, err := r.repository.file(name)
	if err != nil || r.repository.kustomizationFile(path.Dir(name)) != name {
		return Resource{}, false
	}

	documents, err := source.documents()
	if err != nil || len(documents) != 1 {
		return Resource{}, false
	}

	content, err := plainObject(documents[0])
	if err != nil {
		return Resource{}, false
	}

	// Kustomize ignores the case of field names.
	for key, value := range content {
		if strings.EqualFold(key, "helmCharts") {
			content["helmCharts"] = value
		}
	}

	f := r.folder(path.Dir(name))
	if content["helmCharts"] == nil && len(f.inflators) == 0 {
		return Resource{}, false
	}

	// A kustomization file may omit its type and name, but a Resource needs both.
	tree, dir := r.repository.files.split(f.dir)
	content["metadata"] = map[string]any{"name": dir}
	content["repository"] = map[string]any{"url": tree.url, "ref": tree.ref}
	if content["kind"] == types.ComponentKind {
		content["apiVersion"] = types.ComponentVersion
	} else {
		content["apiVersion"] = types.KustomizationVersion
		content["kind"] = types.KustomizationKind
	}

	content["generators"] = f.inflatorConfigs()
	origins := f.originsWithInflators(writtenIn(source.place(), documents[0]))
	return Resource{Object: content, BuiltBy: tree.Label(dir), Inputs: f.reads, origins: origins}, true
}
