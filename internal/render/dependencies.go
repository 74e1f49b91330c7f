package render

import (
	"fmt"
	"strings"
	"sync"

	helmchart "helm.sh/helm/v3/pkg/chart"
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

// project returns the part of some values that can decide: the maps, booleans and nulls below those keys.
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

// maxProcessed is how many selections of subcharts are kept for one chart.
const maxProcessed = 4

// processed keeps charts whose dependencies are processed. That takes a third of a GitLab render, and few edits change its result.
type processed[Chart any] struct {
	mu     sync.Mutex
	charts map[string]Chart
}

// get returns a shared chart. After an error it returns the one that process left.
func (p *processed[Chart]) get(keys switchKeys, values map[string]any, process func() (Chart, error)) (Chart, error) {
	key := fmt.Sprintf("%#v", keys.project(values))
	p.mu.Lock()
	c, known := p.charts[key]
	p.mu.Unlock()
	if known {
		return c, nil
	}
	c, err := process()
	if err != nil {
		return c, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.charts == nil || len(p.charts) == maxProcessed {
		p.charts = map[string]Chart{}
	}
	p.charts[key] = c
	return c, nil
}
