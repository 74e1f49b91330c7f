package applicationset

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// Cache expands equal ApplicationSets only once. The builds and the checks of each cluster and revision ask for the
// same Applications. They share the returned objects, and must not modify them.
//
// The zero value is ready for concurrent use. A nil Cache caches nothing.
type Cache struct {
	// expansions has nil for an ApplicationSet with a Git generator, because the key does not cover the files.
	expansions memo.Map[memo.Digest, *Expansion]
}

// Expand is like the package's Expand function, but reuses an earlier result if it can.
func (c *Cache) Expand(set map[string]any, files Files, controller Controller) Expansion {
	if c == nil {
		return Expand(set, files, controller)
	}

	// If this call finds that the result cannot be cached, it still uses that result itself.
	var uncacheable *Expansion
	cached := c.expansions.Get(memo.Sum(set, controller), func() *Expansion {
		result, readsFiles := expandAndDetectReads(set, files, controller)
		if readsFiles {
			uncacheable = &result
			return nil
		}
		return &result
	})

	switch {
	case cached != nil:
		result := *cached
		result.Problems = slices.Clip(result.Problems) // Callers append to the list.
		return result
	case uncacheable != nil:
		return *uncacheable
	default:
		return Expand(set, files, controller)
	}
}

// expandAndDetectReads expands an ApplicationSet, and reports whether a generator opened a Git repository.
func expandAndDetectReads(set map[string]any, files Files, controller Controller) (result Expansion, readsFiles bool) {
	watchedFiles := func(url, ref string) (remote.Tree, error) {
		readsFiles = true
		return files(url, ref)
	}

	result = Expand(set, watchedFiles, controller)
	return result, readsFiles
}
