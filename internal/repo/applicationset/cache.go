package applicationset

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// Cache expands equal sets once: builds and checks need the same Applications, in each cluster and
// revision. They then share the objects, which nobody may change. The zero value is ready and safe
// for concurrent use, and nil keeps nothing.
type Cache struct {
	// expansions has nil for a set that reads a repository, whose files are not in the key.
	expansions memo.Map[memo.Digest, *Expansion]
}

// Expand returns what the function of that name does.
func (c *Cache) Expand(set map[string]any, files Files, controller Controller) Expansion {
	if c == nil {
		return Expand(set, files, controller)
	}

	var own *Expansion
	shared := c.expansions.Get(memo.Sum(set, controller), func() *Expansion {
		readsFiles := false
		own = new(Expand(set, func(url, ref string) (remote.Tree, error) {
			readsFiles = true
			return files(url, ref)
		}, controller))
		if readsFiles {
			return nil
		}
		return own
	})
	switch {
	case shared != nil:
		out := *shared
		out.Problems = slices.Clip(out.Problems) // Callers add their own.
		return out
	case own != nil:
		return *own
	}

	return Expand(set, files, controller)
}
