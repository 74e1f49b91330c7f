package lint

import (
	"iter"
	"maps"
	"slices"
)

// Objects yields the objects of all API servers, in a fixed order.
func (c *Cluster) Objects() iter.Seq[Object] {
	return func(yield func(Object) bool) {
		for _, name := range slices.Sorted(maps.Keys(c.APIServers)) {
			for _, o := range c.APIServers[name].Objects {
				if !yield(o) {
					return
				}
			}
		}
	}
}
