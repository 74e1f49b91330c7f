package memo

import "sync"

// Latest is a typed sync.Map. Unlike Map, which computes each value once, it keeps the value that was stored last.
// The zero value is empty and safe for concurrent use.
type Latest[K comparable, V any] struct {
	values sync.Map
}

// Load returns the value of a key, or the zero value if the key is missing.
func (l *Latest[K, V]) Load(key K) V {
	stored, _ := l.values.Load(key)
	value, _ := stored.(V)
	return value
}

// Store replaces the value of a key.
func (l *Latest[K, V]) Store(key K, value V) { l.values.Store(key, value) }

// Delete removes a key and its value.
func (l *Latest[K, V]) Delete(key K) { l.values.Delete(key) }

// All yields each key with its value, in no particular order. It can be used in a range loop.
func (l *Latest[K, V]) All(yield func(K, V) bool) {
	l.values.Range(func(key, value any) bool { return yield(key.(K), value.(V)) })
}
