package compare

import "github.com/portcullis-operator/portcullis/internal/lint"

// runningCharts maps each resource of the Portcullis operator, such as a GitLabCore, to its chart version in the base
// revision. A resource that follows releases selects its next chart by the version that it runs, so the head revision
// can be rendered correctly only with this map.
type runningCharts map[releaseID]string

// collect fills the map from a base revision whose charts have been loaded by Fleet.Survey.
func (r runningCharts) collect(base Revision) {
	for _, entry := range base.fleet.Result().Entries {
		release := entry.Release
		isOperatorRelease := release != nil && release.GitOps == nil
		if isOperatorRelease && release.Chart != nil {
			r[releaseIDOf(entry)] = release.Chart.Ref.Version
		}
	}
}

// versionOf returns the chart version that an entry's resource has in the base, or "" if it has none there.
// It is the callback for lint.Options.RunningChart.
func (r runningCharts) versionOf(entry *lint.Entry) string {
	return r[releaseIDOf(entry)]
}
