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

// ReadKustomizationWithCharts returns a kustomization file as a resource, so that the charts in its helmCharts can be
// checked. Its name is its folder. It is false for any other file, and for one without charts.
func ReadKustomizationWithCharts(files fs.FS, name string, options Options) (Resource, bool) {
	r := newRun(files, options)
	if _, ok := r.charted(name); !ok {
		return Resource{}, false
	}
	dir := path.Dir(name)
	return r.chartsIn(r.folder(dir), chartUse{kustomized: r.alone(dir)})[0], true
}

// alone returns the build of a folder with charts that nothing is known to include.
func (r *run) alone(dir string) kustomized {
	b := kustomized{root: r.folder(dir)}
	b.folders, b.err = r.closure(b.root)
	return b
}

func (r *run) charted(name string) (Resource, bool) {
	source, err := r.repository.file(name)
	if err != nil || r.repository.kustomizationFile(path.Dir(name)) != name {
		return Resource{}, false
	}

	roots, err := source.documents()
	if err != nil || len(roots) != 1 {
		return Resource{}, false
	}

	object, err := plainObject(roots[0])
	if err != nil {
		return Resource{}, false
	}

	for key, value := range object { // Kustomize takes any case.
		if strings.EqualFold(key, "helmCharts") {
			object["helmCharts"] = value
		}
	}

	f := r.folder(path.Dir(name))
	if object["helmCharts"] == nil && len(f.inflators) == 0 {
		return Resource{}, false
	}

	tree, dir := r.repository.files.split(f.dir)
	object["apiVersion"], object["metadata"] = types.KustomizationVersion, map[string]any{"name": dir}
	object["repository"] = map[string]any{"url": tree.url, "ref": tree.ref}
	if object["kind"] == types.ComponentKind {
		object["apiVersion"] = types.ComponentVersion
	} else {
		object["kind"] = types.KustomizationKind
	}

	written := f.withInflators(object, writtenIn(source.place(), roots[0]))
	return Resource{Object: object, BuiltBy: tree.Label(dir), Inputs: f.reads, origins: written}, true
}

// chartUse is a build that includes a folder with charts.
type chartUse struct {
	common Resource
	kustomized
	// namespace is that of an overlay which is not part of the build.
	namespace string
}

func (r *run) useCharts(b kustomized, common Resource) {
	for _, f := range b.folders {
		if len(f.charts) > 0 && f.copyOf == "" {
			r.chartUses[f.dir] = append(r.chartUses[f.dir], chartUse{common: common, kustomized: b})
		}
	}
}

// addCharted adds every kustomization file with charts, whatever became of its build: for each
// build that has it, or else once without a cluster.
func (r *run) addCharted() {
	dirs := slices.Sorted(maps.Keys(r.folders))
	namespaces := map[string]string{}
	for _, dir := range dirs {
		r.inheritNamespace(r.folders[dir], "", namespaces)
	}

	for _, dir := range dirs {
		f := r.folders[dir]
		if (len(f.charts) == 0 && f.err == nil) || r.result.Ignored[f.file] {
			continue
		}
		r.addUsedCharts(dir)
		if len(r.chartUses[dir]) == 0 {
			r.addCharts(f, chartUse{kustomized: r.alone(dir), namespace: namespaces[dir]})
		}
	}
}

// addUsedCharts adds the kustomization file of a folder for each build that has it.
func (r *run) addUsedCharts(dir string) {
	for _, use := range r.chartUses[dir] {
		r.addCharts(r.folder(dir), use)
	}
}

func (r *run) addCharts(f *folder, use chartUse) {
	for _, resource := range r.chartsIn(f, use) {
		if use.common.BuiltBy != "" {
			resource.BuiltBy = use.common.BuiltBy
			resource.Inputs = use.inputs
			resource.dir = use.common.dir
		}
		resource.Cluster = use.common.Cluster
		resource.AppliedBy = use.common.AppliedBy
		resource.Source = use.common.Source
		r.result.Resources = append(r.result.Resources, resource)
		r.result.Consumed[f.file] = true
	}
}

// chartsIn returns the kustomization file of a folder for each namespace that a build installs its charts in. Its field
// "transformations" changes with all of that build that may reach their objects.
func (r *run) chartsIn(f *folder, use chartUse) []Resource {
	var namespaces map[string]string
	folders, err := r.closure(use.root)
	if err == nil {
		folders, namespaces = r.byNamespace(folders)
	}

	var out []Resource
	for _, own := range folders {
		if cmp.Or(own.copyOf, own.dir) != f.dir {
			continue
		}

		resource, ok := r.charted(f.file)
		if !ok {
			return nil
		}
		if namespace := cmp.Or(namespaces[own.dir], use.namespace); namespace != "" {
			resource.Object["namespace"] = namespace
		}
		if err == nil {
			resource.Inflation = r.inflation(
				folders,
				own.dir,
				use.common.AppliedBy != nil && use.common.AppliedBy.Assumed,
			)
		}

		digest := use.transformations(f, false)
		resource.Object["transformations"] = hex.EncodeToString(digest[:])
		out = append(out, resource)
	}

	return out
}

// inheritNamespace notes the namespace that the charts of a folder and its bases are installed in:
// their own, or else that of an overlay, the first of several.
func (r *run) inheritNamespace(f *folder, inherited string, namespaces map[string]string) {
	namespace := cmp.Or(f.kustomization.Namespace, inherited)
	if known, visited := namespaces[f.dir]; known != "" || (visited && namespace == "") {
		return
	}
	namespaces[f.dir] = namespace
	for _, dir := range f.bases {
		r.inheritNamespace(r.folder(dir), namespace, namespaces)
	}
}
