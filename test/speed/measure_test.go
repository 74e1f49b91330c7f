//go:build linux

package speed_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

var repeatBelow = flag.Duration("repeat-below", time.Hour,
	"CPU time from which one run stands for the median of several")

// cost is the time and the peak memory of one run of a program.
type cost struct {
	cpu     time.Duration
	wall    time.Duration
	peakMiB float64
	output  string
}

// baselines are the costs that a run is compared with, by name. A zero cost was not measured.
type baselines map[string]cost

// workspace says where a program runs.
type workspace struct {
	dir         string
	cache       string // XDG_CACHE_HOME. The default is dir.
	maxExitCode int    // A higher code is a failure. With 0, portcullis must also have checked every release.
}

// run measures a program, and stops the benchmark if the program fails.
func (w workspace) run(tb testing.TB, program string, args ...string) cost {
	tb.Helper()

	spent, err := w.tryRun(tb.Context(), program, args...)
	must(tb, err)
	return spent
}

// medianRun is like run, but returns the median of several runs.
func (w workspace) medianRun(tb testing.TB, runs int, program string, args ...string) cost {
	tb.Helper()
	return median(runs, func() cost { return w.run(tb, program, args...) })
}

// tryRun measures a program. It returns an error if the program is killed, or exits with a code above the limit.
func (w workspace) tryRun(ctx context.Context, program string, args ...string) (cost, error) {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = w.dir
	cmd.Env = append(os.Environ(), "XDG_CACHE_HOME="+cmp.Or(w.cache, w.dir))

	start := time.Now()
	output, err := cmd.CombinedOutput()
	if code := cmd.ProcessState.ExitCode(); code < 0 || code > w.maxExitCode {
		return cost{}, fmt.Errorf("%s: %w\n%s", cmd, err, tail(string(output)))
	}

	usage, _ := cmd.ProcessState.SysUsage().(*syscall.Rusage)
	return cost{
		cpu:     cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(),
		wall:    time.Since(start),
		peakMiB: float64(usage.Maxrss) / 1024, // Linux counts in KiB.
		output:  string(output),
	}, nil
}

// median returns the run with the median CPU time. A first run that reaches -repeat-below is not repeated.
func median(runs int, measure func() cost) cost {
	first := measure()
	if first.cpu >= *repeatBelow {
		return first
	}

	costs := []cost{first}
	for len(costs) < runs {
		costs = append(costs, measure())
	}
	slices.SortFunc(costs, func(a, b cost) int { return cmp.Compare(a.cpu, b.cpu) })
	return costs[runs/2]
}

// report prints a cost as a sub-benchmark, with the ratio of its CPU time to that of each baseline.
func report(b *testing.B, name string, measured cost, others baselines) {
	b.Helper()

	b.Run(name, func(b *testing.B) {
		b.ReportMetric(0, "ns/op") // Hide the default metric.
		b.ReportMetric(measured.cpu.Seconds(), "cpu-s")
		b.ReportMetric(measured.wall.Seconds()/measured.cpu.Seconds(), "wall/cpu")
		b.ReportMetric(measured.peakMiB, "MiB")

		for label, baseline := range others {
			if baseline.cpu > 0 {
				b.ReportMetric(measured.cpu.Seconds()/baseline.cpu.Seconds(), "of-"+label)
			}
		}
	})
}

// expectOutput stops the benchmark unless the output shows that a run did the work that was to be measured.
func expectOutput(tb testing.TB, measured cost, want string) {
	tb.Helper()

	if !strings.Contains(measured.output, want) {
		tb.Fatalf("output ends with:\n%s\nwant it to contain %q", tail(measured.output), want)
	}
}

// tail shortens an output for a failure message.
func tail(output string) string {
	const maxBytes = 4000
	return output[max(0, len(output)-maxBytes):]
}
