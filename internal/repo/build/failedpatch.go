package build

import (
	"slices"
	"sort"

	"sigs.k8s.io/kustomize/api/types"
)

// writtenPatch is a patch of the copy with the place where it was written.
type writtenPatch struct {
	path string
	at   func() Position
}

// failedPatch returns the patch that stops a build. Kustomize does not name it, so the build is
// repeated with fewer patches.
func (c *Cache) failedPatch(built []*folder, failure error) (writtenPatch, bool) {
	var patches []writtenPatch
	for _, f := range slices.Backward(built) {
		patches = append(patches, f.writtenPatches...)
	}

	failsWithFirst := func(count int) bool {
		folders := make([]*folder, len(built))
		for i, f := range built {
			fewer := *f
			fewer.kustomization.Patches = slices.DeleteFunc(
				slices.Clone(f.kustomization.Patches),
				func(p types.Patch) bool {
					return slices.ContainsFunc(patches[count:], func(later writtenPatch) bool {
						return later.path == p.Path
					})
				},
			)
			folders[i] = &fewer
		}
		_, err := c.build(folders[0], folders, asWritten)
		return err != nil && err.Error() == failure.Error()
	}
	if len(patches) == 0 || failsWithFirst(0) {
		return writtenPatch{}, false
	}

	i := sort.Search(len(patches), func(i int) bool { return failsWithFirst(i + 1) })
	if i == len(patches) {
		return writtenPatch{}, false
	}

	return patches[i], true
}
