//go:build linux

package speed_test

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// release is a chart archive with a values file.
type release struct {
	name, archive, values string
	chart                 chart.Ref
}

// readReleases returns a release for each DIR/NAME/*.yaml, with the archive beside it.
func readReleases(tb testing.TB, dir string) []release {
	tb.Helper()
	var out []release
	for _, archive := range glob(tb, dir, "*", "*.tgz") {
		opened, err := chart.FromArchive([]byte(read(tb, archive)), chart.DefaultLimits())
		must(tb, err)
		for _, values := range glob(tb, filepath.Dir(archive), "*.yaml") {
			out = append(out, release{fmt.Sprint("app", len(out)), archive, values, opened.Ref})
		}
	}
	return out
}

// standIns writes a folder for readReleases with this repository's own chart.
func standIns(tb testing.TB, count int) string {
	tb.Helper()
	dir := tb.TempDir()
	archive, err := charts.Archive("10.4.1")
	must(tb, err)
	write(tb, filepath.Join(dir, "gitlab", "gitlab.tgz"), string(archive))
	for i := range count {
		write(tb, filepath.Join(dir, "gitlab", fmt.Sprint(i, ".yaml")), fmt.Sprintf(`global:
  hosts:
    domain: team-%d.example.com
  appConfig: {object_store: {enabled: true, connection: {secret: store}}}
  gatewayApi: {configureCertmanager: false}
`, i))
	}
	return dir
}

// indexEntry is a chart as "helm repo index" lists it.
const indexEntry = `  %[1]s:
  - apiVersion: v2
    digest: "%[3]x"
    name: %[1]s
    urls:
    - %[1]s.tgz
    version: %[2]q`

// serve starts a chart repository on loopback and returns its URL.
func serve(tb testing.TB, releases []release) string {
	tb.Helper()
	dir, index, seen := tb.TempDir(), []string{"apiVersion: v1", "entries:"}, map[string]bool{}
	for _, r := range releases {
		if !seen[r.archive] {
			seen[r.archive] = true
			archive := read(tb, r.archive)
			write(tb, filepath.Join(dir, r.chart.Name+".tgz"), archive)
			index = append(index, fmt.Sprintf(indexEntry, r.chart.Name, r.chart.Version, sha256.Sum256([]byte(archive))))
		}
	}
	write(tb, filepath.Join(dir, "index.yaml"), strings.Join(index, "\n"))
	server := httptest.NewServer(http.FileServer(http.Dir(dir)))
	tb.Cleanup(server.Close)
	return server.URL
}

const (
	sources = `apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: charts, namespace: flux-system}
spec: {interval: 1h, url: %q}
`
	kustomization = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: %s, namespace: flux-system}
spec:
  interval: 1h
  path: ./%s
  prune: true
  sourceRef: {kind: GitRepository, name: flux-system}
`
	helmRelease = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: %[1]s, namespace: %[1]s}
spec:
  interval: 1h
  chart:
    spec: {chart: %[2]s, version: %[3]q, sourceRef: {kind: HelmRepository, name: charts, namespace: flux-system}}
  values:
    %[4]s
`
)

// writeFleet writes a Flux repository in which each cluster has one Kustomization per release.
func writeFleet(tb testing.TB, url string, releases []release, clusters ...string) string {
	tb.Helper()
	dir := tb.TempDir()
	for _, r := range releases {
		values := strings.ReplaceAll(strings.TrimSpace(read(tb, r.values)), "\n", "\n    ")
		write(tb, filepath.Join(dir, "apps", r.name, "release.yaml"), fmt.Sprintf(helmRelease, r.name, r.chart.Name, r.chart.Version, values))
		write(tb, filepath.Join(dir, "apps", r.name, "kustomization.yaml"), "resources: [release.yaml]\n")
	}
	for _, cluster := range clusters {
		folder := filepath.Join(dir, "clusters", cluster)
		write(tb, filepath.Join(folder, "sources.yaml"), fmt.Sprintf(sources, url))
		write(tb, filepath.Join(folder, "sync.yaml"), fmt.Sprintf(kustomization, "flux-system", "clusters/"+cluster))
		for _, r := range releases {
			write(tb, filepath.Join(folder, r.name+".yaml"), fmt.Sprintf(kustomization, r.name, "apps/"+r.name))
		}
	}
	commit(tb, dir)
	return dir
}

// commit makes a repository of a folder.
func commit(tb testing.TB, dir string) {
	tb.Helper()
	for _, args := range []string{"init -q", "add .", "-c user.name=test -c user.email=test@example.com -c gc.auto=0 commit -qm start"} {
		run(tb, dir, dir, "git", strings.Fields(args)...)
	}
}

func glob(tb testing.TB, parts ...string) []string {
	tb.Helper()
	found, err := filepath.Glob(filepath.Join(parts...))
	if err != nil || len(found) == 0 {
		tb.Fatalf("no file matches %s", filepath.Join(parts...))
	}
	return found
}

func read(tb testing.TB, file string) string {
	tb.Helper()
	text, err := os.ReadFile(file)
	must(tb, err)
	return string(text)
}

func write(tb testing.TB, file, text string) {
	tb.Helper()
	must(tb, os.MkdirAll(filepath.Dir(file), 0o700))
	must(tb, os.WriteFile(file, []byte(text), 0o600))
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
