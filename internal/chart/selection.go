package chart

import (
	"crypto/sha256"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"k8s.io/utils/lru"
)

// switchKeys are the keys that Helm looks at to decide which subcharts are enabled: their names, conditions and tags.
type switchKeys map[string]bool

func switchKeysOf(c *helmchart.Chart) switchKeys {
	keys := switchKeys{"global": true, "tags": true}
	keys.add(c)
	return keys
}

func (k switchKeys) add(c *helmchart.Chart) {
	names := []string{c.Name()}
	for _, d := range c.Metadata.Dependencies {
		names = append(
			append(append(names, d.Name, d.Alias), d.Tags...),
			strings.Split(strings.TrimSpace(d.Condition), ",")...)
	}
	for _, name := range names {
		k[name] = true
		for key := range strings.SplitSeq(name, ".") {
			k[key] = true
		}
	}
	for _, sub := range c.Dependencies() {
		k.add(sub)
	}
}

// project returns the part of some values that can decide: the maps, booleans and nulls below those keys. It holds no
// written string, which Helm could log.
func (k switchKeys) project(value any) any {
	switch v := value.(type) {
	case nil, bool:
		return v
	case map[string]any:
		out := map[string]any{}
		for key, below := range v {
			if k[key] {
				out[key] = k.project(below)
			}
		}
		return out
	}
	return "other"
}

// appendSwitches writes a projection so that equal ones have the same bytes.
func appendSwitches(out []byte, value any) []byte {
	switch v := value.(type) {
	case nil:
		return append(out, "null"...)
	case bool:
		return strconv.AppendBool(out, v)
	case map[string]any:
		out = append(out, '{')
		for _, key := range slices.Sorted(maps.Keys(v)) {
			out = appendSwitches(strconv.AppendQuote(out, key), v[key])
		}
		return append(out, '}')
	}
	return append(out, "other"...)
}

// Selections keeps what is derived from each set of enabled subcharts. Few edits change the result of Helm's
// dependency processing. It is safe for concurrent use.
type Selections[T any] struct {
	keys  switchKeys
	known *lru.Cache
	// processing holds a lock for each first byte of a key, so that requests that arrive together
	// process a new selection once.
	processing *[256]sync.Mutex
}

// NewSelections keeps at most limit results for a chart.
func NewSelections[T any](c *helmchart.Chart, limit int) Selections[T] {
	return Selections[T]{switchKeysOf(c), lru.New(limit), new([256]sync.Mutex)}
}

// Get returns the shared result for some values, or else that of process, which gets a copy of
// those that can switch a subchart.
func (s Selections[T]) Get(values map[string]any, process func(switches map[string]any) (T, error)) (T, error) {
	switches := s.keys.project(values).(map[string]any)
	key := sha256.Sum256(appendSwitches(nil, switches))
	if result, ok := s.known.Get(key); ok {
		return result.(T), nil
	}

	s.processing[key[0]].Lock()
	defer s.processing[key[0]].Unlock()
	if result, ok := s.known.Get(key); ok {
		return result.(T), nil
	}

	result, err := process(switches)
	if err == nil {
		s.known.Add(key, result)
	}

	return result, err
}
