package workspace

import "github.com/portcullis-operator/portcullis/internal/chart"

// GitLabCharts returns the repository that the operator pulls its charts from, or nil. Its answers
// are not recorded, so a run that asks for it is not replayed.
func (w *Workspace) GitLabCharts() chart.Publisher {
	if w.Publisher != nil {
		w.unrecorded.Store(true)
	}
	return w.Publisher
}
