package monitoring_test

import (
	"encoding/json"
	"html"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

func TestTheManualsDrawingHasThePanelsOfTheDashboard(t *testing.T) {
	var dashboard struct {
		Panels []struct{ Title string }
	}
	if err := json.Unmarshal([]byte(testfile.Text(t, dashboardFile)), &dashboard); err != nil {
		t.Fatal(err)
	}
	drawing := testfile.Text(t, "../../docs/images/dashboard.svg")
	for _, panel := range dashboard.Panels {
		if !strings.Contains(drawing, ">"+html.EscapeString(panel.Title)+"</text>") {
			t.Errorf("docs/images/dashboard.svg has no panel %q", panel.Title)
		}
	}
}
