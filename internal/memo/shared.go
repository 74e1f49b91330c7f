package memo

import (
	"sync"
	"sync/atomic"
)

// sharedKind has the results of one kind, and counts how often one was computed.
type sharedKind struct {
	results  Map[Digest, *sharedResult]
	computed atomic.Int64
}

// sharedResult is locked while its value is computed.
type sharedResult struct {
	sync.Mutex
	value any
}

// Shared is Value for a result that is kept in memory, for this run only. All callers get the same
// one, so none may change it.
func Shared[T any](c *Cache, kind string, key Digest, compute func() (value T, repeatable bool)) T {
	if c == nil {
		value, _ := compute()
		return value
	}

	all := c.sharedKind(kind)
	own := all.results.Get(key, func() *sharedResult { return &sharedResult{} })
	own.Lock()
	defer own.Unlock()
	if value, known := own.value.(T); known {
		return value
	}

	all.computed.Add(1)
	value, repeatable := compute()
	if repeatable {
		own.value = value
	}

	return value
}

// Computed returns how often Shared has computed a result of a kind.
func (c *Cache) Computed(kind string) int { return int(c.sharedKind(kind).computed.Load()) }

func (c *Cache) sharedKind(kind string) *sharedKind {
	return c.shared.Get(kind, func() *sharedKind { return &sharedKind{} })
}
