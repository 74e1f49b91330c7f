// Package memo avoids repeating expensive work. Map remembers results in memory. Cache identifies results by a
// digest of their inputs, and can keep them for later runs of the program.
package memo

import "sync"

// Map computes the value of each key once and never evicts it.
// The zero value is an empty Map. It is safe for concurrent use.
type Map[K comparable, V any] struct {
	mu sync.Mutex
	// getters holds a sync.OnceValue for each key. They are called without the lock, so that a slow
	// computation does not block other keys.
	getters map[K]func() V
}

// Get returns the value for key. The first caller computes it, and concurrent callers wait for that result.
func (m *Map[K, V]) Get(key K, compute func() V) V {
	m.mu.Lock()
	if m.getters == nil {
		m.getters = map[K]func() V{}
	}
	getValue, found := m.getters[key]
	if !found {
		getValue = sync.OnceValue(compute)
		m.getters[key] = getValue
	}
	m.mu.Unlock()

	return getValue()
}

// Load returns the value for key if Get has been called with that key. It waits for a running computation.
func (m *Map[K, V]) Load(key K) (value V, found bool) {
	m.mu.Lock()
	getValue, found := m.getters[key]
	m.mu.Unlock()

	if found {
		value = getValue()
	}
	return value, found
}

// Results is a Map for computations that can fail. An error is remembered like a value, and is not retried.
type Results[K comparable, V any] struct {
	results Map[K, result[V]]
}

type result[V any] struct {
	value V
	err   error
}

// Get returns the value and the error for key, and computes them on the first call.
func (r *Results[K, V]) Get(key K, compute func() (V, error)) (V, error) {
	cached := r.results.Get(key, func() result[V] {
		value, err := compute()
		return result[V]{value: value, err: err}
	})
	return cached.value, cached.err
}
