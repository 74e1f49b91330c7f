package monitoring_test

import (
	"encoding/json"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/promtool"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

const dashboardFile = "../../charts/portcullis/monitoring/dashboard.json"

func TestTheQueriesOfTheDashboardAreValid(t *testing.T) {
	if !promtool.Installed() {
		t.Skip(promtool.Missing)
	}

	// promtool checks files of rules, so each query becomes a recording rule.
	var rules strings.Builder
	for i, panel := range readPanels(t) {
		for _, target := range panel.Targets {
			fmt.Fprintf(&rules, "  - {record: panel%d, expr: %q}\n", i, target.Expr)
		}
	}
	if rules.Len() == 0 {
		t.Fatal("the dashboard has no queries")
	}

	file := filepath.Join(t.TempDir(), "rules.yaml")
	if err := os.WriteFile(file, []byte("groups:\n- name: dashboard\n  rules:\n"+rules.String()), 0o600); err != nil {
		t.Fatalf("writing the rules: %v", err)
	}

	if err := promtool.Run(t.Context(), "check", "rules", file); err != nil {
		t.Errorf("promtool check rules: %v", err)
	}
}

// Flux, cert-manager and Kubernetes itself export metrics with the same names.
func TestTheDashboardReadsCommonMetricsOnlyFromOurJob(t *testing.T) {
	commonMetric := regexp.MustCompile(`\b(controller_runtime|workqueue|rest_client|process|go)_\w+(\{[^}]*\})?`)

	selectors := commonMetric.FindAllString(testfile.Text(t, dashboardFile), -1)
	if len(selectors) == 0 {
		t.Fatal("the dashboard reads no common metric")
	}

	for _, selector := range selectors {
		if !strings.Contains(selector, `job=\"portcullis-metrics\"`) {
			t.Errorf("selector = %s, want it limited to the job portcullis-metrics", selector)
		}
	}
}

func TestTheManualsDrawingHasThePanelsOfTheDashboard(t *testing.T) {
	drawing := testfile.Text(t, "../../docs/images/dashboard.svg")

	for _, panel := range readPanels(t) {
		if !strings.Contains(drawing, ">"+html.EscapeString(panel.Title)+"</text>") {
			t.Errorf("docs/images/dashboard.svg has no panel %q", panel.Title)
		}
	}
}

// dashboardPanel is a panel of Grafana with its queries.
type dashboardPanel struct {
	Title   string
	Targets []struct{ Expr string }
}

// readPanels returns the panels of the dashboard, and fails if there are none.
func readPanels(t *testing.T) []dashboardPanel {
	t.Helper()
	var dashboard struct{ Panels []dashboardPanel }
	if err := json.Unmarshal([]byte(testfile.Text(t, dashboardFile)), &dashboard); err != nil {
		t.Fatalf("parsing the dashboard: %v", err)
	}
	if len(dashboard.Panels) == 0 {
		t.Fatal("the dashboard has no panels")
	}
	return dashboard.Panels
}
