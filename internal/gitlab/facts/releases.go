package facts

import (
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// Releases implements plan.Releases.
func (c *Cluster) Releases(name string) chart.Releases {
	known, knows := c.Charts.(plan.Releases)
	if !knows {
		return chart.Releases{}
	}
	return known.Releases(name)
}
