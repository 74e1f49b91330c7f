package build

import (
	"fmt"
	"slices"

	nodes "go.yaml.in/yaml/v3"
)

// Kustomize converts each resource to JSON. Its releases that were built before Go 1.27, as in Flux 2.9, fail there on
// a key such as the port 22. The library in this program would accept that key, so this file restores the failure.

// hasNumberKey reports whether a map below the top level of a resource has an integer or a date as a key.
func hasNumberKey(resource *nodes.Node) bool {
	return firstMap(resource, func(mapping *nodes.Node) bool {
		for i := 0; mapping != resource && i < len(mapping.Content); i += 2 {
			if tag := mapping.Content[i].ShortTag(); tag == "!!int" || tag == "!!timestamp" {
				return true
			}
		}
		return false
	}) != nil
}

// checkPatchedNumberKeys fails if a JSON patch may apply to a resource with such a key. The patch turns the key into
// a string, so the result of the build does not show it.
func (p *planner) checkPatchedNumberKeys(folders []*folder) error {
	hasAny := func(roots []*nodes.Node) bool { return slices.ContainsFunc(roots, hasNumberKey) }

	for _, f := range folders {
		for _, name := range f.entries {
			source := p.repository.known[name]
			if source == nil || !source.holds("number key", hasAny) {
				continue
			}

			for _, document := range source.roots() {
				if hasNumberKey(document) && mayGetJSONPatch(document, folders) {
					return fmt.Errorf("%w: %s has a key that is not a string", errBuild, source.label)
				}
			}
		}
	}

	return nil
}

func mayGetJSONPatch(resource *nodes.Node, folders []*folder) bool {
	isJSONPatch := func(patch *nodes.Node) bool { return patch.Kind == nodes.SequenceNode }

	return slices.ContainsFunc(folders, func(f *folder) bool {
		patches, _ := f.patchesFor(text(resource, "kind"), text(resource, "metadata", "name"))
		return slices.ContainsFunc(patches, isJSONPatch)
	})
}
