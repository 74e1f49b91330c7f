package compare

import "github.com/portcullis-operator/portcullis/internal/lint"

// runningCharts has the chart version of each of the operator's resources in the base revision.
// A resource that follows releases selects its next chart by that version.
type runningCharts map[releaseName]string

// add reads the versions from a base that has been surveyed.
func (r runningCharts) add(base Revision) {
	for _, e := range base.fleet.Result().Entries {
		if e.Release != nil && e.Release.GitOps == nil && e.Release.Chart != nil {
			r[releaseNameOf(e)] = e.Release.Chart.Ref.Version
		}
	}
}

// versionOf is the function for lint.Options.RunningChart.
func (r runningCharts) versionOf(e *lint.Entry) string { return r[releaseNameOf(e)] }
