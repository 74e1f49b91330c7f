package schema

import (
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema/reads"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// storedReads returns which values the templates of a chart read, from an earlier run if possible.
// Finding that out costs more than a render, and depends on nothing but the chart.
func storedReads(cache *memo.Cache, c *chart.Chart) *reads.Tree {
	if !cache.Persistent() {
		return readsOf(c)
	}

	// An error in either direction only costs a cache miss, so it is not reported.
	key := memo.Sum("values that a chart reads", c.Digest)
	if encoded, found := cache.Get(key); found {
		stored := &reads.Tree{}
		if err := stored.UnmarshalBinary(encoded); err == nil {
			return stored
		}
	}

	tree := readsOf(c)
	if encoded, err := tree.MarshalBinary(); err == nil {
		cache.Put(key, encoded)
	}
	return tree
}
