package build

import (
	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// inflates takes an entry of generators out of the build if it holds only
// HelmChartInflationGenerators. The entry is a file, a folder that builds them, or their text.
func (w *rewriter) inflates(i int, entry, file string, roots []*nodes.Node) bool {
	var found []built
	var reads []string
	at := w.written("generators", index(i)).within()
	if dir, ok := resolve(w.folder.dir, entry); ok && w.repository.kustomizationFile(dir) != "" {
		var folders []*folder
		found, folders, _ = w.kustomize(w.planner.folder(dir)) // The caller names an entry that gives nothing.
		for _, f := range folders {
			reads = append(reads, f.reads...)
		}
	} else if file != "" {
		at = w.repository.known[file].place()
		reads = []string{file}
	}

	for _, root := range roots {
		if object, err := plainObject(root); err == nil {
			found = append(found, built{shared{object: object}, writtenIn(at, root)})
		}
	}

	if len(found) == 0 || !every(found, func(b built) bool {
		return b.object["apiVersion"] == "builtin" && b.object["kind"] == "HelmChartInflationGenerator"
	}) {
		return false
	}

	w.folder.reads = append(w.folder.reads, reads...)
	for _, b := range found {
		field := "generators[" + index(len(w.folder.inflators)) + "]"
		w.folder.charts = append(w.folder.charts, chartEntry{name: values.StringAt(b.object, "name"), field: field})
		w.folder.inflators = append(w.folder.inflators, b)
	}

	return true
}

// withInflators replaces the generators of a kustomization by the settings of those that render
// charts, and returns its new origins.
func (f *folder) withInflators(kustomization map[string]any, written *resourceOrigins) *resourceOrigins {
	settings := make([]any, len(f.inflators))
	for i, inflator := range f.inflators {
		settings[i] = inflator.object
	}
	kustomization["generators"] = settings
	return &resourceOrigins{derived: func(field values.Path) *origin {
		for i, inflator := range f.inflators {
			if len(field) > 1 && field[0] == "generators" && field[1] == index(i) {
				return inflator.origins.origin(field[2:])
			}
		}
		return written.origin(field)
	}}
}
