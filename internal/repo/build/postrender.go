package build

import (
	"bytes"
	"errors"
	"sort"
	"strings"

	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"
)

// Transformation is a set of Kustomize patches and image overrides for objects that are already rendered.
// It is the "kustomize" field of a HelmRelease's post-renderer or of a FluxInstance.
type Transformation struct {
	Patches []types.Patch `json:"patches"`
	Images  []types.Image `json:"images"`
}

// noPatch is the PatchError.Index of a failure that no patch causes.
const noPatch = -1

// PatchError says why Kustomize refuses a Transformation.
type PatchError struct {
	// Index is the index of the failing patch, or -1 if no patch is to blame.
	Index  int
	Reason string
}

// Error returns the reason.
func (e *PatchError) Error() string { return e.Reason }

// Apply returns transformed copies of the objects, in the same order. Any error is a *PatchError.
func (t Transformation) Apply(objects []map[string]any) ([]map[string]any, error) {
	var manifests bytes.Buffer
	for _, object := range objects {
		document, err := yaml.Marshal(object)
		if err != nil {
			return nil, &PatchError{Index: noPatch, Reason: err.Error()}
		}
		manifests.WriteString("---\n")
		manifests.Write(document)
	}

	resources, err := t.build(manifests.Bytes())
	if err != nil {
		return nil, &PatchError{Index: t.findFailedPatch(manifests.Bytes()), Reason: kustomizeReason(err)}
	}

	transformed := make([]map[string]any, len(resources))
	for i, output := range resources {
		transformed[i] = output.object
	}
	return transformed, nil
}

// build runs Kustomize on an in-memory overlay that holds only the manifests and the transformation.
func (t Transformation) build(manifests []byte) ([]resource, error) {
	manifestPath := copyPath(repositoryRoot, "rendered.yaml")
	overlay := &folder{
		dir:           ".",
		kustomization: types.Kustomization{Resources: []string{manifestPath}, Images: t.Images},
		copied:        map[string]copied{manifestPath: {text: manifests}},
	}

	// The patches need no positions here, because a PatchError names its patch by index.
	unknownOrigin := func() *origin { return &origin{} }
	w := &rewriter{planner: &planner{}, folder: overlay}
	for _, patch := range t.Patches {
		w.addInlinePatch(patch, unknownOrigin)
	}
	if len(overlay.problems) > 0 {
		return nil, errors.New(overlay.problems[0].Message)
	}

	return buildUncached([]*folder{overlay})
}

// findFailedPatch returns the index of the patch that makes the build fail, or noPatch.
// Kustomize does not name the patch, so a binary search finds the shortest list of patches that fails.
func (t Transformation) findFailedPatch(manifests []byte) int {
	shortest := sort.Search(len(t.Patches)+1, func(count int) bool {
		_, err := Transformation{Patches: t.Patches[:count]}.build(manifests)
		return err != nil
	})

	failsWithoutPatches := shortest == 0
	allPatchesWork := shortest > len(t.Patches)
	if failsWithoutPatches || allPatchesWork {
		return noPatch
	}
	return shortest - 1
}

// kustomizeReason returns the message of a build error without the prefix "kustomize build failed".
func kustomizeReason(err error) string {
	return strings.TrimPrefix(err.Error(), errBuild.Error()+": ")
}
