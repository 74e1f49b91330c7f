package checks

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// standInCharts names the charts that were taken by name for a source that could not be read. The cluster may get another version.
func standInCharts(_ context.Context, c *lint.Cluster) error {
	for _, e := range c.Releases() {
		if r := e.Release; r.GitOps != nil && r.Chart != nil && r.GitOps.Chart.Unreadable() {
			c.Notes = append(c.Notes, fmt.Sprintf("chart %s was taken by its name, because %s", r.Chart.Ref, finding.WithoutCredentials(r.GitOps.Chart.Unresolved)))
		}
	}
	return nil
}
