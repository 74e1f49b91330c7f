// Package promtool runs Prometheus's promtool on the alerts that the chart ships. Test only.
package promtool

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"sigs.k8s.io/yaml"
)

// Missing is the reason for skipping a test where Installed is false.
const Missing = "promtool is not on the PATH: it is in Debian's package prometheus"

// Installed reports whether promtool can be run.
func Installed() bool {
	_, err := exec.LookPath("promtool")
	return err == nil
}

// Rules returns the path of the chart's alerts, which it looks for above the folder that the test runs in.
func Rules() string {
	const rules = "charts/portcullis/monitoring/alerts.yaml"
	dir, err := os.Getwd()
	if err != nil {
		return rules
	}

	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, rules)); err == nil {
			return filepath.Join(dir, rules)
		}
	}
	return rules
}

// Run runs promtool. Its output is in the error.
func Run(ctx context.Context, args ...string) error {
	if out, err := exec.CommandContext(ctx, "promtool", args...).CombinedOutput(); err != nil {
		return fmt.Errorf("promtool %s: %w\n%s", strings.Join(args, " "), err, out)
	}
	return nil
}

// testFile is the input of "promtool test rules". The types below are its parts.
type testFile struct {
	RuleFiles []string    `json:"rule_files"`
	Interval  string      `json:"evaluation_interval"`
	Tests     []testGroup `json:"tests"`
}

type testGroup struct {
	Interval string      `json:"interval"`
	Series   []series    `json:"input_series"`
	Queries  []queryTest `json:"promql_expr_test"`
}

type series struct {
	Series string `json:"series"`
	Values string `json:"values"`
}

type queryTest struct {
	Expr     string   `json:"expr"`
	EvalTime string   `json:"eval_time"`
	Samples  []sample `json:"exp_samples"`
}

type sample struct {
	Labels string  `json:"labels"`
	Value  float64 `json:"value"`
}

// CheckFiring takes the text of a manager's /metrics, assumes that it stays the same from now on, and checks that
// exactly these alerts fire about a namespace after the given time. The rules are evaluated every five minutes.
func CheckFiring(ctx context.Context, scrape, namespace string, after time.Duration, alerts ...string) error {
	minutes := int(after.Minutes())
	input, err := constantSeries(scrape, namespace, minutes)
	if err != nil {
		return err
	}

	query := queryTest{
		Expr:     fmt.Sprintf(`group by (alertname) (ALERTS{alertstate="firing", namespace=%q})`, namespace),
		EvalTime: strconv.Itoa(minutes) + "m",
	}

	for _, alert := range alerts {
		query.Samples = append(query.Samples, sample{Labels: fmt.Sprintf("{alertname=%q}", alert), Value: 1})
	}
	return testRules(ctx, testGroup{Interval: "1m", Series: input, Queries: []queryTest{query}})
}

// constantSeries turns the operator's metrics about a namespace into series that keep their values for some minutes.
func constantSeries(scrape, namespace string, minutes int) ([]series, error) {
	var all []series
	for line := range strings.Lines(scrape) {
		if !strings.HasPrefix(line, "portcullis_") || !strings.Contains(line, fmt.Sprintf("namespace=%q", namespace)) {
			continue
		}

		space := strings.LastIndex(line, " ")
		value, err := strconv.ParseFloat(strings.TrimSpace(line[space:]), 64)
		if err != nil {
			return nil, fmt.Errorf("read the metric %s: %w", line, err)
		}
		if strings.Contains(line, "_timestamp_seconds{") {
			value -= float64(time.Now().Unix()) // The clock of promtool starts at 0.
		}
		all = append(all, series{Series: line[:space], Values: fmt.Sprintf("%.0f+0x%d", value, minutes)})
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("the metrics have no series of namespace %q", namespace)
	}
	return all, nil
}

// testRules has promtool run one group of tests against the chart's alerts.
func testRules(ctx context.Context, group testGroup) error {
	text, err := yaml.Marshal(testFile{RuleFiles: []string{Rules()}, Interval: "5m", Tests: []testGroup{group}})
	if err != nil {
		return err
	}

	dir, err := os.MkdirTemp("", "promtool")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	file := filepath.Join(dir, "test.yaml")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		return err
	}
	return Run(ctx, "test", "rules", file)
}
