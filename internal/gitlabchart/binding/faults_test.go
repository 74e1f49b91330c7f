package binding

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// The reconciler knows the old place, but not the old values.
func TestAMoveIsReportedAtThePartOfTheAddressThatChanged(t *testing.T) {
	psql := map[string]any{"host": "db", "port": 5433, "database": "gitlab"}
	after := values.Merge(values.Tree(values.FreeForm, "values", map[string]any{"global": map[string]any{"psql": psql}}))
	for key, from := range map[string]Place{
		"host":     {Host: "old-db", Port: "5433", Database: "gitlab"},
		"port":     {Host: "db", Port: "5432", Database: "gitlab"},
		"database": {Host: "db", Port: "5433", Database: "old"},
	} {
		change := Change{ID: ID{Kind: Database, Name: "main"}, From: from, To: Place{Host: "db", Port: "5433", Database: "gitlab"}}
		found := Faults([]Change{change}, Context{After: after})
		if want := "values.global.psql." + key; len(found) != 1 || found[0].Field != want {
			t.Errorf("got %v, want one finding at %s", found, want)
		}
	}
}
