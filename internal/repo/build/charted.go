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
	if object["helmCharts"] == nil {
		return Resource{}, false
	}
	object["apiVersion"], object["metadata"] = types.KustomizationVersion, map[string]any{"name": path.Dir(name)}
	if object["kind"] == types.ComponentKind {
		object["apiVersion"] = types.ComponentVersion
	} else {
		object["kind"] = types.KustomizationKind
	}
	written := &resourceOrigins{marks: r.marks, documents: []*origin{{place: source.place(), at: roots[0], value: roots[0]}}}
	return Resource{Object: object, BuiltBy: path.Dir(name), origins: written}, true
}

// addCharted adds every kustomization file with charts once, whatever became of its build. They belong to no cluster.
func (r *run) addCharted() {
	namespaces := r.namespaces()
	for _, dir := range slices.Sorted(maps.Keys(r.folders)) {
		resource, ok := r.charted(r.folders[dir].file)
		if !ok {
			continue
		}
		if namespace := namespaces[dir]; namespace != "" {
			resource.Object["namespace"] = namespace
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
