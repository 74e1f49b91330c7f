package chart_test

import (
	"sync"
	"sync/atomic"
	"testing"

	helmchart "helm.sh/helm/v3/pkg/chart"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

func TestEachSelectionIsProcessedOnce(t *testing.T) {
	selections := chart.NewSelections[int](&helmchart.Chart{Metadata: &helmchart.Metadata{
		Name: "app", Dependencies: []*helmchart.Dependency{{Name: "db", Condition: "db.enabled"}},
	}}, 16)
	settings := []any{true, false, nil, "text", map[string]any{}, map[string]any{"enabled": true}}
	var processed atomic.Int64
	var all sync.WaitGroup
	for caller := range 20 {
		all.Go(func() {
			for i, setting := range settings {
				values := map[string]any{"db": map[string]any{"enabled": setting}, "replicas": caller}
				got, err := selections.Get(values, func(map[string]any) (int, error) {
					processed.Add(1)
					return i, nil
				})
				if got != i || err != nil {
					t.Errorf("db.enabled %v got the selection of %v, %v", setting, settings[got], err)
				}
			}
		})
	}
	all.Wait()
	if got := processed.Load(); got != int64(len(settings)) {
		t.Errorf("processed %d times for %d selections", got, len(settings))
	}
}
