// Package monitoring_test checks the alerts and the dashboard of the chart.
package monitoring_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/promtool"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

const dashboardFile = "../../charts/portcullis/monitoring/dashboard.json"

func TestAlertsFireWhenTheyShould(t *testing.T) {
	if !promtool.Installed() {
		t.Skip(promtool.Missing)
	}
	testfile.Text(t, promtool.Rules()) // Go's test cache sees only the files that this process opens.
	testfile.Text(t, "alerts_test.yaml")
	if err := promtool.Run(t.Context(), "test", "rules", "alerts_test.yaml"); err != nil {
		t.Error(err)
	}
}

func TestEveryAlertIsTestedAndLinksToItsRemedy(t *testing.T) {
	var file struct {
		Groups []struct {
			Rules []struct {
				Alert       string
				Annotations map[string]string
			}
		}
	}
	if err := yaml.Unmarshal([]byte(testfile.Text(t, promtool.Rules())), &file); err != nil {
		t.Fatal(err)
	}
	manual, tests, alerts := testfile.Text(t, "../../docs/alerts.md"), testfile.Text(t, "alerts_test.yaml"), 0
	for _, group := range file.Groups {
		for _, rule := range group.Rules {
			alerts++
			if url := rule.Annotations["runbook_url"]; !strings.HasSuffix(url, "/docs/alerts.md#"+strings.ToLower(rule.Alert)) {
				t.Errorf("%s links to %q", rule.Alert, url)
			}
			if !strings.Contains(manual, "\n## "+rule.Alert+"\n") {
				t.Errorf("docs/alerts.md has no section %s", rule.Alert)
			}
			if !strings.Contains(tests, "- alertname: "+rule.Alert+"\n") {
				t.Errorf("no test makes %s fire", rule.Alert)
			}
		}
	}
	if sections := strings.Count(manual, "\n## "); sections != alerts {
		t.Errorf("docs/alerts.md has %d sections for %d alerts", sections, alerts)
	}
}

func TestTheQueriesOfTheDashboardAreValid(t *testing.T) {
	if !promtool.Installed() {
		t.Skip(promtool.Missing)
	}
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	if err := json.Unmarshal([]byte(testfile.Text(t, dashboardFile)), &dashboard); err != nil {
		t.Fatal(err)
	}
	var rules strings.Builder
	for i, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			fmt.Fprintf(&rules, "  - {record: panel%d, expr: %q}\n", i, target.Expr)
		}
	}
	if rules.Len() == 0 {
		t.Fatal("the dashboard has no queries")
	}
	file := filepath.Join(t.TempDir(), "rules.yaml")
	if err := os.WriteFile(file, []byte("groups:\n- name: dashboard\n  rules:\n"+rules.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := promtool.Run(t.Context(), "check", "rules", file); err != nil {
		t.Error(err)
	}
}

func TestAlertsAndDashboardReadDocumentedMetrics(t *testing.T) {
	manual := testfile.Text(t, "../../docs/operator/monitoring.md")
	for _, file := range []string{promtool.Rules(), dashboardFile} {
		for _, name := range regexp.MustCompile(`\bportcullis_[a-z_]+`).FindAllString(testfile.Text(t, file), -1) {
			if !strings.Contains(manual, "| `"+name+"` |") {
				t.Errorf("%s reads %s, which docs/operator/monitoring.md does not list", filepath.Base(file), name)
			}
		}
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
			t.Errorf("%s also reads other programs", selector)
		}
	}
}
