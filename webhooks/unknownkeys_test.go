package webhooks

import (
	"runtime"
	"testing"
	"testing/synctest"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// manyKeys and fewKeys are the sizes that are compared. Linear growth is 8, quadratic growth 64.
const manyKeys, fewKeys = 12_000, 1_500

// Allocations stand for work here, because they do not depend on the load of the machine.
func TestThousandsOfUnknownKeysTakeLinearWork(t *testing.T) {
	const (
		maxGrowth            = 1.5 * manyKeys / fewKeys
		maxAllocationsPerKey = 300 // Twice the measured number.
	)
	handler := handlerOf(t, nothing)

	tests := []struct {
		name   string
		stored *unstructured.Unstructured
	}{
		{name: "create"},
		{name: "update", stored: coreWithUnknownKeys(t, 1)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			allocationsFor := func(keys int) float64 {
				return countAllocations(t, handler, request(t, coreWithUnknownKeys(t, keys), tt.stored))
			}
			allocationsFor(2) // The first review also loads the chart.

			few, many := allocationsFor(fewKeys), allocationsFor(manyKeys)

			t.Logf("%.0f allocations for %d keys, %.0f for %d", few, fewKeys, many, manyKeys)
			if got := many / few; got > maxGrowth {
				t.Errorf("allocations grow by a factor of %.1f, want at most %.1f", got, maxGrowth)
			}
			if got := many / manyKeys; got > maxAllocationsPerKey {
				t.Errorf("allocations per key = %.0f, want at most %d", got, maxAllocationsPerKey)
			}
		})
	}
}

// BenchmarkUnknownKeys reports the CPU time for manyKeys, divided by that for fewKeys ("ratio") and by the time that
// the API server waits ("of-timeout").
func BenchmarkUnknownKeys(b *testing.B) {
	handler := handlerOf(b, nothing)
	expectSchemaViolation(b, handler, request(b, coreWithUnknownKeys(b, 2), nil))
	requests := map[int]admission.Request{
		fewKeys:  request(b, coreWithUnknownKeys(b, fewKeys), nil),
		manyKeys: request(b, coreWithUnknownKeys(b, manyKeys), nil),
	}

	seconds := map[int]float64{}
	for b.Loop() {
		for keys, req := range requests {
			before := processorTime(b)
			expectSchemaViolation(b, handler, req)
			seconds[keys] += (processorTime(b) - before).Seconds()
		}
	}

	b.ReportMetric(seconds[manyKeys]/seconds[fewKeys], "ratio")
	b.ReportMetric(seconds[manyKeys]/float64(b.N)/TimeoutSeconds, "of-timeout")
}

// coreWithUnknownKeys returns a GitLabCore with this many values that no chart knows.
func coreWithUnknownKeys(tb testing.TB, keys int) *unstructured.Unstructured {
	tb.Helper()

	return objectOf(tb, hostile()["unknown keys"](keys))
}

// countAllocations returns how many allocations it takes to refuse a request.
func countAllocations(t *testing.T, handler *Handler, req admission.Request) float64 {
	t.Helper()

	var before, after runtime.MemStats
	// The clock stands still in here, so that a busy machine does not reach the deadline of the review.
	synctest.Test(t, func(t *testing.T) {
		runtime.ReadMemStats(&before)
		expectSchemaViolation(t, handler, req)
		runtime.ReadMemStats(&after)
	})

	return float64(after.Mallocs - before.Mallocs)
}

// expectSchemaViolation sends a request with an empty cache of verdicts, and requires that the schema refuses it.
func expectSchemaViolation(tb testing.TB, handler *Handler, req admission.Request) {
	tb.Helper()

	handler.Verdicts = memory()
	response := handler.Handle(tb.Context(), req)
	if !refusesWith(response, string(finding.SchemaViolation)) {
		tb.Fatalf("result = %.300v, want a refusal with SchemaViolation", response.Result)
	}
}
