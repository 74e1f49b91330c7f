//go:build bridge

package ci_test

import (
	"fmt"
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/portcullis-operator/portcullis/test/changes"
)

// published makes two versions of an application, as chart archives and as Git tags. Only 1.0.0 has a claim.
const published = `
set -e
git init -qb main; mkdir -p web/templates
printf 'apiVersion: v1\nentries:\n  web:\n' >index.yaml
echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: web, namespace: web} }' >settings
cat - settings >web/templates/all.yaml <<END
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: web}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi} } }
---
END
echo 'resources: [templates/all.yaml]' >web/kustomization.yaml
for version in 1.0.0 2.0.0; do
  echo "{apiVersion: v2, name: web, version: $version}" >web/Chart.yaml
  COPYFILE_DISABLE=1 tar czf $version.tgz web
  echo "  - {name: web, version: $version, urls: [$version.tgz]}" >>index.yaml
  ` + commit + `; git tag $version
  cp settings web/templates/all.yaml
done
`

// publisher serves a chart repository at its root, and a Git repository at /vendor/web.git.
type publisher struct {
	repository
	url string
	// down makes every request fail.
	down atomic.Bool
}

func newPublisher(t *testing.T, programs string) *publisher {
	t.Helper()
	p := &publisher{repository: newRepository(t, programs)}
	p.must(t, published)

	mux := http.NewServeMux()
	mux.Handle("/", http.FileServer(http.Dir(p.dir)))
	mux.Handle("/vendor/web.git/", &cgi.Handler{
		Root: "/vendor/web.git",
		Path: filepath.Join(p.must(t, "git --exec-path"), "git-http-backend"),
		Env:  []string{"GIT_PROJECT_ROOT=" + p.dir + "/.git", "GIT_HTTP_EXPORT_ALL=1"},
	})

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if p.down.Load() {
			w.Header().Set("Retry-After", "0")
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		mux.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	p.url = server.URL

	return p
}

// installations returns the ways to install VERSION of the application from SERVER.
func installations() map[string]changes.Files {
	const gitURL = "SERVER/vendor/web.git"
	resource := func(apiVersion, kind, spec string) string {
		return changes.Object(apiVersion, kind, "web, namespace: web", "spec: {interval: 1m, "+spec+"}")
	}
	release := func(chart string) string {
		return resource("helm.toolkit.fluxcd.io/v2", "HelmRelease", "chart: {spec: {"+chart+"}}")
	}
	application := func(source string) string {
		return changes.Object("argoproj.io/v1alpha1", "Application", "web, namespace: web",
			"spec: {project: default, destination: {name: in-cluster, namespace: web}, "+
				"syncPolicy: {automated: {prune: true}}, source: {targetRevision: VERSION, "+source+"}}")
	}
	charts := resource("source.toolkit.fluxcd.io/v1", "HelmRepository", "url: 'SERVER'")
	tag := resource("source.toolkit.fluxcd.io/v1", "GitRepository", "url: '"+gitURL+"', ref: {tag: VERSION}")
	const fromTag = "sourceRef: {kind: GitRepository, name: web}"

	return map[string]changes.Files{
		"chart": {
			"apps/web.yaml": charts + release("chart: web, version: VERSION, sourceRef: {kind: HelmRepository, name: web}"),
		},
		"dependency": {
			"apps/web.yaml": changes.HelmRelease("web", ""),
			"charts/web/Chart.yaml": "{apiVersion: v2, name: parent, version: VERSION, " +
				"dependencies: [{name: web, version: VERSION, repository: 'SERVER'}]}",
		},
		"chart at a tag": {"apps/web.yaml": tag + release("chart: ./web, "+fromTag)},
		"folder at a tag": {
			"apps/web.yaml": tag + resource("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "path: web, prune: true, "+fromTag),
		},
		"remote base":             {"apps/kustomization.yaml": "resources: [namespace.yaml, '" + gitURL + "//web?ref=VERSION']"},
		"Argo CD chart":           {"apps/web.yaml": application("repoURL: 'SERVER', chart: web")},
		"Argo CD folder at a tag": {"apps/web.yaml": application("repoURL: '" + gitURL + "', path: web/templates")},
	}
}

// The cluster runs 1.0.0, whatever its server says later. So the upgrade that deletes the claim never passes by itself.
func TestAFailingServerOrAWithdrawnVersionHidesNoLoss(t *testing.T) {
	programs := buildPrograms(t)

	for name, files := range installations() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := newPublisher(t, programs)
			fleet := newRepository(t, programs)
			home := t.TempDir()

			install := func(version string) {
				for file, text := range files {
					fleet.write(t, file, strings.NewReplacer("SERVER", server.url, "VERSION", version).Replace(text))
				}
			}
			expect := func(pattern string) []string {
				t.Helper()
				out, _ := fleet.sh(t, `portcullis validate --pull --plain-http --base main .; echo "exit $?"`,
					"PATH="+programs+":"+os.Getenv("PATH"), "HOME="+home, "XDG_CACHE_HOME="+home, "no_proxy=127.0.0.1")
				match := regexp.MustCompile("(?s)" + pattern).FindStringSubmatch(out)
				if match == nil {
					t.Fatalf("want %s in:\n%s", pattern, out)
				}
				return match
			}

			fleet.write(t, "clusters/prod/sync.yaml", changes.Cluster("prod")+changes.Kustomization("apps", "./apps", "prune: true"))
			fleet.write(t, "apps/namespace.yaml", changes.Object("v1", "Namespace", "web", ""))
			fleet.must(t, "git init -qb main && git remote add origin https://git.example.com/fleet.git && "+commit)
			install("1.0.0")
			fleet.must(t, commit)

			install("2.0.0")
			expect(`DataLoss.*exit 1`)

			server.down.Store(true)
			expect(`warning: using cached.*DataLoss.*exit 1`)
			server.down.Store(false)

			server.must(t, "git tag -d 1.0.0 && git show HEAD:index.yaml | grep -v 1.0.0 >index.yaml")
			ignore := expect(`may still run.*?(\{code: NotCompared.*?\}).*exit 2`)[1]

			fleet.write(t, ".portcullis.yaml", fmt.Sprintf("version: 1\nignores: [%s]\n", strings.Replace(ignore, "REASON", "reviewed", 1)))
			expect(`exit 0`)
		})
	}
}
