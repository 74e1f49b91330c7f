package memo

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"slices"
	"sync"
)

// Store keeps bytes for later runs of the same build, and may lose them. Values can hold secrets
// that are among the inputs of their key, so a Store on a disk must not reveal a value to a reader
// who lacks its key.
type Store interface {
	Get(key []byte) ([]byte, bool)
	Put(key, value []byte)
}

// Digest identifies the inputs of a result.
type Digest [sha256.Size]byte

// Sum returns the digest of some values, which Encode accepts. By convention the first names the kind of result.
func Sum(inputs ...any) Digest { return sha256.Sum256(appendValue(make([]byte, 0, 256), inputs)) }

// maxFacts bounds the facts that are saved for one scope.
const maxFacts = 200_000

// Cache keeps results by the digest of their inputs. It is safe for concurrent use, and nil keeps nothing.
type Cache struct {
	store Store
	scope Digest
	// values are those of Value.
	values Map[Digest, *slot]
	// shared are the results of Shared, by their kind.
	shared Map[string, *sharedKind]

	// saved are the facts of earlier runs, in order.
	saved func() []Digest
	mu    sync.Mutex
	// facts are those that this run asked for and that hold. Learned says that one is not among saved.
	facts   map[Digest]bool
	learned bool
}

// slot holds a value as JSON. It is locked while the value is computed.
type slot struct {
	sync.Mutex
	data []byte
}

// New returns a cache that lasts for this run, and for later ones if there is a store. Runs with
// the same scope share their facts.
func New(store Store, scope string) *Cache {
	c := &Cache{store: store, scope: Sum("facts", scope), facts: map[Digest]bool{}}
	c.saved = sync.OnceValue(func() []Digest {
		data, _ := c.Get(c.scope)
		saved := make([]Digest, len(data)/sha256.Size)
		for i := range saved {
			saved[i] = Digest(data[i*sha256.Size:])
		}
		return saved
	})
	return c
}

// Persistent reports whether Put keeps anything.
func (c *Cache) Persistent() bool { return c != nil && c.store != nil }

// Get returns what Put stored.
func (c *Cache) Get(key Digest) ([]byte, bool) {
	if !c.Persistent() {
		return nil, false
	}
	return c.store.Get(key[:])
}

// Put stores bytes for later runs.
func (c *Cache) Put(key Digest, value []byte) {
	if c.Persistent() {
		c.store.Put(key[:], value)
	}
}

// Value returns a small result that survives a round trip through JSON. Compute reports whether it
// would give the same one again. Callers with the same key wait for each other.
func Value[T any](c *Cache, key Digest, compute func() (value T, repeatable bool)) T {
	var value T
	if c == nil {
		value, _ = compute()
		return value
	}

	own := c.values.Get(key, func() *slot { return &slot{} })
	own.Lock()
	defer own.Unlock()
	data, found := own.data, own.data != nil
	if !found {
		data, found = c.Get(key)
	}
	if found && json.Unmarshal(data, &value) == nil {
		own.data = data
		return value
	}

	value, repeatable := compute()
	if data, err := json.Marshal(value); err == nil && repeatable {
		own.data = data
		c.Put(key, data)
	}

	return value
}

// Holds returns the result of a test, and does not repeat one that has passed. Such facts are too
// many for an entry each.
func (c *Cache) Holds(fact Digest, test func() bool) bool {
	if c == nil {
		return test()
	}

	c.mu.Lock()
	known := c.facts[fact]
	c.mu.Unlock()
	if known {
		return true
	}

	_, saved := slices.BinarySearchFunc(c.saved(), fact, compare)
	if !saved && !test() {
		return false
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.facts[fact], c.learned = true, c.learned || !saved
	return true
}

func compare(a, b Digest) int { return bytes.Compare(a[:], b[:]) }

// Save stores the facts. If they are too many, it drops those that this run did not need.
func (c *Cache) Save() {
	if !c.Persistent() {
		return
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.learned {
		return
	}

	var all []Digest
	if len(c.saved())+len(c.facts) <= maxFacts {
		all = slices.Clone(c.saved())
	}

	for fact := range c.facts {
		all = append(all, fact)
	}

	slices.SortFunc(all, compare)
	data := make([]byte, 0, len(all)*sha256.Size)
	for _, fact := range slices.Compact(all) {
		data = append(data, fact[:]...)
	}

	c.Put(c.scope, data)
	c.learned = false
}
