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

// large is a chart that takes more than half of the room there is.
func large(t *testing.T) *chart.Chart {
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

func TestAChartThatIsDownloadedAgainTakesItsOwnPlace(t *testing.T) {
	c, one, other := NewCharts(nil, Options{Hosts: []string{"a"}, Now: time.Now}), wanted{Repository: "https://a", Version: "1"}, wanted{Repository: "https://a", Version: "2"}
	for range 2 {
		if err := c.add(one, large(t)); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.add(other, large(t)); !errors.Is(err, pull.ErrFull) {
		t.Errorf("a second large chart: %v", err)
	}
	if _, err := c.Chart(t.Context(), one); err != nil {
		t.Errorf("the first chart is gone: %v", err)
	}
	if _, err := c.Chart(t.Context(), other); err == nil {
		t.Error("there was room for both")
	}
}

func TestNamespacesTakeTurnsWithTheirCharts(t *testing.T) {
	many := map[string][]wanted{"b": {{Name: "quiet"}}}
	for i := range 2 * maxCharts {
		many["a"] = append(many["a"], wanted{Name: "greedy", Version: string(rune('a' + i))})
	}
	if got := inTurns(many); len(got) != maxCharts || got[1].Name != "quiet" {
		t.Errorf("got %d charts, the second is %v", len(got), got[1])
	}
}

func TestOnlyABlobIsFollowedToAHostThatIsNotListed(t *testing.T) {
	storage := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer storage.Close()
	registry := httptest.NewServer(http.RedirectHandler(storage.URL, http.StatusTemporaryRedirect))
	defer registry.Close()
	client := http.Client{Transport: listed{NewCharts(nil, Options{Hosts: []string{hostOf(registry.URL)}, Transport: http.DefaultTransport})}}
	blob := "/v2/charts/web/blobs/sha256:" + strings.Repeat("0", 64)
	for address, allowed := range map[string]bool{
		registry.URL + blob: true, registry.URL + blob + "?to=x": false, registry.URL + "/index.yaml": false, storage.URL + blob: false,
	} {
		response, err := client.Get(address)
		if err == nil {
			_ = response.Body.Close()
		}
		if (err == nil) != allowed {
			t.Errorf("%s: %v", address, err)
		}
	}
}
