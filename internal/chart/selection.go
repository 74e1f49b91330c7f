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

const (
	// selectionLocks is the number of locks in a Selections: one for each possible first byte of a cache key.
	selectionLocks = 256
	// otherValue replaces a string, number or list, since its content cannot enable or disable a subchart.
	otherValue = "other"
)

// Selections caches a result of Helm's slow dependency processing for each selection of enabled subcharts.
//
// The cache key is made of the switches, which are the values that can enable or disable a subchart. For a dependency
// with the condition db.enabled, editing db.enabled needs a new result, and editing replicas does not.
// A Selections is safe for concurrent use.
type Selections[T any] struct {
	keys    switchKeys
	results *lru.Cache
	// locks make concurrent requests for a new selection process it only once.
	locks *[selectionLocks]sync.Mutex
}

// NewSelections returns a cache that keeps at most limit results for a chart.
func NewSelections[T any](c *helmchart.Chart, limit int) Selections[T] {
	return Selections[T]{
		keys:    collectSwitchKeys(c),
		results: lru.New(limit),
		locks:   new([selectionLocks]sync.Mutex),
	}
}

// Get returns the cached result for the values, which all callers share.
// On a cache miss, it calls process with a copy of the switches. Errors are not cached.
func (s Selections[T]) Get(values map[string]any, process func(switches map[string]any) (T, error)) (T, error) {
	switches := s.keys.filter(values)
	cacheKey := sha256.Sum256(appendSwitches(nil, switches))
	if result, found := s.results.Get(cacheKey); found {
		return result.(T), nil
	}

	lock := &s.locks[cacheKey[0]]
	lock.Lock()
	defer lock.Unlock()

	// Another request may have stored the result while this request waited for the lock.
	if result, found := s.results.Get(cacheKey); found {
		return result.(T), nil
	}

	result, err := process(switches)
	if err != nil {
		return result, err
	}

	s.results.Add(cacheKey, result)
	return result, nil
}

// switchKeys is the set of keys that Helm reads to decide which subcharts are enabled.
// It holds their names, aliases and tags, and each part of their conditions.
type switchKeys map[string]bool

// collectSwitchKeys returns the switch keys of a chart and all its subcharts.
func collectSwitchKeys(c *helmchart.Chart) switchKeys {
	keys := switchKeys{"global": true, "tags": true}
	keys.addChart(c)
	return keys
}

func (k switchKeys) addChart(c *helmchart.Chart) {
	k.addNames(c.Name())
	for _, dependency := range c.Metadata.Dependencies {
		conditions := strings.Split(strings.TrimSpace(dependency.Condition), ",")
		k.addNames(dependency.Name, dependency.Alias)
		k.addNames(dependency.Tags...)
		k.addNames(conditions...)
	}

	for _, subchart := range c.Dependencies() {
		k.addChart(subchart)
	}
}

// addNames adds each name together with its parts, such as "db.enabled", "db" and "enabled".
func (k switchKeys) addNames(names ...string) {
	for _, name := range names {
		k[name] = true
		for part := range strings.SplitSeq(name, ".") {
			k[part] = true
		}
	}
}

// filter returns a copy of the values that has only switch keys, at every level.
// The copy holds none of the user's strings, because Helm could log them.
func (k switchKeys) filter(values map[string]any) map[string]any {
	switches := map[string]any{}
	for key, value := range values {
		if !k[key] {
			continue
		}

		switch v := value.(type) {
		case nil, bool:
			switches[key] = v
		case map[string]any:
			switches[key] = k.filter(v)
		default:
			switches[key] = otherValue
		}
	}

	return switches
}

// appendSwitches encodes filtered values with sorted keys, so that equal switches give equal bytes.
func appendSwitches(encoded []byte, value any) []byte {
	switch v := value.(type) {
	case nil:
		return append(encoded, "null"...)
	case bool:
		return strconv.AppendBool(encoded, v)
	case map[string]any:
		encoded = append(encoded, '{')
		for _, key := range slices.Sorted(maps.Keys(v)) {
			encoded = strconv.AppendQuote(encoded, key)
			encoded = appendSwitches(encoded, v[key])
		}
		return append(encoded, '}')
	default:
		return append(encoded, otherValue...)
	}
}
