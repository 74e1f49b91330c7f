package main

import (
	"flag"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// The operator's Helm chart checks flags and variables before it installs anything. These files tell it how.
const (
	chartFlagsFile   = "../../charts/portcullis/files/flags.txt"
	chartFormatsFile = "../../charts/portcullis/files/formats.yaml"
)

// sampleValues are tried for every flag and variable.
var sampleValues = []string{
	"true", "False", "yes",
	"0", "1", "100", "101", "-1", "1.5", "65535", "65536",
	"0s", "30s", "1h30m", "1.5h", "-5m", "1d", "10M",
	"Adopt", "adopt", "json", "Console", "debug", "INFO", "warn", "nano", "nanos", "millis", "iso8601", "RFC3339",
	"team-a", "team.a", "Team", "a,b", "a,,b", "a;b",
	"example.com:443", "*.example.com", "https://example.com/a", "oci://example.com/a", "https:///a",
}

func TestChartListsEveryFlagOfTheManager(t *testing.T) {
	listed := slices.Sorted(strings.FieldsSeq(testfile.Text(t, chartFlagsFile)))

	if diff := cmp.Diff(managerFlagNames(), listed); diff != "" {
		t.Errorf("%s is out of date (-flags +file):\n%s", chartFlagsFile, diff)
	}
}

func TestChartAndManagerRefuseTheSameValuesOfFlags(t *testing.T) {
	// The chart cannot know which files a pod has.
	fileFlags := []string{"kubeconfig", "metrics-cert-dir", "webhook-cert-dir", "webhook-client-ca"}
	patterns := readChartPatterns(t)
	env := map[string]string{envCharts: t.TempDir(), envCacheDirectory: t.TempDir()}

	for _, name := range managerFlagNames() {
		if slices.Contains(fileFlags, name) {
			continue
		}
		for _, value := range sampleValues {
			_, err := readSettings([]string{"--" + name + "=" + value}, lookupIn(env))

			if got, want := patterns.refuse(name, value), err != nil; got != want {
				t.Errorf("--%s=%s: the chart refuses = %t, want %t; the manager: %v", name, value, got, want, err)
			}
		}
	}
}

func TestChartAndManagerRefuseTheSameValuesOfVariables(t *testing.T) {
	variables := []string{
		envBridge, envServiceAccount, envNamespace, envPull, envRepository, envPullHTTP, envPullVerify, envCacheTTL,
	}
	patterns := readChartPatterns(t)
	chartsDir, cacheDir := t.TempDir(), t.TempDir()

	for _, name := range variables {
		for _, value := range sampleValues {
			env := map[string]string{envCharts: chartsDir, envCacheDirectory: cacheDir, name: value}

			_, err := readSettings(nil, lookupIn(env))

			if got, want := patterns.refuse(name, value), err != nil; got != want {
				t.Errorf("%s=%s: the chart refuses = %t, want %t; the manager: %v", name, value, got, want, err)
			}
		}
	}
}

// managerFlagNames returns the names of all flags, sorted.
func managerFlagNames() []string {
	var names []string
	(&settings{}).flags().VisitAll(func(f *flag.Flag) { names = append(names, f.Name) })

	return names
}

// lookupIn returns a stand-in for os.LookupEnv.
func lookupIn(env map[string]string) func(string) (string, bool) {
	return func(name string) (string, bool) {
		value, isSet := env[name]
		return value, isSet
	}
}

// chartPatterns has the patterns that the value of each flag or variable must match.
type chartPatterns map[string][]*regexp.Regexp

func readChartPatterns(t *testing.T) chartPatterns {
	t.Helper()

	var formats map[string]struct {
		Pattern string
		Names   []string
	}
	if err := yaml.Unmarshal([]byte(testfile.Text(t, chartFormatsFile)), &formats); err != nil {
		t.Fatalf("parsing %s: %v", chartFormatsFile, err)
	}

	patterns := chartPatterns{}
	for _, format := range formats {
		for _, name := range format.Names {
			patterns[name] = append(patterns[name], regexp.MustCompile("^(?:"+format.Pattern+")$"))
		}
	}

	return patterns
}

// refuse reports whether the chart refuses a value of a flag or variable.
func (p chartPatterns) refuse(name, value string) bool {
	return slices.ContainsFunc(p[name], func(pattern *regexp.Regexp) bool { return !pattern.MatchString(value) })
}
