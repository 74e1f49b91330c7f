package checks

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// standInCharts names the charts that are not those that a cluster would get: imitations of a
// published chart, and charts that were taken by name for a source that could not be read.
func standInCharts(_ context.Context, c *lint.Cluster) error {
	for _, e := range c.Releases() {
		if chart := e.Release.Chart; chart != nil && chart.StandIn {
			c.Notes = append(
				c.Notes,
				fmt.Sprintf(
					"chart %s is a stand-in for demos and tests; check your own values with the published chart",
					chart.Ref,
				),
			)
		}
		if r := e.Release; r.GitOps != nil && r.Chart != nil && r.GitOps.Chart.Unreadable() {
			c.Notes = append(
				c.Notes,
				fmt.Sprintf(
					"chart %s was taken by its name, because %s",
					r.Chart.Ref,
					finding.WithoutCredentials(r.GitOps.Chart.Unresolved),
				),
			)
		}
	}
	return nil
}
