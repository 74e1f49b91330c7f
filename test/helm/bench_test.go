package helm_test

import (
	"flag"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

var upgradeFlag = flag.String("upgrade", "", "OLD,NEW,VALUES: the charts and the values of the upgrade to measure, in place of GitLab's")

// cpuSeconds runs a program with an empty home folder, and so without a cache.
func cpuSeconds(b *testing.B, name string, arguments ...string) float64 {
	b.Helper()
	cmd := exec.CommandContext(b.Context(), name, arguments...)
	cmd.Env = []string{"HOME=" + b.TempDir()}
	output, err := cmd.CombinedOutput()
	hasFindings := name != "helm" && cmd.ProcessState.ExitCode() == 1
	if err != nil && !hasFindings {
		b.Fatalf("%s: %v\n%s", name, err, output)
	}
	return (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
}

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

	old := published + "/gitlab-10.2.4.tgz"
	next := published + "/gitlab-10.3.0.tgz"
	b.Run("short values", func(b *testing.B) { measureUpgrade(b, old, next, "../../examples/helm/values.yaml") })
	b.Run("long values", func(b *testing.B) { measureUpgrade(b, old, next, "testdata/gitlab-long-values.yaml") })
}

func measureUpgrade(b *testing.B, old, next, values string) {
	b.Helper()
	command := program.Command(b)
	var renderOld, renderNext, install, validate, diff float64
	for b.Loop() {
		renderOld += cpuSeconds(b, "helm", "template", "release", old, "-f", values)
		renderNext += cpuSeconds(b, "helm", "template", "release", next, "-f", values)
		install += cpuSeconds(b, command, "helm", "validate", "release", next, "-f", values)
		validate += cpuSeconds(b, command, "helm", "validate", "release", next, "-f", values, "--base-chart", old, "--base-values", values)
		diff += cpuSeconds(b, command, "helm", "diff", "release", next, "-f", values, "--base-chart", old, "--base-values", values)
	}
	b.ReportMetric(install/renderNext, "install/render")
	b.ReportMetric(validate/(renderOld+renderNext), "validate/renders")
	b.ReportMetric(diff/(renderOld+renderNext), "diff/renders")
	b.ReportMetric(0, "ns/op")
}

// BenchmarkTenTimesTheKeys compares the diffs of 5,000 and of 500 changed values.
func BenchmarkTenTimesTheKeys(b *testing.B) {
	command := program.Command(b)
	s := newShell(b, command)
	s.write(b, "shop/templates/items.yaml", []byte("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: items}\ndata: {{ toYaml .Values.items | nindent 2 }}"))
	measure := func(keys string) float64 {
		s.succeed(b, `for side in old new; do (echo items:; seq `+keys+` | sed "s/.*/  item&: $side&/") >$side; done`)
		return cpuSeconds(b, command, "helm", "diff", "shop", s.dir+"/shop", "-f", s.dir+"/new", "--base-values", s.dir+"/old")
	}
	var few, many float64
	for b.Loop() {
		few += measure("500")
		many += measure("5000")
	}
	b.ReportMetric(many/few, "times")
	b.ReportMetric(0, "ns/op")
}
