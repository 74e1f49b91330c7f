package webhooks

import (
	"bytes"
	"flag"
	"os"
	"testing"
	"time"

	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"

	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/render/sandbox"
)

var inProcess = flag.Bool("in-process", false, "render in this process and keep no render, for a complete profile")

// renderWorker is the argument that makes this test program a render process, as it does the manager.
const renderWorker = "render-worker"

func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == renderWorker {
		os.Exit(sandbox.Main(os.Stdin, os.Stdout))
	}
	os.Exit(m.Run())
}

// BenchmarkApply measures the CPU time of a whole admission request, including that of the warm render process.
// The metric "of-helm" divides it by the time that Helm takes from the archive to the manifests.
func BenchmarkApply(b *testing.B) {
	pool := sandbox.New(sandbox.Config{Command: []string{os.Args[0], renderWorker}, Workers: 1, Now: time.Now})
	defer pool.Close()
	renderer := pool.ForReviews().Render
	if *inProcess {
		renderer = render.NewInProcess().Render
	}
	totalCPUTime := func(b *testing.B) time.Duration {
		b.Helper()
		return processorTime(b) + pool.ProcessorTime()
	}

	archive, source := gitlabArchive(b)
	gitlab := installGitLab(b, archive, renderer)
	helmTime := helmProcessorTime(b, archive, gitlab.values)
	b.Logf("Helm takes %s", helmTime)

	for _, tt := range applyCases(source) {
		b.Run(tt.name, func(b *testing.B) {
			gitlab.checkApply(b, tt) // Warm up: the first request with other subcharts has them processed.
			gitlab.renders.Store(0)
			start := totalCPUTime(b)

			for b.Loop() {
				gitlab.checkApply(b, tt)
			}

			secondsPerRequest := (totalCPUTime(b) - start).Seconds() / float64(b.N)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(secondsPerRequest*1000, "cpu-ms")
			b.ReportMetric(secondsPerRequest/helmTime.Seconds(), "of-helm")
			b.ReportMetric(float64(gitlab.renders.Load())/float64(b.N), "renders")
		})
	}
}

// helmProcessorTime returns the mean CPU time of helmTemplate.
func helmProcessorTime(b *testing.B, archive []byte, values map[string]any) time.Duration {
	b.Helper()

	const runs = 2
	start := processorTime(b)
	for range runs {
		if err := helmTemplate(archive, values); err != nil {
			b.Fatalf("rendering with Helm: %v", err)
		}
	}

	return (processorTime(b) - start) / runs
}

// helmTemplate does what "helm template" does: load the archive, compile and check the schemas, and render.
func helmTemplate(archive []byte, values map[string]any) error {
	loaded, err := loader.LoadArchive(bytes.NewReader(archive))
	if err != nil {
		return err
	}
	if err := chartutil.ProcessDependenciesWithMerge(loaded, values); err != nil {
		return err
	}

	capabilities := chartutil.DefaultCapabilities.Copy()
	capabilities.KubeVersion = chartutil.KubeVersion{Version: "v1.37.2", Major: "1", Minor: "37"}
	release := chartutil.ReleaseOptions{Name: "gitlab", Namespace: "prod", Revision: 1, IsInstall: true}
	renderValues, err := chartutil.ToRenderValues(loaded, values, release, capabilities)
	if err != nil {
		return err
	}

	_, err = engine.Render(loaded, renderValues)
	return err
}
