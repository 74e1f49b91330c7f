package templates

import (
	"crypto/sha256"
	"sync"
)

// memoSize bounds one memo, in bytes.
const memoSize = 2 << 20

// memo keeps the results of a conversion. Charts pass the same maps through toYaml and fromYaml
// again and again. The zero value is ready for concurrent use.
type memo struct {
	mu      sync.Mutex
	results map[[sha256.Size]byte][]byte
	size    int
}

// convert returns a result that must not be changed.
func (m *memo) convert(in []byte, conversion func([]byte) ([]byte, error)) ([]byte, error) {
	key := sha256.Sum256(in)
	m.mu.Lock()
	out, known := m.results[key]
	m.mu.Unlock()
	if known {
		return out, nil
	}

	out, err := conversion(in)
	size := cap(out) + 2*len(key)
	if err != nil || size > memoSize {
		return out, err
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	m.size += size
	if m.results == nil || m.size > memoSize {
		m.results = map[[sha256.Size]byte][]byte{}
		m.size = size
	}

	m.results[key] = out
	return out, nil
}
