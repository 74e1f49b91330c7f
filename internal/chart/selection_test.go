package chart_test

import (
	"sync"
	"sync/atomic"
	"testing"

	helmchart "helm.sh/helm/v3/pkg/chart"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// Selections caches a result by the values that select subcharts: here by db.enabled, and not by replicas.
func TestConcurrentCallersProcessEachSelectionOfSubchartsOnce(t *testing.T) {
	const callers, capacity = 20, 16
	app := &helmchart.Chart{Metadata: &helmchart.Metadata{
		Name:         "app",
		Dependencies: []*helmchart.Dependency{{Name: "db", Condition: "db.enabled"}},
	}}
	selections := chart.NewSelections[int](app, capacity)
	settings := []any{true, false, nil, "text", map[string]any{}, map[string]any{"enabled": true}}

	var processed atomic.Int64
	var all sync.WaitGroup
	for caller := range callers {
		all.Go(func() {
			for i, setting := range settings {
				values := map[string]any{"db": map[string]any{"enabled": setting}, "replicas": caller}
				process := func(map[string]any) (int, error) {
					processed.Add(1)
					return i, nil
				}

				got, err := selections.Get(values, process)
				if err != nil {
					t.Errorf("Get() with db.enabled=%v: error = %v", setting, err)
				}
				if got != i {
					t.Errorf("Get() with db.enabled=%v returned the result for %v", setting, settings[got])
				}
			}
		})
	}
	all.Wait()

	if got := processed.Load(); got != int64(len(settings)) {
		t.Errorf("processed %d times, want %d: once for each setting", got, len(settings))
	}
}
