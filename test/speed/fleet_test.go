//go:build linux

package speed_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"testing"
	"time"
)

var (
	flate       = flag.String("flate", "", "path of flate; without it, only Helm is compared")
	releasesDir = flag.String("releases", "",
		"directory with a folder per chart, holding its archive and one values file per release")
)

// BenchmarkFleet checks a Flux repository of HelmReleases. It compares the command with "helm template" on every
// release, and with flate, another checker of Flux repositories.
func BenchmarkFleet(b *testing.B) {
	releases := readReleases(b, cmp.Or(*releasesDir, writeStandInReleases(b, 60)))
	url := serveCharts(b, releases)
	oneCluster := writeFleet(b, url, releases, "a")
	threeClusters := writeFleet(b, url, releases, "a", "b", "c")
	helmCost := templateEachRelease(b, oneCluster, releases)

	// With empty caches. The last cache that flate fills is kept for the later steps.
	warm := workspace{dir: oneCluster}
	flateCost := median(3, func() cost {
		warm.cache = b.TempDir()
		return runFlate(b, warm)
	})
	first := median(3, func() cost { return runValidate(b, workspace{dir: oneCluster, cache: b.TempDir()}) })
	report(b, "first", first, baselines{"helm": helmCost, "flate": flateCost})

	// With warm caches, and no change.
	runValidate(b, warm)
	flateCost = median(5, func() cost { return runFlate(b, warm) })
	second := median(5, func() cost { return runValidate(b, warm) })
	report(b, "second", second, baselines{"helm": helmCost, "flate": flateCost})

	// After an edit, with a base revision that shows which release has changed.
	flateCost = medianAfterEdit(b, runFlate, warm, "--base", "HEAD")
	withBase := medianAfterEdit(b, runValidate, warm, "--base", "HEAD")
	expectOutput(b, withBase, fmt.Sprintf("%d unchanged", len(releases)-1))
	report(b, "one line changed", withBase, baselines{"helm": helmCost, "flate": flateCost})

	// After an edit, with only the cache to save work.
	flateCost = medianAfterEdit(b, runFlate, warm)
	withoutBase := medianAfterEdit(b, runValidate, warm)
	report(b, "one line changed, no base", withoutBase, baselines{"helm": helmCost, "flate": flateCost})

	// With the same releases in three clusters.
	shared := runValidate(b, workspace{dir: threeClusters, cache: b.TempDir()})
	report(b, "three clusters", shared, baselines{"one": first})
}

// checker is runValidate or runFlate.
type checker func(tb testing.TB, work workspace, flags ...string) cost

// medianAfterEdit returns the median of five checks, each after a new edit to one release.
func medianAfterEdit(tb testing.TB, check checker, work workspace, flags ...string) cost {
	tb.Helper()

	return median(5, func() cost {
		changeOneLine(tb, glob(tb, work.dir, "apps", "*", "release.yaml")...)
		return check(tb, work, flags...)
	})
}

// runValidate measures "portcullis validate" on a repository whose charts it has to pull.
func runValidate(tb testing.TB, work workspace, flags ...string) cost {
	tb.Helper()

	args := append([]string{"validate", "--pull", "--plain-http", "."}, flags...)
	return work.run(tb, *portcullis, args...)
}

// runFlate measures "flate test", if -flate is set. A run of flate can spin without end, and is then tried again.
func runFlate(tb testing.TB, work workspace, flags ...string) cost {
	tb.Helper()

	if *flate == "" {
		return cost{}
	}

	const maxAttempts = 3
	args := append([]string{"test", "all", "--path", "."}, flags...)
	for attempt := 1; ; attempt++ {
		ctx, cancel := context.WithTimeout(tb.Context(), time.Minute)
		spent, err := work.tryRun(ctx, *flate, args...)
		timedOut := ctx.Err() != nil
		cancel()

		if !timedOut || attempt == maxAttempts {
			must(tb, err)
			return spent
		}
		tb.Log("flate did not end within a minute, and is run again")
	}
}

// templateEachRelease returns the total CPU time of one "helm template" per release.
func templateEachRelease(tb testing.TB, dir string, releases []release) cost {
	tb.Helper()

	var total cost
	for _, r := range releases {
		work := workspace{dir: dir, cache: tb.TempDir()}
		spent := work.run(tb, *helm, "template", r.name, r.archive,
			"-n", r.name, "-f", r.values, "--kube-version", kubeVersion)
		total.cpu += spent.cpu
	}
	return total
}
