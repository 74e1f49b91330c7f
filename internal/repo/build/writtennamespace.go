package build

import (
	"bytes"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// WrittenNamespace returns the name that a built Namespace has in its file, and where. Kustomize
// keeps no trace of a name that it replaces, so the result is empty unless the files of the build
// have Namespaces of only one name.
func (r Resource) WrittenNamespace() (name string, at Position) {
	if r.origins == nil || r.origins.build == nil {
		return "", Position{}
	}

	b := r.origins.build
	b.planner.lock.Lock()
	defer b.planner.lock.Unlock()
	for _, f := range b.folders {
		for _, file := range f.reads {
			source, err := b.planner.repository.file(file)
			if err != nil || !bytes.Contains(source.text, []byte("Namespace")) {
				continue
			}

			for _, root := range source.roots() {
				found := text(root, "metadata", "name")
				switch {
				case text(root, "kind") != "Namespace" || found == name:
				case name != "":
					return "", Position{}
				default:
					name, at = found, (&origin{
						place: source.place(),
						at:    root,
						value: root,
					}).descend(values.Path{"metadata", "name"}).position()
				}
			}
		}
	}

	return name, at
}
