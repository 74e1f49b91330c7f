package webhooks

import (
	"runtime"
	"strings"
	"testing"
	"testing/synctest"

	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// manyKeys and fewKeys are the sizes that are compared. Linear growth is 8, quadratic growth 64.
const manyKeys, fewKeys = 12_000, 1_500

// unknownKeysRequest creates a GitLabCore with this many keys that no chart knows, or adds them to a stored one.
func unknownKeysRequest(tb testing.TB, keys int, update bool) admission.Request {
	tb.Helper()
	withKeys := hostile()["unknown keys"]
	if update {
		return request(tb, objectOf(tb, withKeys(keys)), objectOf(tb, withKeys(1)))
	}
	return request(tb, objectOf(tb, withKeys(keys)), nil)
}

// expectSchemaViolation reviews a request without the verdicts of earlier ones.
func expectSchemaViolation(tb testing.TB, handler *Handler, req admission.Request) {
	tb.Helper()
	handler.Verdicts = memory()
	if answer := handler.Handle(tb.Context(), req); answer.Allowed || !strings.Contains(answer.Result.Message, string(finding.SchemaViolation)) {
		tb.Fatalf("allowed: %t, with the result %.300v", answer.Allowed, answer.Result)
	}
}

func TestThousandsOfUnknownKeysTakeLinearWork(t *testing.T) {
	const maxAllocationsPerKey = 300 // Twice the measured number.
	handler := handlerOf(t, nothing)
	for name, update := range map[string]bool{"create": false, "update": true} {
		allocations := func(keys int) (count float64) {
			req := unknownKeysRequest(t, keys, update)
			// The clock stands still in here, so that a busy machine does not reach the deadline of the review.
			synctest.Test(t, func(t *testing.T) {
				var before, after runtime.MemStats
				runtime.ReadMemStats(&before)
				expectSchemaViolation(t, handler, req)
				runtime.ReadMemStats(&after)
				count = float64(after.Mallocs - before.Mallocs)
			})
			return count
		}
		allocations(2) // The first review also loads the chart.
		few, many := allocations(fewKeys), allocations(manyKeys)
		t.Logf("%s: %.0f allocations for %d keys, %.0f for %d", name, few, fewKeys, many, manyKeys)
		if many > 1.5*few*manyKeys/fewKeys || many > maxAllocationsPerKey*manyKeys {
			t.Errorf("%s: want linear growth, and at most %d allocations for a key", name, maxAllocationsPerKey)
		}
	}
}

// BenchmarkUnknownKeys reports the processor time of a review of 12,000 unknown keys over that of 1,500, and over the time that the API server waits.
func BenchmarkUnknownKeys(b *testing.B) {
	handler := handlerOf(b, nothing)
	expectSchemaViolation(b, handler, unknownKeysRequest(b, 2, false))
	requests := map[int]admission.Request{fewKeys: unknownKeysRequest(b, fewKeys, false), manyKeys: unknownKeysRequest(b, manyKeys, false)}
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
