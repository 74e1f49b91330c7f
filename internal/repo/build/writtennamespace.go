package build

import (
	"bytes"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// WrittenNamespace returns the name that a built Namespace has in its manifest, and the position of that name.
//
// The field "namespace" of a kustomization also renames Namespace objects, and Kustomize keeps no trace of
// the old name. It is therefore looked up in the files of the build.
// The result is empty unless all Namespaces in those files have the same name.
func (r Resource) WrittenNamespace() (name string, position Position) {
	if r.origins == nil || r.origins.build == nil {
		return "", Position{}
	}

	// Callers may run in parallel, and reading a file changes the planner.
	build := r.origins.build
	build.planner.lock.Lock()
	defer build.planner.lock.Unlock()

	for _, f := range build.folders {
		for _, manifest := range build.planner.findNamespaceManifests(f.reads) {
			writtenName := text(manifest.value, "metadata", "name")
			if writtenName == name {
				continue
			}
			if name != "" {
				return "", Position{} // Either of the two names may be the original.
			}

			name = writtenName
			position = manifest.descend(values.Path{"metadata", "name"}).position()
		}
	}

	return name, position
}

// findNamespaceManifests returns the documents of kind Namespace in the given files.
func (p *planner) findNamespaceManifests(files []string) []*origin {
	var manifests []*origin
	for _, name := range files {
		source, err := p.repository.file(name)
		if err != nil {
			continue // The build has already reported the file.
		}
		if !bytes.Contains(source.text, []byte("Namespace")) {
			continue // A text search is much cheaper than parsing.
		}

		for _, document := range source.roots() {
			if text(document, "kind") == "Namespace" {
				manifests = append(manifests, documentOrigin(source.place(), document))
			}
		}
	}
	return manifests
}
