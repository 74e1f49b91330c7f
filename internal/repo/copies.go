package repo

import (
	"io/fs"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// CopiedRoots returns the files that another revision does not have, and that only repeat roots of
// Argo CD from a file that both have. Adding or deleting such a copy changes nothing in a cluster.
func (r *Snapshot) CopiedRoots(other *Snapshot) []string {
	originals := map[memo.Digest]bool{}
	candidates := map[string][]memo.Digest{}
	applied := map[string]bool{}
	for _, d := range r.Documents {
		name, inside := r.Inside(d.File)
		if d.Built != nil && len(d.Built.Inputs) > 0 {
			name = d.Built.Inputs[0]
			inside = true
		}

		isOwner := argocd.IsOwner(deploy.KindOf(&d.Unstructured))
		applied[name] = applied[name] || d.Built != nil || d.AppliedBy() != nil || !isOwner
		if !inside || !isOwner {
			continue
		}
		if _, err := fs.Stat(other.Files, name); err == nil {
			originals[memo.Sum(d.Object)] = true
		} else {
			candidates[name] = append(candidates[name], memo.Sum(d.Object))
		}
	}

	maps.DeleteFunc(candidates, func(name string, objects []memo.Digest) bool {
		return applied[name] || slices.ContainsFunc(objects, func(object memo.Digest) bool {
			return !originals[object]
		})
	})
	return slices.Sorted(maps.Keys(candidates))
}
