package helm_test

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"helm.sh/helm/v4/pkg/strvals"
	"sigs.k8s.io/yaml"
)

var (
	upgradeFlag = flag.String("upgrade", "", "OLD,NEW,VALUES: the charts and values to measure, in place of GitLab's")
	editFlag    = flag.String("edit", "gitlab.webservice.maxReplicas=12", "KEY=VALUE: the edit before the second check")
)

// BenchmarkAgainstHelmTemplate compares the CPU time of whole processes, by default on the charts in PUBLISHED_CHARTS.
func BenchmarkAgainstHelmTemplate(b *testing.B) {
	if inputs := strings.Split(*upgradeFlag, ","); len(inputs) == 3 {
		measureUpgrade(b, inputs[0], inputs[1], inputs[2])
		return
	}

	published := os.Getenv("PUBLISHED_CHARTS")
	if published == "" || *upgradeFlag != "" {
		b.Skip("set PUBLISHED_CHARTS, or -upgrade OLD,NEW,VALUES")
	}

	oldChart := published + "/gitlab-10.2.4.tgz"
	newChart := published + "/gitlab-10.3.0.tgz"
	b.Run("short values", func(b *testing.B) {
		measureUpgrade(b, oldChart, newChart, "../../examples/helm/values.yaml")
	})
	b.Run("long values", func(b *testing.B) {
		measureUpgrade(b, oldChart, newChart, "testdata/gitlab-long-values.yaml")
	})
}

// BenchmarkTenTimesTheKeys compares the diffs of 5,000 and of 500 changed values. Linear growth gives at most 10.
func BenchmarkTenTimesTheKeys(b *testing.B) {
	command := commandPath(b)
	sh := newShell(b)
	sh.write(b, "shop/templates/items.yaml", []byte(`apiVersion: v1
kind: ConfigMap
metadata: {name: items}
data: {{ toYaml .Values.items | nindent 2 }}`))

	measureDiff := func(total *cost, keys int) {
		sh.write(b, "old", numberedItems("old", keys))
		sh.write(b, "new", numberedItems("new", keys))
		total.addRun(b, b.TempDir(), command,
			"helm", "diff", "shop", sh.dir+"/shop", "-f", sh.dir+"/new", "--base-values", sh.dir+"/old")
	}

	var few, many cost
	for b.Loop() {
		measureDiff(&few, 500)
		measureDiff(&many, 5000)
	}

	b.ReportMetric(many.cpuSeconds/few.cpuSeconds, "times")
	b.ReportMetric(0, "ns/op")
}

// measureUpgrade reports the CPU time of each check as a multiple of "helm template" on the charts that it renders.
func measureUpgrade(b *testing.B, oldChart, newChart, values string) {
	b.Helper()
	command := commandPath(b)
	editedValues := editedCopy(b, values)
	baseFlags := []string{"--base-chart", oldChart, "--base-values", values}

	// Each check runs with an empty cache, and then with that cache on edited values.
	type checkCost struct{ cold, edited cost }
	measureCheck := func(total *checkCost, subcommand string, flags ...string) {
		home := b.TempDir()
		arguments := append([]string{"helm", subcommand, "release", newChart}, flags...)
		total.cold.addRun(b, home, command, append(arguments, "-f", values)...)
		total.edited.addRun(b, home, command, append(arguments, "-f", editedValues)...)
	}

	var renderOld, renderNew cost
	var install, upgrade, diff checkCost
	for b.Loop() {
		renderOld.addRun(b, b.TempDir(), "helm", "template", "release", oldChart, "-f", values)
		renderNew.addRun(b, b.TempDir(), "helm", "template", "release", newChart, "-f", values)
		measureCheck(&install, "validate")
		measureCheck(&upgrade, "validate", baseFlags...)
		measureCheck(&diff, "diff", baseFlags...)
	}

	bothRenders := renderOld.cpuSeconds + renderNew.cpuSeconds
	b.ReportMetric(install.cold.cpuSeconds/renderNew.cpuSeconds, "install/render")
	b.ReportMetric(upgrade.cold.cpuSeconds/bothRenders, "validate/renders")
	b.ReportMetric(diff.cold.cpuSeconds/bothRenders, "diff/renders")

	b.ReportMetric(install.edited.cpuSeconds/renderNew.cpuSeconds, "edited-install/render")
	b.ReportMetric(install.edited.peakMiB, "edited-install-MiB")
	b.ReportMetric(upgrade.edited.cpuSeconds/bothRenders, "edited-validate/renders")
	b.ReportMetric(diff.edited.cpuSeconds/bothRenders, "edited-diff/renders")
	b.ReportMetric(0, "ns/op") // Hide the default metric.
}

// numberedItems returns a values file whose items are "item1: PREFIX1", "item2: PREFIX2" and so on.
func numberedItems(prefix string, count int) []byte {
	values := []byte("items:\n")
	for n := 1; n <= count; n++ {
		values = fmt.Appendf(values, "  item%d: %s%d\n", n, prefix, n)
	}
	return values
}

// editedCopy returns a copy of a values file with the change of -edit.
func editedCopy(b *testing.B, file string) string {
	b.Helper()
	text, err := os.ReadFile(file)
	must(b, err)

	values := map[string]any{}
	must(b, yaml.Unmarshal(text, &values))
	must(b, strvals.ParseInto(*editFlag, values))
	text, err = yaml.Marshal(values)
	must(b, err)

	edited := filepath.Join(b.TempDir(), "values.yaml")
	must(b, os.WriteFile(edited, text, 0o600))
	return edited
}

// cost is the CPU time of all runs of a program, and the peak memory of the largest.
type cost struct {
	cpuSeconds float64
	peakMiB    float64
}

// addRun runs a program with its caches in the folder home, and adds its cost.
func (c *cost) addRun(b *testing.B, home, name string, arguments ...string) {
	b.Helper()
	cmd := exec.CommandContext(b.Context(), name, arguments...)
	cmd.Env = []string{"HOME=" + home}
	output, err := cmd.CombinedOutput()
	hasFindings := name != "helm" && cmd.ProcessState.ExitCode() == 1
	if err != nil && !hasFindings {
		b.Fatalf("%s: %v\n%s", name, err, output)
	}

	usage, _ := cmd.ProcessState.SysUsage().(*syscall.Rusage)
	c.cpuSeconds += (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
	c.peakMiB = max(c.peakMiB, float64(usage.Maxrss)/1024) // Linux counts in KiB.
}
