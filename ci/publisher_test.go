//go:build bridge

package ci_test

import (
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"path/filepath"
	"sync/atomic"
	"testing"
)

// publishScript makes two versions of an application, as chart archives and as Git tags. Only 1.0.0 has a claim.
const publishScript = `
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

// newPublisher publishes both versions, and serves them on loopback.
func newPublisher(t *testing.T, programs string) *publisher {
	t.Helper()
	p := &publisher{repository: newRepository(t, programs)}
	p.must(t, publishScript)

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
