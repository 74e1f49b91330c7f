package build

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"
)

// Charted returns a kustomization file as a resource, so that the charts in its helmCharts can be checked. Its name is its folder. It is
// false for any other file, and for one without charts.
func Charted(files fs.FS, name string) (Resource, bool) {
	return newRun(files, Options{}).charted(name)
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
	object["repository"], object["patches"] = map[string]any{"url": tree.url, "ref": tree.ref}, f.chartPatches()
	if object["kind"] == types.ComponentKind {
		object["apiVersion"] = types.ComponentVersion
	} else {
		object["kind"] = types.KustomizationKind
	}
	written := f.withInflators(object, writtenIn(source.place(), roots[0]))
	return Resource{Object: object, BuiltBy: tree.Label(dir), Inputs: f.reads, origins: written}, true
}

// chartUse is a build of an Application that includes a folder with charts.
type chartUse struct {
	common Resource
	// folders are all those of the build, its root first.
	folders []*folder
}

func (r *run) useCharts(b kustomized, common Resource) {
	for _, f := range b.folders {
		if len(f.charts) > 0 {
			r.chartUses[f.dir] = append(r.chartUses[f.dir], chartUse{common, b.folders})
		}
	}
}

// addCharted adds every kustomization file with charts, whatever became of its build: for each Application that has it, or else once
// without a cluster.
func (r *run) addCharted() {
	dirs := slices.Sorted(maps.Keys(r.folders))
	namespaces := map[string]string{}
	for _, dir := range dirs {
		r.inheritNamespace(r.folders[dir], "", namespaces)
	}
	for _, dir := range dirs {
		f := r.folders[dir]
		if len(f.charts) == 0 && f.err == nil || r.result.Ignored[f.file] {
			continue
		}
		for _, use := range r.chartUses[dir] {
			own := map[string]string{}
			r.inheritNamespace(use.folders[0], "", own)
			r.addCharts(f, own[dir], use)
		}
		if len(r.chartUses[dir]) == 0 {
			r.addCharts(f, namespaces[dir], chartUse{})
		}
	}
}

func (r *run) addCharts(f *folder, namespace string, use chartUse) {
	resource, ok := r.charted(f.file)
	if !ok {
		return
	}
	if namespace != "" {
		resource.Object["namespace"] = namespace
	}
	if keys := laterKeys(f, r.foldersAround(f, use)); len(keys) > 0 {
		resource.Object["patchedLater"] = keys
	}
	if len(use.folders) > 0 { // Otherwise it is not known which overlay labels the objects.
		r.addChartLabels(&resource, use.folders[0], f.dir)
	}
	resource.Cluster, resource.AppliedBy, resource.Source = use.common.Cluster, use.common.AppliedBy, use.common.Source
	r.result.Resources = append(r.result.Resources, resource)
	r.result.Consumed[f.file] = true
}

// inheritNamespace notes the namespace that the charts of a folder and its bases are installed in: their own, or else that of an
// overlay, the first of several.
func (r *run) inheritNamespace(f *folder, inherited string, namespaces map[string]string) {
	namespace := cmp.Or(f.kustomization.Namespace, inherited)
	if namespace == "" || namespaces[f.dir] != "" {
		return
	}
	namespaces[f.dir] = namespace
	for _, dir := range f.bases {
		r.inheritNamespace(r.folder(dir), namespace, namespaces)
	}
}

// chartPatches returns the patches of a folder with their text, each with a target: they may be meant for other resources than a chart's.
func (f *folder) chartPatches() []any {
	var out []any
	if f.err != nil {
		return nil
	}
	f = optionalPatches([]*folder{f})[0]
	for _, patch := range f.kustomization.Patches {
		patch.Patch, patch.Path = string(f.copied[patch.Path].text), ""
		var entry map[string]any
		if convert(patch, &entry) == nil {
			out = append(out, entry)
		}
	}
	return out
}
