package plan

import (
	"errors"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// Hop is one chart version that an upgrade goes through.
type Hop struct {
	// Version is that of the chart.
	Version string
	// Chart is nil with Err set.
	Chart *chart.Chart
	// Err is why the chart cannot be opened.
	Err error
}

// path opens every chart on the way to a target. A patch that cannot be pulled is passed over where another one of its minor
// is there.
func path(facts Facts, resource Resource, target string) (hops []Hop, broken, err error) {
	// What is known of the repository may be old or incomplete; then a minor that is missing is named.
	released, _ := facts.Versions(resource.chart())
	for {
		versions, broken := resource.steps(target, released)
		if broken != nil {
			return hops, broken, nil
		}
		hops = make([]Hop, len(versions))
		for i, v := range versions {
			hops[i].Version = v
			if hops[i].Chart, hops[i].Err, err = open(facts, resource, v); err != nil {
				return nil, nil, err
			}
		}
		failed := slices.IndexFunc(hops, func(h Hop) bool {
			pending, ok := errors.AsType[*chart.PendingError](h.Err)
			return ok && pending.Err != nil && h.Version != target
		})
		if failed < 0 {
			return hops, nil, nil
		}
		others := slices.DeleteFunc(slices.Clone(released), func(v string) bool { return v == hops[failed].Version })
		if len(others) == len(released) || !reaches(resource, target, others) {
			return hops, nil, nil
		}
		released = others
	}
}

// reaches reports whether there is a chart of every minor on the way to a target.
func reaches(resource Resource, target string, released []string) bool {
	_, broken := resource.steps(target, released)
	return broken == nil
}

// AtHop returns the inputs for a chart on the path, with everything else as it was gathered.
func (in Inputs) AtHop(h Hop) Inputs {
	in.Target, in.Chart, in.ChartErr, in.Path, in.PathErr = h.Version, h.Chart, h.Err, nil, nil
	return in
}
