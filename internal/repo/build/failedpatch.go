package build

import (
	"slices"
	"sort"

	"sigs.k8s.io/kustomize/api/types"
)

// writtenPatch links a patch that Kustomize reads to the place where the user wrote it.
type writtenPatch struct {
	// path is the patch's file in the in-memory copy that Kustomize reads.
	path string
	// position is computed on demand, because locating an inline patch can take another build.
	position func() Position
}

// findFailedPatch returns the patch that causes the failure of a build, or false if no patch is to blame.
// Kustomize does not name the patch, so a binary search repeats the build with fewer patches.
func (c *Cache) findFailedPatch(folders []*folder, failure error) (writtenPatch, bool) {
	// Bases follow their overlays in folders, but Kustomize applies their patches first.
	var patches []writtenPatch
	for _, f := range slices.Backward(folders) {
		patches = append(patches, f.writtenPatches...)
	}

	stillFailsWithout := func(omitted []writtenPatch) bool {
		_, err := c.buildAsWritten(withoutPatches(folders, omitted))
		return err != nil && err.Error() == failure.Error()
	}
	if len(patches) == 0 || stillFailsWithout(patches) {
		return writtenPatch{}, false
	}

	failed := sort.Search(len(patches), func(last int) bool { return stillFailsWithout(patches[last+1:]) })
	if failed == len(patches) {
		return writtenPatch{}, false
	}
	return patches[failed], true
}

// withoutPatches returns shallow copies of the folders that do not apply the omitted patches.
func withoutPatches(folders []*folder, omitted []writtenPatch) []*folder {
	isOmitted := func(patch types.Patch) bool {
		return slices.ContainsFunc(omitted, func(other writtenPatch) bool { return other.path == patch.Path })
	}

	copies := make([]*folder, len(folders))
	for i, original := range folders {
		reduced := *original
		reduced.kustomization.Patches = copyWithout(original.kustomization.Patches, isOmitted)
		copies[i] = &reduced
	}
	return copies
}
