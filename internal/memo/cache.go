package memo

import (
	"crypto/sha256"
	"encoding/json"
	"sync"
)

// Cache keeps the results of expensive work under a digest of its inputs. There are three ways to use it:
//
//   - Value caches a small result as JSON, in memory and in the Store.
//   - Shared caches any result, in memory only.
//   - Holds remembers that a check has passed.
//
// A Cache is safe for concurrent use. A nil Cache keeps nothing.
type Cache struct {
	// store keeps results for later runs of the program. It may be nil.
	store Store
	// values holds the results of Value.
	values Map[Digest, *jsonEntry]
	// shared holds the results of Shared, by their kind.
	shared Map[string, *sharedKind]

	// factsKey is the store key of the facts, which are the digests of the checks that passed in Holds.
	factsKey Digest
	// savedFacts returns the sorted facts of earlier runs. It reads the store on first use.
	savedFacts func() []Digest

	// mu guards the fields below.
	mu sync.Mutex
	// usedFacts are the facts that this run has needed.
	usedFacts map[Digest]bool
	// hasUnsavedFacts means that usedFacts contains a fact that is not in the store yet.
	hasUnsavedFacts bool
}

// Store keeps data for later runs of the same build. It may lose entries at any time.
// A value can contain secrets from the inputs of its key, so a Store on disk must not reveal a value to a reader
// who does not know the key.
type Store interface {
	Get(key []byte) ([]byte, bool)
	Put(key, value []byte)
}

// Digest identifies the inputs of a result.
type Digest [sha256.Size]byte

// Sum returns the digest of the inputs, which may be any values that Encode accepts.
// By convention, the first input names the kind of result, such as "manifests of a directory".
func Sum(inputs ...any) Digest {
	const initialCapacity = 256

	encoded := appendValue(make([]byte, 0, initialCapacity), inputs)
	return sha256.Sum256(encoded)
}

// New returns a cache backed by store, or a cache for this run only if store is nil.
// Runs with the same scope, such as a working directory, share the results of Holds.
func New(store Store, scope string) *Cache {
	c := &Cache{store: store, factsKey: Sum("facts", scope), usedFacts: map[Digest]bool{}}
	c.savedFacts = sync.OnceValue(c.loadFacts)
	return c
}

// Persistent reports whether the cache has a Store. Without one, Get and Put do nothing.
func (c *Cache) Persistent() bool {
	return c != nil && c.store != nil
}

// Get reads an entry from the Store, and reports whether it exists.
func (c *Cache) Get(key Digest) ([]byte, bool) {
	if !c.Persistent() {
		return nil, false
	}
	return c.store.Get(key[:])
}

// Put writes an entry to the Store for later runs.
func (c *Cache) Put(key Digest, value []byte) {
	if c.Persistent() {
		c.store.Put(key[:], value)
	}
}

// jsonEntry holds one result of Value. It is locked while the result is computed.
type jsonEntry struct {
	sync.Mutex
	data []byte
}

// Value returns the cached result for key, or computes it. The result must be small and survive a round trip
// through JSON. It is cached only if compute reports it as repeatable, meaning that another call would return
// the same result. Callers with the same key wait for each other.
func Value[T any](c *Cache, key Digest, compute func() (value T, repeatable bool)) T {
	var value T
	if c == nil {
		value, _ = compute()
		return value
	}

	entry := c.values.Get(key, func() *jsonEntry { return &jsonEntry{} })
	entry.Lock()
	defer entry.Unlock()

	cached := entry.data
	found := cached != nil
	if !found {
		cached, found = c.Get(key)
	}

	// A JSON error in either direction only costs a cache miss, so it is not reported.
	if found && json.Unmarshal(cached, &value) == nil {
		entry.data = cached
		return value
	}

	value, repeatable := compute()
	encoded, err := json.Marshal(value)
	if err == nil && repeatable {
		entry.data = encoded
		c.Put(key, encoded)
	}

	return value
}
