package helm_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

// BenchmarkAgainstHelmTemplate compares the CPU time of whole processes, on the chart 10.3.0 in PUBLISHED_CHARTS.
func BenchmarkAgainstHelmTemplate(b *testing.B) {
	published := os.Getenv("PUBLISHED_CHARTS")
	if published == "" {
		b.Skip("PUBLISHED_CHARTS is not set")
	}
	command := program.Command(b)
	release := []string{"gitlab", filepath.Join(published, "gitlab-10.3.0.tgz"), "-f", "../../examples/helm/values.yaml"}
	measure := func(name string, verbs ...string) time.Duration {
		cmd := exec.CommandContext(b.Context(), name, append(verbs, release...)...)
		cmd.Env = []string{"HOME=" + b.TempDir()}
		if output, err := cmd.CombinedOutput(); err != nil {
			b.Fatalf("%s: %v\n%s", name, err, output)
		}
		return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	var ours, helms time.Duration
	for b.Loop() {
		ours += measure(command, "helm", "validate")
		helms += measure("helm", "template")
	}
	b.ReportMetric(ours.Seconds()/helms.Seconds(), "of-helm-template")
	b.ReportMetric(ours.Seconds()/float64(b.N), "processor-s")
	b.ReportMetric(0, "ns/op")
}
