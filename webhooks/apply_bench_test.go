package webhooks

import (
	"bytes"
	"flag"
	"os"
	"testing"
	"time"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"

	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/render/sandbox"
)

var inProcess = flag.Bool("in-process", false, "render in the benchmark's process and keep no render, so that a profile shows everything")

// renderWorker is the argument on which this test program is a render process, as the manager is.
const renderWorker = "render-worker"

func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == renderWorker {
		os.Exit(sandbox.Main(os.Stdin, os.Stdout))
	}
	os.Exit(m.Run())
}

// BenchmarkApply measures the CPU time of whole requests, with that of the warm render process, against what Helm takes from the
// archive to the manifests.
func BenchmarkApply(b *testing.B) {
	archive, which := gitlabArchive(b)
	pool := sandbox.New(sandbox.Config{Command: []string{os.Args[0], renderWorker}, Workers: 1, Now: time.Now})
	defer pool.Close()
	renderer := pool.ForReviews().Render
	if *inProcess {
		renderer = render.NewInProcess().Render
	}
	running := install(b, archive, renderer)
	helm := helmProcessorTime(b, archive, running.values)
	b.Logf("Helm takes %s", helm)
	for _, a := range applies(which) {
		b.Run(a.name, func(b *testing.B) {
			running.send(b, a) // The first request with other subcharts has them processed.
			renders, start := running.renders.Load(), processorTime(b)+pool.ProcessorTime()
			for b.Loop() {
				running.send(b, a)
			}
			each := (processorTime(b) + pool.ProcessorTime() - start).Seconds() / float64(b.N)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(each*1000, "cpu-ms")
			b.ReportMetric(each/helm.Seconds(), "of-helm")
			b.ReportMetric(float64(running.renders.Load()-renders)/float64(b.N), "renders")
		})
	}
}

func helmProcessorTime(b *testing.B, archive []byte, values map[string]any) time.Duration {
	b.Helper()
	const runs = 2
	start := processorTime(b)
	for range runs {
		loaded, err := loader.LoadArchive(bytes.NewReader(archive))
		if err == nil {
			err = helmTemplate(loaded, values)
		}
		if err != nil {
			b.Fatal(err)
		}
	}
	return (processorTime(b) - start) / runs
}

// helmTemplate is what Helm does between the archive and the manifests: check the values against the schemas, which it
// compiles each time, and execute the templates.
func helmTemplate(c *helmchart.Chart, values map[string]any) error {
	if err := chartutil.ProcessDependenciesWithMerge(c, values); err != nil {
		return err
	}
	capabilities := chartutil.DefaultCapabilities.Copy()
	capabilities.KubeVersion = chartutil.KubeVersion{Version: "v1.37.2", Major: "1", Minor: "37"}
	prepared, err := chartutil.ToRenderValues(c, values, chartutil.ReleaseOptions{Name: "gitlab", Namespace: "prod", Revision: 1, IsInstall: true}, capabilities)
	if err != nil {
		return err
	}
	_, err = engine.Render(c, prepared)
	return err
}
