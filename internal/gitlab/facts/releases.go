package facts

import (
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// Releases returns the published versions of the named chart, and so implements plan.Releases.
// The result is empty if the cluster's chart source does not track published versions.
func (c *Cluster) Releases(name string) chart.Releases {
	source, ok := c.Charts.(plan.Releases)
	if !ok {
		return chart.Releases{}
	}
	return source.Releases(name)
}
