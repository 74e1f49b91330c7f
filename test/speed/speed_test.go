//go:build linux

// Package speed_test measures whole runs of the command against its peers. docs/project/measurements.md has the method.
package speed_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

var (
	portcullis  = flag.String("portcullis", "", "path of the command to measure")
	helm        = flag.String("helm", "helm", "path of Helm")
	flate       = flag.String("flate", "", "path of flate; without it, only Helm is compared")
	earlier     = flag.String("earlier", "", "path of an earlier build of the command, to compare with on large repositories")
	large       = flag.String("large", "", "large Git checkouts as DIR:FILE, with a file to edit, separated by spaces")
	published   = flag.String("published", "", "directory with gitlab-10.3.0.tgz")
	repeatBelow = flag.Duration("repeat-below", time.Hour, "CPU time from which one run stands for the median of several")
	releasesDir = flag.String("releases", "", "directory with a folder per chart, holding its archive and one values file per release")
)

// cost is the time and the peak memory of a program.
type cost struct {
	cpu, wall time.Duration
	mib       float64
	output    string
}

// run fails unless the program succeeds. With the command, that also means that every release was checked.
func run(tb testing.TB, dir, cache, program string, args ...string) cost {
	tb.Helper()
	return runAccepting(tb, 0, dir, cache, program, args...)
}

// runAccepting fails if the exit code is above a limit.
func runAccepting(tb testing.TB, highest int, dir, cache, program string, args ...string) cost {
	tb.Helper()
	spent, err := runUntil(tb.Context(), highest, dir, cache, program, args...)
	must(tb, err)
	return spent
}

func runUntil(ctx context.Context, highest int, dir, cache, program string, args ...string) (cost, error) {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "XDG_CACHE_HOME="+cache)
	start := time.Now()
	out, err := cmd.CombinedOutput()
	if code := cmd.ProcessState.ExitCode(); code < 0 || code > highest {
		return cost{}, fmt.Errorf("%s: %w\n%s", cmd, err, out[max(0, len(out)-4000):])
	}
	usage, _ := cmd.ProcessState.SysUsage().(*syscall.Rusage)
	return cost{cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), time.Since(start), float64(usage.Maxrss) / 1024, string(out)}, nil
}

func median(count int, measure func() cost) cost {
	all := make([]cost, count)
	for i := range all {
		if all[i] = measure(); all[0].cpu >= *repeatBelow {
			return all[0]
		}
	}
	slices.SortFunc(all, func(a, b cost) int { return cmp.Compare(a.cpu, b.cpu) })
	return all[count/2]
}

func validate(tb testing.TB, dir, cache string, flags ...string) cost {
	tb.Helper()
	return run(tb, dir, cache, *portcullis, append([]string{"validate", "--pull", "--plain-http", "."}, flags...)...)
}

func flateTest(tb testing.TB, dir, cache string, flags ...string) cost {
	tb.Helper()
	if *flate == "" {
		return cost{}
	}
	for tries := 1; ; tries++ { // A run of flate can spin without end.
		ctx, cancel := context.WithTimeout(tb.Context(), time.Minute)
		spent, err := runUntil(ctx, 0, dir, cache, *flate, append([]string{"test", "all", "--path", "."}, flags...)...)
		timedOut := ctx.Err() != nil
		cancel()
		if !timedOut || tries == 3 {
			must(tb, err)
			return spent
		}
		tb.Log("flate did not end within a minute, and is run again")
	}
}

// row prints a cost with its ratio to each other one that was measured.
func row(b *testing.B, name string, ours cost, others map[string]cost) {
	b.Helper()
	b.Run(name, func(b *testing.B) {
		b.ReportMetric(0, "ns/op")
		b.ReportMetric(ours.cpu.Seconds(), "cpu-s")
		b.ReportMetric(ours.wall.Seconds()/ours.cpu.Seconds(), "wall/cpu")
		b.ReportMetric(ours.mib, "MiB")
		for other, theirs := range others {
			if theirs.cpu > 0 {
				b.ReportMetric(ours.cpu.Seconds()/theirs.cpu.Seconds(), "of-"+other)
			}
		}
	})
}

func BenchmarkFleet(b *testing.B) {
	releases := readReleases(b, cmp.Or(*releasesDir, standIns(b, 60)))
	url := serve(b, releases)
	dir, three, cache := writeFleet(b, url, releases, "a"), writeFleet(b, url, releases, "a", "b", "c"), ""
	var templated cost
	for _, r := range releases {
		templated.cpu += run(b, dir, b.TempDir(), *helm, "template", r.name, r.archive, "-n", r.name, "-f", r.values, "--kube-version", "1.37.2").cpu
	}
	theirs := median(3, func() cost { cache = b.TempDir(); return flateTest(b, dir, cache) })
	first := median(3, func() cost { return validate(b, dir, b.TempDir()) })
	row(b, "first", first, map[string]cost{"helm": templated, "flate": theirs})

	validate(b, dir, cache)
	theirs = median(5, func() cost { return flateTest(b, dir, cache) })
	row(b, "second", median(5, func() cost { return validate(b, dir, cache) }), map[string]cost{"helm": templated, "flate": theirs})

	theirs = median(5, func() cost { changeOneLine(b, dir); return flateTest(b, dir, cache, "--base", "HEAD") })
	changed := median(5, func() cost { changeOneLine(b, dir); return validate(b, dir, cache, "--base", "HEAD") })
	if want := fmt.Sprint(len(releases)-1, " unchanged"); !strings.Contains(changed.output, want) {
		b.Fatalf("the run with --base does not report %s:\n%s", want, changed.output)
	}
	row(b, "one line changed", changed, map[string]cost{"helm": templated, "flate": theirs})
	theirs = median(5, func() cost { changeOneLine(b, dir); return flateTest(b, dir, cache) })
	changed = median(5, func() cost { changeOneLine(b, dir); return validate(b, dir, cache) })
	row(b, "one line changed, no base", changed, map[string]cost{"helm": templated, "flate": theirs})
	row(b, "three clusters", median(1, func() cost { return validate(b, three, b.TempDir()) }), map[string]cost{"one": first})
}

