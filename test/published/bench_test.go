//go:build bridge

package published_test

import (
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// This file gives the same values to portcullis and to Helm's SDK, which judges whether a value has an effect.

var slipChart = flag.String("slip-chart", "", "the archive of a published GitLab chart 10, in place of the stand-in")

// chartBench has portcullis and Helm, for one chart.
type chartBench struct {
	helm    *judge
	command string // The path of portcullis.
	chart   string // The chart's archive or folder.
}

// newChartBench uses the chart of -slip-chart, or else the stand-in for chart 10.3.0.
func newChartBench(t *testing.T) chartBench {
	t.Helper()
	log.SetOutput(io.Discard) // Helm logs values that it ignores.
	b := chartBench{command: program.Command(t), chart: *slipChart}
	if b.chart != "" {
		b.helm = newJudge(t, b.chart)
		return b
	}

	archive, err := charts.GitLab().Archive("10.3.0")
	if err != nil {
		t.Fatalf("packing the stand-in: %v", err)
	}
	b.chart = t.TempDir()
	b.helm = newJudge(t, writeFile(t, t.TempDir(), "gitlab.tgz", archive))

	// The published charts have no root schema.
	b.helm.files = slices.DeleteFunc(b.helm.files, func(file *loader.BufferedFile) bool {
		return file.Name == "values.schema.json"
	})
	for _, file := range b.helm.files {
		writeFile(t, b.chart, file.Name, file.Data)
	}
	return b
}

// correctValues returns a values file without mistakes for the chart under test.
func correctValues(t *testing.T) []byte {
	t.Helper()
	if *slipChart != "" {
		return []byte(testfile.Text(t, "testdata/published.yaml"))
	}
	return []byte(testfile.Text(t, "testdata/stand-in.yaml"))
}

// helmResult returns what Helm makes of a values file. Two results are equal if the files have the same effect.
func (b chartBench) helmResult(t *testing.T, valuesYAML []byte) judgement {
	t.Helper()
	return b.helm.install(decodeValues(t, valuesYAML))
}

// printedFinding is a finding in the JSON output of portcullis.
type printedFinding struct {
	File, Field, Code, Message, Remedy string
	Line                               int
}

// benchValuesFile is the name under which the command gets the values.
const benchValuesFile = "mine.yaml"

// validate runs portcullis helm validate, and returns its findings in the values file.
func (b chartBench) validate(t *testing.T, valuesYAML []byte) []printedFinding {
	t.Helper()
	return slices.DeleteFunc(b.allFindings(t, valuesYAML), func(f printedFinding) bool {
		return f.File != benchValuesFile
	})
}

// allFindings is like validate, but also returns the findings about values that the file does not set.
func (b chartBench) allFindings(t *testing.T, valuesYAML []byte) []printedFinding {
	t.Helper()
	args := []string{"helm", "validate", "gitlab", b.chart, "-n", "team", "-f", benchValuesFile, "-o", "json"}
	cmd := exec.CommandContext(t.Context(), b.command, args...)
	cmd.Dir = t.TempDir()
	writeFile(t, cmd.Dir, benchValuesFile, valuesYAML)

	// A finding can fail the command, so its error matters only if there is no report.
	output, runErr := cmd.Output()
	var report struct{ Results []printedFinding }
	if err := json.Unmarshal(output, &report); err != nil {
		t.Fatalf("%s printed no report: %v (its error: %v)", cmd, err, runErr)
	}
	return report.Results
}

// coalesce merges values over the defaults of the chart, and of those subcharts that the enabling values turn on.
func coalesce(t *testing.T, helm *judge, enabling, merged map[string]any) map[string]any {
	t.Helper()
	chart, err := loader.LoadFiles(helm.files)
	if err != nil {
		t.Fatalf("loading the chart: %v", err)
	}
	if err := chartutil.ProcessDependenciesWithMerge(chart, enabling); err != nil {
		t.Fatalf("selecting the subcharts: %v", err)
	}
	complete, err := chartutil.CoalesceValues(chart, merged)
	if err != nil {
		t.Fatalf("merging the defaults: %v", err)
	}
	return complete
}

// decodeValues parses a values file.
func decodeValues(t *testing.T, text []byte) map[string]any {
	t.Helper()
	var tree map[string]any
	if err := yaml.Unmarshal(text, &tree); err != nil {
		t.Fatalf("parsing the values: %v", err)
	}
	return tree
}

// encodeValues returns values as YAML.
func encodeValues(t *testing.T, tree map[string]any) []byte {
	t.Helper()
	text, err := yaml.Marshal(tree)
	if err != nil {
		t.Fatalf("encoding the values: %v", err)
	}
	return text
}

// writeFile creates a file with its folders, and returns its path.
func writeFile(t *testing.T, folder, name string, data []byte) string {
	t.Helper()
	file := filepath.Join(folder, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, data, 0o600)); err != nil {
		t.Fatalf("writing %s: %v", name, err)
	}
	return file
}
