//go:build linux

// Package speed_test measures whole runs of the command against its peers. scripts/bench.sh runs it, and
// docs/project/measurements.md has the method.
package speed_test

import (
	"flag"
	"path/filepath"
	"strings"
	"testing"
)

var (
	portcullis = flag.String("portcullis", "", "path of the command to measure")
	helm       = flag.String("helm", "helm", "path of Helm")
	earlier    = flag.String("earlier", "", "path of an earlier build of the command, to compare with on -large")
	large      = flag.String("large", "", "large Git checkouts as DIR:FILE, with a file to edit, separated by spaces")
	published  = flag.String("published", "", "directory with gitlab-10.3.0.tgz")
)

// kubeVersion is the version of Kubernetes that Helm renders for.
const kubeVersion = "1.37.2"

// BenchmarkStartUp compares the smallest possible check with "helm version".
func BenchmarkStartUp(b *testing.B) {
	const runs = 21
	work := workspace{dir: b.TempDir()}
	writeFile(b, filepath.Join(work.dir, "small.yaml"), "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: small}\n")

	validate := work.medianRun(b, runs, *portcullis, "validate", "--no-cache", "small.yaml")
	helmVersion := work.medianRun(b, runs, *helm, "version")

	report(b, "one small file", validate, baselines{"helm": helmVersion})
}

// BenchmarkGitLabCore compares the check of the README's resource with "helm template" on the same values.
func BenchmarkGitLabCore(b *testing.B) {
	if *published == "" {
		b.Skip("needs -published")
	}

	const (
		runs    = 5
		archive = "gitlab-10.3.0.tgz"
	)
	work := workspace{dir: b.TempDir()}
	writeFile(b, filepath.Join(work.dir, "charts", archive), readFile(b, filepath.Join(*published, archive)))
	writeFile(b, filepath.Join(work.dir, "gitlab.yaml"), readFile(b, "../../examples/gitlab.yaml"))
	work.run(b, "sh", "-c", `"$0" values --charts charts gitlab.yaml > values.yaml`, *portcullis)

	helmTemplate := work.medianRun(b, runs,
		*helm, "template", "gitlab", "charts/"+archive, "-f", "values.yaml", "--kube-version", kubeVersion)
	oneArchive := work.medianRun(b, runs, *portcullis, "validate", "--no-cache", "--charts", "charts", "gitlab.yaml")
	report(b, "the README's", oneArchive, baselines{"helm": helmTemplate})

	// Archives that the resource does not use should cost little.
	allArchives := work.medianRun(b, runs, *portcullis, "validate", "--no-cache", "--charts", *published, "gitlab.yaml")
	report(b, "with every archive of -published", allArchives, baselines{"one-archive": oneArchive})
}

// BenchmarkLarge compares the ways to check a one-line edit in copies of real repositories.
func BenchmarkLarge(b *testing.B) {
	if *large == "" {
		b.Skip("needs -large")
	}

	for entry := range strings.FieldsSeq(*large) {
		checkout, fileToEdit, _ := strings.Cut(entry, ":")
		measureLargeRepository(b, checkout, fileToEdit)
	}
}

// measureLargeRepository reports a full check, and compares the narrower checks with it.
func measureLargeRepository(b *testing.B, checkout, fileToEdit string) {
	b.Helper()

	name := filepath.Base(checkout)
	dir := cloneWithOrigin(b, checkout)
	withEmptyCache := func() workspace {
		// A real repository may have findings (exit code 1), and its charts are not at hand (exit code 2).
		return workspace{dir: dir, cache: b.TempDir(), maxExitCode: 2}
	}
	editAndRun := func(work workspace, args ...string) cost {
		changeOneLine(b, filepath.Join(dir, fileToEdit))
		spent := work.run(b, *portcullis, args...)
		expectOutput(b, spent, " passed, ")
		return spent
	}

	others := baselines{}
	if *earlier != "" {
		others["earlier"] = withEmptyCache().run(b, *earlier, "validate", ".")
	}

	// The full check fills the cache for the next two.
	cached := withEmptyCache()
	others["full"] = editAndRun(cached, "validate", ".")
	report(b, name+", full", others["full"], others)

	namedFile := median(3, func() cost { return editAndRun(cached, "validate", fileToEdit) })
	report(b, name+", named file", namedFile, others)

	warmBase := median(3, func() cost { return editAndRun(cached, "validate", "--base", "HEAD", ".") })
	report(b, name+", base", warmBase, others)

	coldBase := editAndRun(withEmptyCache(), "validate", "--base", "HEAD", ".")
	report(b, name+", base, cold", coldBase, others)
}

// cloneWithOrigin clones a checkout, and keeps the URL by which its manifests refer to their own repository.
func cloneWithOrigin(b *testing.B, checkout string) string {
	b.Helper()

	dir := b.TempDir()
	runGit(b, dir, "clone", "-q", "--shared", checkout, ".")
	url := runGit(b, checkout, "remote", "get-url", "origin")
	runGit(b, dir, "remote", "set-url", "origin", url)
	return dir
}
