package memo

import (
	"sync"
	"sync/atomic"
)

// Shared returns the cached result for key, or computes it. The result stays in memory for this run only, and is
// not copied, so callers must not modify it.
//
// A result is cached only if compute reports it as repeatable, meaning that another call would return the same
// result. Each kind of result has its own keys and its own counter for Cache.Computed.
func Shared[T any](c *Cache, kind string, key Digest, compute func() (value T, repeatable bool)) T {
	if c == nil {
		value, _ := compute()
		return value
	}

	results := c.resultsOfKind(kind)
	entry := results.entries.Get(key, func() *sharedEntry { return &sharedEntry{} })

	// Callers with the same key wait here instead of computing the result again.
	entry.Lock()
	defer entry.Unlock()
	if value, found := entry.value.(T); found {
		return value
	}

	results.computed.Add(1)
	value, repeatable := compute()
	if repeatable {
		entry.value = value
	}

	return value
}

// Computed returns the number of cache misses that Shared has had for a kind of result.
func (c *Cache) Computed(kind string) int {
	return int(c.resultsOfKind(kind).computed.Load())
}

// sharedKind holds the cached results of one kind.
type sharedKind struct {
	entries Map[Digest, *sharedEntry]
	// computed counts the cache misses.
	computed atomic.Int64
}

// sharedEntry holds one result. Its value is nil until a repeatable result has been computed.
type sharedEntry struct {
	sync.Mutex
	value any
}

func (c *Cache) resultsOfKind(kind string) *sharedKind {
	return c.shared.Get(kind, func() *sharedKind { return &sharedKind{} })
}
