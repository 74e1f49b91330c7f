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

// addCharted adds every kustomization file with charts once, whatever became of its build. They belong to no cluster.
func (r *run) addCharted() {
	namespaces := r.namespaces()
	for _, dir := range slices.Sorted(maps.Keys(r.folders)) {
		if f := r.folders[dir]; len(f.charts) == 0 && f.err == nil || r.result.Ignored[f.file] {
			continue
		}
		resource, ok := r.charted(r.folders[dir].file)
		if !ok {
			continue
		}
		if namespace := namespaces[dir]; namespace != "" {
			resource.Object["namespace"] = namespace
		}
		if keys := r.laterKeys(r.folders[dir]); len(keys) > 0 {
			resource.Object["patchedLater"] = keys
		}
		r.result.Resources = append(r.result.Resources, resource)
		r.result.Consumed[r.folders[dir].file] = true
	}
}

// namespaces returns the namespace that the charts of each folder are installed in: its own, or else that of an overlay, the first of
// several.
func (r *run) namespaces() map[string]string {
	out := map[string]string{}
	var hand func(f *folder, inherited string)
	hand = func(f *folder, inherited string) {
		namespace := cmp.Or(f.kustomization.Namespace, inherited)
		if namespace == "" || out[f.dir] != "" {
			return
		}
		out[f.dir] = namespace
		for _, dir := range f.bases {
			hand(r.folder(dir), namespace)
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(r.folders)) {
		hand(r.folders[dir], "")
	}
	return out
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
