//go:build unix

package objects_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"path"
	"strings"
	"syscall"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/checks"
	"github.com/portcullis-operator/portcullis/internal/lint/fleet"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

const helmRelease = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: %[1]s, namespace: %[1]s}
spec:
  interval: 1h
  chart: {spec: {chart: %[1]s, sourceRef: {kind: HelmRepository, name: charts}}}
  values:
    %s
`

// cpu returns the processor time of the process, which a busy machine does not change.
func cpu() float64 {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return float64(usage.Utime.Nano() + usage.Stime.Nano())
}

// BenchmarkShareOfARun reports how much of a run with one HelmRelease per chart goes into object checks. Those made during
// the render are timed by repeating them.
func BenchmarkShareOfARun(b *testing.B) {
	log.SetOutput(io.Discard)
	releases, folder := fstest.MapFS{}, fstest.MapFS{}
	for _, c := range chartsToTry() {
		text, _ := os.ReadFile(path.Join(cmp.Or(*chartFolder, "testdata"), c.Ref.Name+".yaml"))
		releases[c.Ref.Name+".yaml"] = &fstest.MapFile{Data: fmt.Appendf(nil, helmRelease, c.Ref.Name, strings.ReplaceAll(string(text), "\n", "\n    "))}
		for _, f := range c.Files() {
			folder[path.Join(c.Ref.Name, f.Name)] = &fstest.MapFile{Data: f.Data}
		}
	}
	var inStep, repeated, objects float64
	timed := func(ctx context.Context, c *lint.Cluster) error {
		start := cpu()
		for _, e := range c.Entries {
			if e.Release == nil || e.Release.Rendered == nil {
				return fmt.Errorf("%s was not rendered: %v", e.Resource, e.Findings)
			}
			for _, u := range e.Release.Rendered.WithHooks() {
				objects++
				objectcheck.Check(ctx, u, e.Release.Check.ObjectTarget())
				objectcheck.CheckAPIServed(u, e.Release.Check.ObjectTarget())
			}
		}
		middle := cpu()
		var err error
		for _, check := range checks.All() {
			err = errors.Join(err, check(ctx, c))
		}
		repeated, inStep = repeated+middle-start, inStep+cpu()-middle
		return err
	}
	start := cpu()
	for b.Loop() {
		catalogue, _ := chart.OpenCatalogue(folder, chart.DefaultLimits())
		snapshot := must(repo.Load(b.Context(), releases, []string{"."}, repo.Options{Location: repo.Location{Root: "."}}))
		must(fleet.Run(b.Context(), snapshot, lint.Options{
			Cluster: func(string) lint.Target { return lint.NewTarget("v1.37.2", nil) }, Checks: []lint.Check{timed}, CRDs: must(lint.NewKnownCRDs(nil)),
			Checkers: lint.Checkers{fleet.GitOps{
				Tools: chartcheck.Tools{Schemas: schema.NewChecker(), Renderer: render.NewInProcess()},
				Charts: func() (gitops.Charts, error) {
					return gitops.Charts{Catalogue: catalogue, Limits: chart.DefaultLimits()}, nil
				},
			}},
		}))
	}
	b.ReportMetric(objects/float64(b.N), "objects")
	b.ReportMetric(100*(repeated+inStep)/(cpu()-start-repeated), "%-of-run")
}
