package memo

import "sync"

// Latest keeps the last value of each key, for several goroutines. The zero value is empty.
type Latest[K comparable, V any] struct{ values sync.Map }

// Load returns the value of a key, or the zero value.
func (l *Latest[K, V]) Load(key K) V {
	stored, _ := l.values.Load(key)
	value, _ := stored.(V)
	return value
}

// Store replaces the value of a key.
func (l *Latest[K, V]) Store(key K, value V) { l.values.Store(key, value) }

// Delete forgets a key.
func (l *Latest[K, V]) Delete(key K) { l.values.Delete(key) }

// All yields each key with its value.
func (l *Latest[K, V]) All(yield func(K, V) bool) {
	l.values.Range(func(key, value any) bool { return yield(key.(K), value.(V)) })
}
