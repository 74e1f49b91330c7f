package monitoring_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/promtool"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// The cases of alerts_test.yaml run again in the cluster "production". The cluster "staging" has a namesake of each
// resource, with every series that silences an alert. The same alerts must fire, and name their cluster.
func TestAnotherClusterSilencesNoAlert(t *testing.T) {
	if !promtool.Installed() {
		t.Skip(promtool.Missing)
	}

	const groupStart = "\n  - name: "
	_, cases, _ := strings.Cut(testfile.Text(t, "alerts_test.yaml"), groupStart)
	cases = regexp.MustCompile(`series: '\w+\{`).ReplaceAllString(cases, `${0}cluster="production", `)
	cases = strings.ReplaceAll(cases, "exp_labels: {", "exp_labels: {cluster: production, ")

	var text strings.Builder
	fmt.Fprintf(&text, "rule_files: [%q]\nevaluation_interval: 5m\ntests:", promtool.Rules())
	for group := range strings.SplitSeq(cases, groupStart) {
		text.WriteString(groupStart)
		text.WriteString(strings.Replace(group, "input_series:\n", "input_series:\n"+silencingSeries(group), 1))
	}

	checkRules(t, text.String())
}

func TestAClusterThatGetsItsLabelKeepsItsLeader(t *testing.T) {
	if !promtool.Installed() {
		t.Skip(promtool.Missing)
	}

	checkRules(t, fmt.Sprintf(`
rule_files: [%q]
evaluation_interval: 5m
tests:
  - interval: 1m
    input_series:
      - {series: 'leader_election_master_status{name="portcullis.portcullis.dev"}', values: 1x20 stale}
      - {series: 'leader_election_master_status{name="portcullis.portcullis.dev", cluster="a"}', values: _x21 1x60}
    alert_rule_test: [{alertname: PortcullisNoLeader, eval_time: 60m}]
`, promtool.Rules()))
}

// checkRules runs a test file of promtool.
func checkRules(t *testing.T, text string) {
	t.Helper()
	testfile.Text(t, promtool.Rules()) // Go's test cache sees only the files that this process opens.

	file := filepath.Join(t.TempDir(), "test.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := promtool.Run(t.Context(), "test", "rules", file); err != nil {
		t.Errorf("promtool test rules: %v", err)
	}
}

// silencingSeries returns the input series of the cluster "staging" for the resources of a group of cases.
func silencingSeries(group string) string {
	resources := regexp.MustCompile(`kind="\w+", namespace="[^"]*", name="[^"]*"`).FindAllString(group, -1)
	slices.Sort(resources)

	series := []string{`leader_election_master_status{cluster="staging", name="portcullis.portcullis.dev"}`}
	for _, resource := range slices.Compact(resources) {
		labels := `cluster="staging", ` + resource
		series = append(series,
			"portcullis_release_serving{"+labels+"}",
			"portcullis_resource_suspended{"+labels+"}",
			"portcullis_resource_condition{"+labels+`, type="Suspended", status="True"}`,
			"portcullis_upgrade_next_window_timestamp_seconds{"+labels+"}",
		)
	}

	var lines strings.Builder
	for _, name := range series {
		fmt.Fprintf(&lines, "      - {series: '%s', values: 1x1000}\n", name)
	}
	return lines.String()
}
