package checks

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// noteStandInCharts adds a note to the summary for each checked chart that may differ from the chart which the
// cluster would install, so that users know the limits of the result.
func noteStandInCharts(_ context.Context, cluster *lint.Cluster) error {
	for _, entry := range cluster.Releases() {
		release := entry.Release
		if release.Chart == nil {
			continue
		}

		// A stand-in only imitates a published chart.
		if release.Chart.StandIn {
			note := fmt.Sprintf("chart %s is a stand-in for demos and tests; "+
				"check your own values with the published chart", release.Chart.Ref)
			cluster.Notes = append(cluster.Notes, note)
		}

		// If the source of the chart cannot be read, an available chart of the same name is used instead.
		if release.GitOps != nil && release.GitOps.Chart.Unreadable() {
			reason := finding.WithoutCredentials(release.GitOps.Chart.Unresolved)
			note := fmt.Sprintf("chart %s was taken by its name, because %s", release.Chart.Ref, reason)
			cluster.Notes = append(cluster.Notes, note)
		}
	}

	return nil
}
