package admission

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
)

func TestChartThatIsDownloadedAgainTakesNoFurtherRoom(t *testing.T) {
	cache := NewCharts(nil, Options{Hosts: []string{"a"}, Now: time.Now})
	first := wanted{Repository: "https://a", Version: "1"}
	second := wanted{Repository: "https://a", Version: "2"}

	if err := cache.add(first, largeChart(t)); err != nil {
		t.Fatalf("adding the first chart: %v", err)
	}
	if err := cache.add(first, largeChart(t)); err != nil {
		t.Fatalf("adding the first chart again: %v", err)
	}

	// Another chart of that size does not fit, and does not evict the first.
	if err := cache.add(second, largeChart(t)); !errors.Is(err, pull.ErrFull) {
		t.Errorf("adding a second chart: error = %v, want %v", err, pull.ErrFull)
	}
	if _, err := cache.Chart(t.Context(), first); err != nil {
		t.Errorf("Chart(first) error = %v, want the chart kept", err)
	}
	if _, err := cache.Chart(t.Context(), second); err == nil {
		t.Error("Chart(second) succeeded, want an error")
	}
}

func TestNamespaceWithTooManyChartsDoesNotCrowdOutAnother(t *testing.T) {
	byNamespace := map[string][]wanted{"b": {{Name: "quiet"}}}
	for i := range 2 * maxCharts {
		byNamespace["a"] = append(byNamespace["a"], wanted{Name: "greedy", Version: string(rune('a' + i))})
	}

	selected := inTurns(byNamespace)

	if len(selected) != maxCharts {
		t.Fatalf("selected %d charts, want %d", len(selected), maxCharts)
	}
	if got, want := selected[1].Name, "quiet"; got != want {
		t.Errorf("second chart = %q, want %q", got, want)
	}
}

// Registries redirect downloads of blobs to a storage host, which users should not have to list.
func TestOnlyABlobRedirectIsFollowedToAnUnlistedHost(t *testing.T) {
	storage := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer storage.Close()
	registry := httptest.NewServer(http.RedirectHandler(storage.URL, http.StatusTemporaryRedirect))
	defer registry.Close()

	cache := NewCharts(nil, Options{Hosts: []string{hostOf(registry.URL)}, Transport: http.DefaultTransport})
	client := http.Client{Transport: listed{cache}}
	blob := "/v2/charts/web/blobs/sha256:" + strings.Repeat("0", 64)

	tests := []struct {
		name        string
		url         string
		wantAllowed bool
	}{
		{name: "follows the redirect of a blob", url: registry.URL + blob, wantAllowed: true},
		{name: "refuses the redirect of a blob with a query", url: registry.URL + blob + "?to=x"},
		{name: "refuses the redirect of an index", url: registry.URL + "/index.yaml"},
		{name: "refuses a direct request to the storage", url: storage.URL + blob},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			response, err := client.Get(tt.url)
			if err == nil {
				_ = response.Body.Close()
			}

			if allowed := err == nil; allowed != tt.wantAllowed {
				t.Errorf("allowed = %t, want %t; error: %v", allowed, tt.wantAllowed, err)
			}
		})
	}
}

// largeChart returns a chart that fills more than half of the cache.
func largeChart(t *testing.T) *chart.Chart {
	t.Helper()

	files := []chart.File{{Name: "Chart.yaml", Data: []byte("apiVersion: v2\nname: web\nversion: 1.0.0\n")}}
	for _, name := range []string{"a", "b", "c", "d", "e"} {
		files = append(files, chart.File{Name: "files/" + name, Data: make([]byte, 7<<20)})
	}
	c, err := chart.FromFiles(files, chart.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}
	return c
}
