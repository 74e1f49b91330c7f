package binding

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// The reconciler knows the old place, but not the old values.
func TestMovedDatabaseIsReportedAtTheValueThatChanged(t *testing.T) {
	newPlace := Place{Host: "db", Port: "5433", Database: "gitlab"}
	newValues := values.Merge(values.Tree(values.FreeForm, "values", map[string]any{
		"global": map[string]any{"psql": map[string]any{"host": "db", "port": 5433, "database": "gitlab"}},
	}))

	tests := []struct {
		name      string
		oldPlace  Place
		wantField string
	}{
		{
			name:      "another host",
			oldPlace:  Place{Host: "old-db", Port: "5433", Database: "gitlab"},
			wantField: "values.global.psql.host",
		},
		{
			name:      "another port",
			oldPlace:  Place{Host: "db", Port: "5432", Database: "gitlab"},
			wantField: "values.global.psql.port",
		},
		{
			name:      "another database name",
			oldPlace:  Place{Host: "db", Port: "5433", Database: "old"},
			wantField: "values.global.psql.database",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			change := Change{Kind: Database, Name: "main", From: tt.oldPlace, To: newPlace}

			faults := Faults([]Change{change}, Context{After: newValues})

			if len(faults) != 1 {
				t.Fatalf("findings = %v, want one", faults)
			}
			if got := faults[0].Field; got != tt.wantField {
				t.Errorf("field = %s, want %s", got, tt.wantField)
			}
		})
	}
}
