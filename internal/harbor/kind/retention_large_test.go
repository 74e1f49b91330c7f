package kind

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// largeProject serves one repository whose artifacts it makes up for each request, the newest first.
type largeProject struct {
	artifacts, padding int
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
		for i := first; i < min(first+size, p.artifacts); i++ {
			entries = append(entries, fmt.Sprintf(`{"digest":"sha256:%064x","push_time":%q,"tags":[{"name":"build-%d"}],"extra_attrs":"%s"}`,
				i, time.Unix(int64(1e9-i), 0).UTC().Format(time.RFC3339), p.artifacts-i, strings.Repeat("x", p.padding)))
		}
	}
	_, _ = fmt.Fprintf(w, "[%s]", strings.Join(entries, ","))
}

// decide returns the decision on a first schedule for a policy that keeps the newest 500 and build-1.
func (p *largeProject) decide(tb testing.TB) retentionDecision {
	tb.Helper()
	server := httptest.NewServer(p)
	defer server.Close()
	harbor, err := harborclient.New(harborclient.Options{BaseURL: server.URL, Timeout: time.Minute, Conceal: func(context.Context, error) {}})
	if err != nil {
		tb.Fatal(err)
	}
	want := retentionBody{Trigger: scheduled("0 0 3 * * *"), project: "1", projectName: "shop", Rules: []retentionRuleBody{
		{Template: "latestPushedK", Params: map[string]any{"latestPushedK": 500.0}, selectorsBody: selectorsOf(nil, nil)},
		{Template: "always", selectorsBody: selectorsOf([]v1alpha1.Selector{{Pattern: "build-1"}}, nil)},
	}}
	d := decideRetention(tb.Context(), harbor, &v1alpha1.RetentionPolicy{}, retentionBody{}, want, time.Unix(1e9, 0))
	if d.Held != nil || d.Forecast == nil {
		tb.Fatalf("held: %s %v", d.Message, d.Warnings)
	}
	if f := d.Forecast; f.Total != int64(p.artifacts) || f.WouldDelete != f.Total-501 || len(f.Artifacts) != maxArtifacts {
		tb.Fatalf("would delete %d of %d, and names %d", f.WouldDelete, f.Total, len(f.Artifacts))
	}
	return d
}

func TestALargeProjectIsForecast(t *testing.T) {
	for name, p := range map[string]*largeProject{
		"longer than a list may be":        {artifacts: 3000, padding: 1400},
		"with pages that are too large":    {artifacts: 610, padding: 22 << 10},
		"that gets pushes during the read": {artifacts: 700, pushing: true},
	} {
		t.Run(name, func(t *testing.T) { p.decide(t) })
	}
}

func TestAForecastIsRenewedBeforeAndAfterEachRun(t *testing.T) {
	f := (&largeProject{artifacts: 700}).decide(t).Forecast
	var got []string
	for range 4 {
		f.Time.Time = nextRenewal(f)
		got = append(got, f.Time.UTC().Format(time.TimeOnly))
	}
	if want := "02:45:00 02:59:30 03:01:00 04:01:00"; strings.Join(got, " ") != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

// BenchmarkForecast reports the requests and the most live heap, which should be the same for every size.
func BenchmarkForecast(b *testing.B) {
	live := func() float64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return float64(stats.HeapAlloc)
	}
	smallest := 0.0
	for _, artifacts := range []int{3000, 100000} {
		b.Run(strconv.Itoa(artifacts), func(b *testing.B) {
			before, most := live(), 0.0
			p := &largeProject{artifacts: artifacts, padding: 1400, onPage: func(page int) {
				if page%(artifacts/1000) == 0 {
					most = max(most, live()-before)
				}
			}}
			for b.Loop() {
				p.decide(b)
			}
			if smallest == 0 {
				smallest = most
			}
			b.ReportMetric(float64(p.requests.Load())/float64(b.N), "requests/op")
			b.ReportMetric(most/1024, "live-KiB")
			b.ReportMetric(most/smallest, "x-smallest")
		})
	}
}