// changeOneLine gives the first image tag or domain a value that no earlier run has seen.
func changeOneLine(tb testing.TB, dir string) {
	tb.Helper()
	for _, file := range glob(tb, dir, "apps", "*", "release.yaml") {
		if changeLineOf(tb, file) {
			return
		}
	}
	tb.Fatal("no values file sets a tag or a domain")
}

func changeLineOf(tb testing.TB, file string) bool {
	tb.Helper()
	text := read(tb, file)
	at := regexp.MustCompile(` (tag|newTag|domain|ingressHost): ["']?`).FindStringIndex(text)
	if at != nil {
		write(tb, file, text[:at[1]]+"a"+text[at[1]:])
	}
	return at != nil
}

// BenchmarkLarge runs on copies of real repositories, without their charts. They may have findings.
func BenchmarkLarge(b *testing.B) {
	if *large == "" {
		b.Skip("needs -large")
	}
	for entry := range strings.FieldsSeq(*large) {
		source, file, _ := strings.Cut(entry, ":")
		dir, cache, name := b.TempDir(), b.TempDir(), filepath.Base(source)
		run(b, dir, dir, "git", "clone", "-q", "--shared", source, ".")
		run(b, dir, dir, "git", "remote", "set-url", "origin", strings.TrimSpace(run(b, source, dir, "git", "remote", "get-url", "origin").output))
		edited := func(cache string, args ...string) cost {
			if !changeLineOf(b, filepath.Join(dir, file)) {
				b.Fatalf("%s sets no tag, newTag, domain or ingressHost", file)
			}
			c := runAccepting(b, 2, dir, cache, *portcullis, append([]string{"validate"}, args...)...)
			if !strings.Contains(c.output, " passed, ") {
				b.Fatal(c.output)
			}
			return c
		}
		others := map[string]cost{}
		if *earlier != "" {
			others["earlier"] = runAccepting(b, 2, dir, b.TempDir(), *earlier, "validate", ".")
		}
		others["full"] = edited(cache, ".")
		row(b, name+", full", others["full"], others)
		row(b, name+", named file", median(3, func() cost { return edited(cache, file) }), others)
		row(b, name+", base", median(3, func() cost { return edited(cache, "--base", "HEAD", ".") }), others)
		row(b, name+", base, cold", edited(b.TempDir(), "--base", "HEAD", "."), others)
	}
}

// BenchmarkGitLabCore checks the resource of the README, and has Helm render the same values.
func BenchmarkGitLabCore(b *testing.B) {
	if *published == "" {
		b.Skip("needs -published")
	}
	dir := b.TempDir()
	write(b, filepath.Join(dir, "charts", "gitlab-10.3.0.tgz"), read(b, filepath.Join(*published, "gitlab-10.3.0.tgz")))
	write(b, filepath.Join(dir, "gitlab.yaml"), read(b, "../../examples/gitlab.yaml"))
	run(b, dir, dir, "sh", "-c", `"$0" values --charts charts gitlab.yaml > values.yaml`, *portcullis)
	theirs := median(5, func() cost {
		return run(b, dir, dir, *helm, "template", "gitlab", "charts/gitlab-10.3.0.tgz", "-f", "values.yaml", "--kube-version", "1.37.2")
	})
	ours := median(5, func() cost {
		return run(b, dir, dir, *portcullis, "validate", "--no-cache", "--charts", "charts", "gitlab.yaml")
	})
	row(b, "the README's", ours, map[string]cost{"helm": theirs})

	amongOthers := median(5, func() cost {
		return run(b, dir, dir, *portcullis, "validate", "--no-cache", "--charts", *published, "gitlab.yaml")
	})
	row(b, "with every archive of -published", amongOthers, map[string]cost{"one-archive": ours})
}

func BenchmarkStartUp(b *testing.B) {
	dir := b.TempDir()
	write(b, filepath.Join(dir, "small.yaml"), "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: small}\n")
	ours := median(21, func() cost { return run(b, dir, dir, *portcullis, "validate", "--no-cache", "small.yaml") })
	row(b, "one small file", ours, map[string]cost{"helm": median(21, func() cost { return run(b, dir, dir, *helm, "version") })})
}

func BenchmarkGrowth(b *testing.B) {
	dir := b.TempDir()
	run(b, ".", dir, *helm, "package", "../../examples/charts/web", "-d", filepath.Join(dir, "web"))
	for i := range 2000 {
		write(b, filepath.Join(dir, "web", fmt.Sprint(i, ".yaml")), fmt.Sprint("replicaCount: ", i))
	}
	releases := readReleases(b, dir)
	url := serve(b, releases)
	measure := func(count int) cost {
		fleet := writeFleet(b, url, releases[:count], "a")
		return median(3, func() cost { return validate(b, fleet, b.TempDir()) })
	}
	row(b, "2000 releases", measure(2000), map[string]cost{"200": measure(200)})
}
