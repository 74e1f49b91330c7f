// Package memo avoids repeated work: within a run by a Map, and between runs by a Cache whose keys
// are digests of the inputs.
package memo

import "sync"

// Map computes the value of each key once. The zero value is ready, and safe for concurrent use.
type Map[K comparable, V any] struct {
	mu     sync.Mutex
	values map[K]func() V
}

// Get returns the value of a key. Callers with the same key wait for the first one's function.
func (m *Map[K, V]) Get(key K, compute func() V) V {
	m.mu.Lock()
	value, known := m.values[key]
	if !known {
		if m.values == nil {
			m.values = map[K]func() V{}
		}
		value = sync.OnceValue(compute)
		m.values[key] = value
	}
	m.mu.Unlock()
	return value()
}

// Load returns the value of a key that Get was called with.
func (m *Map[K, V]) Load(key K) (found V, known bool) {
	m.mu.Lock()
	value, known := m.values[key]
	m.mu.Unlock()
	if known {
		found = value()
	}
	return found, known
}

// Results is a Map for functions that can fail. It keeps errors too.
type Results[K comparable, V any] struct{ results Map[K, result[V]] }

type result[V any] struct {
	value V
	err   error
}

// Get returns the result for a key.
func (r *Results[K, V]) Get(key K, compute func() (V, error)) (V, error) {
	found := r.results.Get(key, func() result[V] {
		value, err := compute()
		return result[V]{value, err}
	})
	return found.value, found.err
}
