package build

import (
	"errors"
	"regexp"
	"slices"

	nodes "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Kustomize converts each resource to JSON. Its releases that were built before Go 1.27, as in Flux 2.9, fail there on
// a key such as the port 22. The library in this program would accept that key, so this file restores the failure.

var errNumberKey = errors.New("a key is a number or a date, and Kustomize needs string keys")

// hasNumberKey reports whether a map below the top level of a resource has an integer or a date as a key.
func hasNumberKey(resource *nodes.Node) bool {
	return firstMap(resource, func(mapping *nodes.Node) bool {
		for i := 0; mapping != resource && i < len(mapping.Content); i += 2 {
			if isIntegerOrDate(mapping.Content[i]) {
				return true
			}
		}
		return false
	}) != nil
}

func isIntegerOrDate(key *nodes.Node) bool {
	return key.ShortTag() == "!!int" || key.ShortTag() == "!!timestamp"
}

// checkPatchedNumberKeys returns the error for a key that a JSON patch has removed, or turned into a string. If the
// result or a file seems to have one, the build is repeated without those patches, which shows how it was written.
func checkPatchedNumberKeys(resources []resource, root *folder, folders []*folder, content func(copied) []byte) error {
	hasJSONPatches := false
	unpatched := make([]*folder, len(folders))
	for i, f := range folders {
		clone := *f
		clone.kustomization.Patches = slices.Clone(f.kustomization.Patches)
		for j, patch := range f.kustomization.Patches {
			if f.isJSONPatch(patch) {
				// Removing the patch could leave a component empty, which Kustomize refuses.
				clone.kustomization.Patches[j].Target = &types.Selector{Kind: "NoSuchKind"}
				hasJSONPatches = true
			}
		}
		unpatched[i] = &clone
	}
	if !hasJSONPatches {
		return nil
	}
	if !slices.ContainsFunc(resources, hasKeyLikeNumber) && !slices.ContainsFunc(folders, (*folder).mayHaveNumberKey) {
		return nil
	}

	// Any other failure only shows that the build needs its patches.
	if _, err := runKustomize(root, unpatched, content); errors.Is(err, errNumberKey) {
		return err
	}
	return nil
}

// hasKeyLikeNumber reports whether any key of a resource would be an integer or a date without quotes.
func hasKeyLikeNumber(r resource) bool {
	return values.Any(r.object, nil, func(_ values.Path, value any) bool {
		fields, _ := value.(map[string]any)
		for key := range fields {
			if isIntegerOrDate(&nodes.Node{Kind: nodes.ScalarNode, Value: key}) {
				return true
			}
		}
		return false
	})
}

// unquotedNumberKey matches a key such as 22 at the start of a line, or in a flow map.
var unquotedNumberKey = regexp.MustCompile(`[\n{,] *\d+:\s`)

func (f *folder) mayHaveNumberKey() bool {
	for _, file := range f.copied {
		if unquotedNumberKey.Match(file.text) {
			return true
		}
	}
	return false
}

func (f *folder) isJSONPatch(patch types.Patch) bool {
	documents, _ := parse(f.copied[patch.Path].text) // The build has read the patch.

	return len(documents) > 0 && documents[0].Kind == nodes.SequenceNode
}
