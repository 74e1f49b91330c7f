package chart

import (
	"crypto/sha256"
	"fmt"
	"strings"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"k8s.io/utils/lru"
)

// switchKeys are the keys that Helm looks at to decide which subcharts are enabled: their names, conditions and tags.
type switchKeys map[string]bool

func (k switchKeys) add(c *helmchart.Chart) {
	names := []string{c.Name()}
	for _, d := range c.Metadata.Dependencies {
		names = append(append(append(names, d.Name, d.Alias), d.Tags...), strings.Split(strings.TrimSpace(d.Condition), ",")...)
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

// Selections keeps what is derived from each set of enabled subcharts. Helm's dependency processing takes a third of a GitLab
// render, and few edits change its result. It is safe for concurrent use.
type Selections[T any] struct {
	keys  switchKeys
	known *lru.Cache
}

// NewSelections keeps at most limit results for a chart.
func NewSelections[T any](c *helmchart.Chart, limit int) Selections[T] {
	keys := switchKeys{"global": true, "tags": true}
	keys.add(c)
	return Selections[T]{keys, lru.New(limit)}
}

// Get returns the shared result for some values, or else that of process, which gets a copy of those that can switch a subchart.
func (s Selections[T]) Get(values map[string]any, process func(switches map[string]any) (T, error)) (T, error) {
	switches := s.keys.project(values).(map[string]any)
	key := sha256.Sum256(fmt.Appendf(nil, "%#v", switches))
	if result, ok := s.known.Get(key); ok {
		return result.(T), nil
	}
	result, err := process(switches)
	if err == nil {
		s.known.Add(key, result)
	}
	return result, err
}
