package kind

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

func TestForecastCountsEveryArtifactOfALargeProject(t *testing.T) {
	tests := []struct {
		name    string
		project *largeProject
	}{
		{name: "all pages together exceed the size limit", project: &largeProject{artifacts: 3000, padding: 1400}},
		{name: "one page exceeds the size limit", project: &largeProject{artifacts: 610, padding: 22 << 10}},
		{name: "pushes shift the pages during the read", project: &largeProject{artifacts: 700, pushing: true}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			expectExactForecast(t, tt.project)
		})
	}
}

func TestAForecastIsRenewedBeforeAndAfterEachRun(t *testing.T) {
	forecast := expectExactForecast(t, &largeProject{artifacts: 700})

	var got []string
	for range 4 {
		forecast.Time.Time = nextRenewal(forecast)
		got = append(got, forecast.Time.UTC().Format(time.TimeOnly))
	}

	want := []string{"02:45:00", "02:59:30", "03:01:00", "04:01:00"}
	if !slices.Equal(got, want) {
		t.Errorf("renewals around a run at 03:00 = %v, want %v", got, want)
	}
}

// BenchmarkForecast reports the requests and the most live heap, which should be the same for every size.
// The forecast of 100,000 artifacts takes 1,004 requests.
func BenchmarkForecast(b *testing.B) {
	peakOfSmallest := 0.0
	for _, artifacts := range []int{3000, 100000} {
		b.Run(strconv.Itoa(artifacts), func(b *testing.B) {
			before := liveHeapBytes()
			peak := 0.0
			project := &largeProject{artifacts: artifacts, padding: 1400, onPage: func(page int) {
				if page%(artifacts/1000) == 0 {
					peak = max(peak, liveHeapBytes()-before)
				}
			}}

			for b.Loop() {
				expectExactForecast(b, project)
			}

			if peakOfSmallest == 0 {
				peakOfSmallest = peak
			}
			b.ReportMetric(float64(project.requests.Load())/float64(b.N), "requests/op")
			b.ReportMetric(peak/1024, "live-KiB")
			b.ReportMetric(peak/peakOfSmallest, "x-smallest")
		})
	}
}

// liveHeapBytes returns the size of the heap after a garbage collection.
func liveHeapBytes() float64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return float64(stats.HeapAlloc)
}

// expectExactForecast checks and returns the forecast for a run at 03:00 that keeps the newest 500 and build-1.
func expectExactForecast(tb testing.TB, project *largeProject) *v1alpha1.RetentionForecast {
	tb.Helper()

	server := httptest.NewServer(project)
	defer server.Close()
	harbor, err := harborclient.New(harborclient.Options{
		BaseURL: server.URL,
		Timeout: time.Minute,
		Conceal: func(context.Context, error) {},
	})
	if err != nil {
		tb.Fatal(err)
	}
	policy := retentionBody{
		Trigger:     scheduled("0 0 3 * * *"),
		project:     "1",
		projectName: "shop",
		Rules: []retentionRuleBody{
			{
				Template:      "latestPushedK",
				Params:        map[string]any{"latestPushedK": 500.0},
				selectorsBody: selectorsOf(nil, nil),
			},
			{Template: "always", selectorsBody: selectorsOf([]v1alpha1.Selector{{Pattern: "build-1"}}, nil)},
		},
	}

	forecast, err := forecastChange(tb.Context(), harbor, retentionChange{want: policy}, time.Unix(1e9, 0))
	if err != nil {
		tb.Fatalf("forecastChange() error = %v", err)
	}

	if forecast.Total != int64(project.artifacts) {
		tb.Fatalf("Total = %d, want %d", forecast.Total, project.artifacts)
	}
	if want := forecast.Total - 501; forecast.WouldDelete != want {
		tb.Fatalf("WouldDelete = %d, want %d", forecast.WouldDelete, want)
	}
	if got := len(forecast.Artifacts); got != maxArtifacts {
		tb.Fatalf("the forecast names %d artifacts, want %d", got, maxArtifacts)
	}
	return forecast
}

// largeProject serves one repository whose artifacts it makes up for each request, the newest first.
type largeProject struct {
	artifacts int
	// padding is the number of bytes added to each artifact.
	padding int
	// pushing moves the list by one entry for each page, as pushes do.
	pushing  bool
	requests atomic.Int64
	// onPage is called before each page of artifacts, if set.
	onPage func(page int)
}

func (p *largeProject) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.requests.Add(1)

	var entries []string
	switch {
	case strings.HasSuffix(r.URL.Path, "/repositories"):
		entries = []string{`{"name":"shop/web"}`}
	case strings.HasSuffix(r.URL.Path, "/artifacts"):
		page, _ := strconv.Atoi(r.URL.Query().Get("page"))
		size, _ := strconv.Atoi(r.URL.Query().Get("page_size"))
		first := (page - 1) * size
		if p.pushing {
			first -= page - 1
		}
		if p.onPage != nil {
			p.onPage(page)
		}

		const entry = `{"digest":"sha256:%064x","push_time":%q,"tags":[{"name":"build-%d"}],"extra_attrs":"%s"}`
		for i := first; i < min(first+size, p.artifacts); i++ {
			pushed := time.Unix(int64(1e9-i), 0).UTC().Format(time.RFC3339)
			entries = append(entries, fmt.Sprintf(entry, i, pushed, p.artifacts-i, strings.Repeat("x", p.padding)))
		}
	}
	_, _ = fmt.Fprintf(w, "[%s]", strings.Join(entries, ","))
}
