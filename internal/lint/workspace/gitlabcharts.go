package workspace

import "github.com/portcullis-operator/portcullis/internal/chart"

// GitLabCharts returns the chart repository that the operator pulls from, or nil.
// Replay cannot notice a change in that repository, so a call keeps the output of this run from being cached.
func (w *Workspace) GitLabCharts() chart.Publisher {
	if w.Publisher != nil {
		w.unrecorded.Store(true)
	}
	return w.Publisher
}
