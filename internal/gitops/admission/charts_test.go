package admission

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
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
	c, one, other := NewCharts(nil, Options{Hosts: []string{"a"}}), wanted{"https://a", "web", "1"}, wanted{"https://a", "web", "2"}
	for range 2 {
		c.put(one, held{chart: large(t)})
	}
	c.put(other, held{chart: large(t)})
	if _, err := c.Chart(t.Context(), "https://a", "web", "1"); err != nil {
		t.Errorf("the first chart is gone: %v", err)
	}
	if _, err := c.Chart(t.Context(), "https://a", "web", "2"); err == nil {
		t.Error("there was room for both")
	}
}

func TestNamespacesTakeTurnsWithTheirCharts(t *testing.T) {
	many := map[string][]wanted{"b": {{name: "quiet"}}}
	for i := range 2 * maxCharts {
		many["a"] = append(many["a"], wanted{name: "greedy", version: string(rune('a' + i))})
	}
	if got := inTurns(many); len(got) != maxCharts || got[1].name != "quiet" {
		t.Errorf("got %d charts, the second is %v", len(got), got[1])
	}
}
