package templates

import (
	"crypto/sha256"
	"sync"
)

const (
	// maxCacheBytes is the capacity of one conversionCache.
	maxCacheBytes = 2 << 20
	// entryOverhead estimates the bytes that an entry takes besides its result.
	entryOverhead = 2 * sha256.Size
)

// conversionCache remembers the results of one conversion, such as from JSON to YAML. Charts pass the same maps
// through toYaml and fromYaml many times. The zero value is empty and safe for concurrent use.
type conversionCache struct {
	mu sync.Mutex
	// results is keyed by the hash of the input.
	results map[[sha256.Size]byte][]byte
	// size is the estimated memory use of results, in bytes.
	size int
}

// convert returns the cached result for input, or runs the conversion. Errors are not cached.
// The result is shared, so the caller must not modify it.
func (c *conversionCache) convert(input []byte, conversion func([]byte) ([]byte, error)) ([]byte, error) {
	key := sha256.Sum256(input)

	c.mu.Lock()
	result, found := c.results[key]
	c.mu.Unlock()
	if found {
		return result, nil
	}

	result, err := conversion(input)
	if err != nil {
		return result, err
	}

	c.store(key, result)
	return result, nil
}

// store adds a result unless it is larger than the whole cache. A full cache is emptied first.
func (c *conversionCache) store(key [sha256.Size]byte, result []byte) {
	entrySize := cap(result) + entryOverhead
	if entrySize > maxCacheBytes {
		return
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	if c.results == nil || c.size+entrySize > maxCacheBytes {
		c.results = map[[sha256.Size]byte][]byte{}
		c.size = 0
	}

	c.results[key] = result
	c.size += entrySize
}
