//go:build linux

package speed_test

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// release is a chart archive with a values file.
type release struct {
	name    string
	archive string // The path of the chart.
	values  string // The path of the values file.
	chart   chart.Ref
}

// readReleases returns a release for each DIR/NAME/*.yaml, with the archive beside it.
func readReleases(tb testing.TB, dir string) []release {
	tb.Helper()

	var releases []release
	for _, archive := range glob(tb, dir, "*", "*.tgz") {
		opened, err := chart.FromArchive([]byte(readFile(tb, archive)), chart.DefaultLimits())
		must(tb, err)
		for _, values := range glob(tb, filepath.Dir(archive), "*.yaml") {
			releases = append(releases, release{
				name:    fmt.Sprint("app", len(releases)),
				archive: archive,
				values:  values,
				chart:   opened.Ref,
			})
		}
	}
	return releases
}

// writeStandInReleases writes a folder for readReleases with this repository's own chart.
func writeStandInReleases(tb testing.TB, count int) string {
	tb.Helper()

	dir := tb.TempDir()
	archive, err := charts.Archive("10.4.1")
	must(tb, err)
	writeFile(tb, filepath.Join(dir, "gitlab", "gitlab.tgz"), string(archive))

	for i := range count {
		writeFile(tb, filepath.Join(dir, "gitlab", fmt.Sprint(i, ".yaml")), fmt.Sprintf(`global:
  hosts:
    domain: team-%d.example.com
  appConfig: {object_store: {enabled: true, connection: {secret: store}}}
  gatewayApi: {configureCertmanager: false}
`, i))
	}
	return dir
}

// indexEntry is a chart as "helm repo index" lists it. It takes a name, a version and a digest.
const indexEntry = `  %[1]s:
  - apiVersion: v2
    digest: "%[3]x"
    name: %[1]s
    urls:
    - %[1]s.tgz
    version: %[2]q`

// serveCharts starts a chart repository on loopback and returns its URL.
func serveCharts(tb testing.TB, releases []release) string {
	tb.Helper()

	dir := tb.TempDir()
	index := []string{"apiVersion: v1", "entries:"}
	indexed := map[string]bool{}
	for _, r := range releases {
		if indexed[r.archive] {
			continue
		}
		indexed[r.archive] = true

		archive := readFile(tb, r.archive)
		digest := sha256.Sum256([]byte(archive))
		writeFile(tb, filepath.Join(dir, r.chart.Name+".tgz"), archive)
		index = append(index, fmt.Sprintf(indexEntry, r.chart.Name, r.chart.Version, digest))
	}
	writeFile(tb, filepath.Join(dir, "index.yaml"), strings.Join(index, "\n"))

	server := httptest.NewServer(http.FileServer(http.Dir(dir)))
	tb.Cleanup(server.Close)
	return server.URL
}

const (
	// helmRepository takes a URL.
	helmRepository = `apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: charts, namespace: flux-system}
spec: {interval: 1h, url: %q}
`
	// kustomization takes a name and a path.
	kustomization = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: %s, namespace: flux-system}
spec:
  interval: 1h
  path: ./%s
  prune: true
  sourceRef: {kind: GitRepository, name: flux-system}
`
	// helmRelease takes a name, a chart, its version, and indented values.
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
		values := strings.ReplaceAll(strings.TrimSpace(readFile(tb, r.values)), "\n", "\n    ")
		manifest := fmt.Sprintf(helmRelease, r.name, r.chart.Name, r.chart.Version, values)
		writeFile(tb, filepath.Join(dir, "apps", r.name, "release.yaml"), manifest)
		writeFile(tb, filepath.Join(dir, "apps", r.name, "kustomization.yaml"), "resources: [release.yaml]\n")
	}

	for _, cluster := range clusters {
		folder := filepath.Join(dir, "clusters", cluster)
		writeFile(tb, filepath.Join(folder, "sources.yaml"), fmt.Sprintf(helmRepository, url))
		root := fmt.Sprintf(kustomization, "flux-system", "clusters/"+cluster)
		writeFile(tb, filepath.Join(folder, "sync.yaml"), root)
		for _, r := range releases {
			writeFile(tb, filepath.Join(folder, r.name+".yaml"), fmt.Sprintf(kustomization, r.name, "apps/"+r.name))
		}
	}

	commitAll(tb, dir)
	return dir
}

// editableKey matches a key up to the start of its value, which stays valid with another letter in front.
var editableKey = regexp.MustCompile(` (tag|newTag|domain|ingressHost): ["']?`)

// changeOneLine gives the first image tag or domain in the files a value that no earlier run has seen.
func changeOneLine(tb testing.TB, files ...string) {
	tb.Helper()

	for _, file := range files {
		text := readFile(tb, file)
		if match := editableKey.FindStringIndex(text); match != nil {
			valueStart := match[1]
			writeFile(tb, file, text[:valueStart]+"a"+text[valueStart:])
			return
		}
	}
	tb.Fatalf("none of %q sets a tag, newTag, domain or ingressHost", files)
}

// commitAll turns a folder into a Git repository with one commit.
func commitAll(tb testing.TB, dir string) {
	tb.Helper()

	runGit(tb, dir, "init", "-q")
	runGit(tb, dir, "add", ".")
	runGit(tb, dir, "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "gc.auto=0",
		"commit", "-qm", "start")
}

// runGit runs Git in a folder, and returns its trimmed output.
func runGit(tb testing.TB, dir string, args ...string) string {
	tb.Helper()
	return strings.TrimSpace(workspace{dir: dir}.run(tb, "git", args...).output)
}

// glob returns the files that match the joined pattern, and stops the benchmark if there are none.
func glob(tb testing.TB, parts ...string) []string {
	tb.Helper()

	found, err := filepath.Glob(filepath.Join(parts...))
	if err != nil || len(found) == 0 {
		tb.Fatalf("no file matches %s", filepath.Join(parts...))
	}
	return found
}

// readFile returns the text of a file.
func readFile(tb testing.TB, file string) string {
	tb.Helper()

	text, err := os.ReadFile(file)
	must(tb, err)
	return string(text)
}

// writeFile writes a file, and creates its folders.
func writeFile(tb testing.TB, file, text string) {
	tb.Helper()

	must(tb, os.MkdirAll(filepath.Dir(file), 0o700))
	must(tb, os.WriteFile(file, []byte(text), 0o600))
}

// must stops the benchmark on an error.
func must(tb testing.TB, err error) {
	tb.Helper()

	if err != nil {
		tb.Fatal(err)
	}
}
