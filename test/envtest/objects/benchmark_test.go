//go:build unix

package objects_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"path"
	"strings"
	"syscall"
	"testing"
	"testing/fstest"
	"time"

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

// BenchmarkShareOfARun reports the share of CPU time that object checks take in a run with one HelmRelease per chart.
func BenchmarkShareOfARun(b *testing.B) {
	log.SetOutput(io.Discard)
	releases, folder := releasesAndCharts()
	var timer checkTimer

	start := cpuTime()
	for b.Loop() {
		catalogue, problems := chart.OpenCatalogue(folder, chart.DefaultLimits())
		if len(problems) > 0 {
			b.Fatalf("OpenCatalogue() problems = %v", problems)
		}
		location := repo.Location{Root: "."}
		snapshot := must(repo.Load(b.Context(), releases, []string{"."}, repo.Options{Location: location}))

		must(fleet.Run(b.Context(), snapshot, lint.Options{
			Cluster: func(string) lint.Target { return lint.NewTarget("v1.37.2", nil) },
			Checks:  []lint.Check{timer.check},
			CRDs:    must(lint.NewKnownCRDs(nil)),
			Checkers: lint.Checkers{fleet.GitOps{
				Tools: chartcheck.Tools{Schemas: schema.NewChecker(), Renderer: render.NewInProcess()},
				Charts: func() (gitops.Charts, error) {
					return gitops.Charts{Catalogue: catalogue, Limits: chart.DefaultLimits()}, nil
				},
			}},
		}))
	}
	wholeRun := cpuTime() - start - timer.repeatedChecks

	b.ReportMetric(float64(timer.objects)/float64(b.N), "objects")
	b.ReportMetric(100*(timer.repeatedChecks+timer.clusterChecks).Seconds()/wholeRun.Seconds(), "%-of-run")
}

// releasesAndCharts returns a repository with a HelmRelease for each chart, and a folder with the charts.
func releasesAndCharts() (releases, folder fstest.MapFS) {
	releases, folder = fstest.MapFS{}, fstest.MapFS{}
	for _, c := range chartsToTry() {
		indentedValues := strings.ReplaceAll(string(requiredValues(c)), "\n", "\n    ")
		releases[c.Ref.Name+".yaml"] = &fstest.MapFile{Data: fmt.Appendf(nil, helmRelease, c.Ref.Name, indentedValues)}
		for _, f := range c.Files() {
			folder[path.Join(c.Ref.Name, f.Name)] = &fstest.MapFile{Data: f.Data}
		}
	}
	return releases, folder
}

// checkTimer adds up the CPU time of the object checks.
type checkTimer struct {
	objects int
	// repeatedChecks is the time of the checks that are part of a render. They can only be timed by repeating them.
	repeatedChecks time.Duration
	// clusterChecks is the time of the checks that follow the renders.
	clusterChecks time.Duration
}

// check is a lint.Check that runs and times both kinds of checks.
func (timer *checkTimer) check(ctx context.Context, c *lint.Cluster) error {
	start := cpuTime()
	for _, e := range c.Entries {
		if e.Release == nil || e.Release.Rendered == nil {
			return fmt.Errorf("%s was not rendered: %v", e.Resource, e.Findings)
		}
		for _, u := range e.Release.Rendered.WithHooks() {
			timer.objects++
			objectcheck.Check(ctx, u, e.Release.Check.ObjectTarget())
			objectcheck.CheckAPIServed(u, e.Release.Check.ObjectTarget())
		}
	}
	timer.repeatedChecks += cpuTime() - start

	start = cpuTime()
	var err error
	for _, check := range checks.All() {
		err = errors.Join(err, check(ctx, c))
	}
	timer.clusterChecks += cpuTime() - start
	return err
}

// cpuTime returns the processor time of the process, which a busy machine does not change.
func cpuTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // It fails only for invalid arguments.
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
