package schema

import (
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Complete returns the values that the templates of a chart see: the effective ones, with the defaults of the chart and its enabled
// subcharts. Parts of it are shared, so it must not be changed.
func (k *Checker) Complete(c *chart.Chart, e values.Effective) (map[string]any, error) {
	p, err := k.plan(c)
	if err != nil {
		return nil, err
	}
	written := e.Values()
	v := p.variant(written)
	if v.broken != "" {
		return written, nil
	}
	for _, place := range v.badPlaces {
		remove(written, place)
	}
	if complete, ok := v.overlay(written); ok {
		return complete, nil
	}
	var defaults coalescer
	defaults.chart(v.root, written, nil)
	return written, nil
}
