package once

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// site is a chart repository. Its files are keyed by their escaped path.
type site struct {
	files    map[string][]byte
	password string
	// busy is how many requests are still answered with 429 or 503.
	busy, requests atomic.Int64
}

// newSite lists versions of the chart web, with archives below a prefix.
func newSite(t *testing.T, prefix string, versions ...string) *site {
	t.Helper()
	s := &site{files: map[string][]byte{}}
	index := []byte("apiVersion: v1\nentries:\n  web:\n")
	for _, version := range versions {
		packed := build.Packed(t, version, "")
		s.files["/a%2Fb/web:"+version] = packed
		index = fmt.Appendf(index, "  - {version: %s, digest: %q, urls: [%q]}\n", version, pull.Digest(packed), prefix+"/web:"+version)
	}
	s.files["/a%2Fb/index.yaml"] = index
	return s
}

func (s *site) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.requests.Add(1)
	_, password, _ := r.BasicAuth()
	switch content, busy := s.files[r.URL.EscapedPath()], s.busy.Add(-1); {
	case busy >= 0:
		w.Header().Set("Retry-After", "0")
		w.WriteHeader([]int{http.StatusTooManyRequests, http.StatusServiceUnavailable}[busy%2])
	case password != s.password:
		w.WriteHeader(http.StatusUnauthorized)
	case content == nil:
		http.NotFound(w, r)
	default:
		_, _ = w.Write(content)
	}
}

// serve returns the address of the repository. It has %2F in it, as those of GitLab's package registry do.
func (s *site) serve(t *testing.T) string {
	t.Helper()
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	return server.URL + "/a%2Fb"
}

func plainOptions(t *testing.T) Options {
	t.Helper()
	return Options{Folder: t.TempDir(), Limits: chart.DefaultLimits(), AllowHTTP: true, Now: time.Now}
}

// finds checks the version that a new run gets.
func finds(t *testing.T, options Options, q chart.Query, want string) {
	t.Helper()
	if got, err := New(options).Find(t.Context(), q); err != nil {
		t.Errorf("%s: %v", q, err)
	} else if got.Ref.Version != want {
		t.Errorf("%s: got %s, want %s", q, got.Ref, want)
	}
}

func fails(t *testing.T, options Options, q chart.Query, want error) {
	t.Helper()
	if _, err := New(options).Find(t.Context(), q); !errors.Is(err, want) || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("%s: got %v, want %v", q, err, want)
	}
}

func web(repository, version string) chart.Query {
	return chart.Query{Repository: repository, Name: "web", Version: version}
}

func TestAChartOfARepositoryIsDownloadedOnce(t *testing.T) {
	s := newSite(t, ".", "1.0.0", "1.2.0", "2.0.0-rc.1")
	address, options := s.serve(t), plainOptions(t)
	puller := New(options)
	for _, c := range []struct {
		version, want string
		requests      int64 // the first also reads the index
	}{
		{"1.x", "1.2.0", 2}, {"1.x", "1.2.0", 0}, {"", "1.2.0", 0}, {"1.0.0", "1.0.0", 1}, {">=1.0.0-0", "2.0.0-rc.1", 1},
	} {
		got, err := puller.Find(t.Context(), web(address, c.version))
		if requests := s.requests.Swap(0); err != nil || got.Ref.Version != c.want || requests != c.requests {
			t.Errorf("version %q: %v after %d requests, want %s after %d", c.version, err, requests, c.want, c.requests)
		}
	}
	if finds(t, options, web(address, "1.0.0"), "1.0.0"); s.requests.Load() != 1 {
		t.Error("the next run reads more than the index")
	}
	fails(t, options, web(address, "3.x"), chart.ErrUnavailable)
	fails(t, options, chart.Query{Repository: address, Name: "../other"}, chart.ErrUnavailable)
	fails(t, options, web(address+"/moved", ""), pull.ErrMissing)
}

func TestTheCacheAnswersOfflineAndWhileTheServerIsDown(t *testing.T) {
	s := newSite(t, ".", "1.0.0", "1.2.0")
	address, options := s.serve(t), plainOptions(t)
	s.busy.Store(3)
	finds(t, options, web(address, "~1.0"), "1.0.0")
	s.busy.Store(100)
	finds(t, options, web(address, "~1.0"), "1.0.0")
	fails(t, options, web(address, "1.2.0"), pull.StatusError(http.StatusTooManyRequests))

	options.Offline = true
	s.requests.Store(0)
	finds(t, options, web(address, "~1.0"), "1.0.0")
	fails(t, options, web(address, "1.x"), chart.ErrNotCached) // 1.0.0 is not what it selects.
	answers(options.Folder).write("charts/"+pull.Digest(s.files["/a%2Fb/web:1.0.0"])+".tgz", s.files["/a%2Fb/web:1.2.0"])
	fails(t, options, web(address, "~1.0"), chart.ErrNotCached)
	if _, err := New(options).File(t.Context(), address, false); err == nil || s.requests.Load() > 0 {
		t.Error("an offline run asks the server")
	}
}

func TestCredentialsReachAnotherHostOnlyOnRequest(t *testing.T) {
	archives := newSite(t, ".", "1.0.0")
	archives.password = "hunter2"
	index := newSite(t, archives.serve(t), "1.0.0")
	index.password = "hunter2"
	options := plainOptions(t)
	options.Repositories = []Repository{{Name: "acme", URL: index.serve(t) + "/", Username: "me", Password: "hunter2"}}
	fails(t, options, web("@acme", ""), pull.StatusError(http.StatusUnauthorized))
	options.Repositories[0].PassCredentials = true
	finds(t, options, web("alias:acme", ""), "1.0.0")
	options.AllowHTTP = false
	fails(t, options, web("@acme", "1.x"), pull.ErrPlainHTTP)
}

func TestHelmsCertificatesAreUsed(t *testing.T) {
	server := httptest.NewUnstartedServer(newSite(t, ".", "1.0.0"))
	server.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert}
	server.StartTLS()
	defer server.Close()
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	certFile := stored(t, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	keyFile := stored(t, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
	for settings, works := range map[Repository]bool{
		{CAFile: certFile}: false, {CertFile: certFile, KeyFile: keyFile}: false,
		{CAFile: certFile, CertFile: certFile, KeyFile: keyFile}: true, {SkipTLSVerify: true, CertFile: certFile, KeyFile: keyFile}: true,
	} {
		settings.URL = server.URL + "/a%2Fb"
		options := Options{Limits: chart.DefaultLimits(), Repositories: []Repository{settings}, Now: time.Now}
		if _, err := New(options).Find(t.Context(), web(settings.URL, "")); (err == nil) != works {
			t.Errorf("%+v: %v", settings, err)
		}
	}
}

func TestARemoteFileMayHaveSeveralMegabytes(t *testing.T) {
	s := &site{files: map[string][]byte{"/a%2Fb/install.yaml": make([]byte, 3<<20)}}
	if text, err := New(plainOptions(t)).File(t.Context(), s.serve(t)+"/install.yaml", false); len(text) != 3<<20 {
		t.Errorf("got %d bytes (%v)", len(text), err)
	}
}

func stored(t *testing.T, content []byte) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "config.json")
	if err := os.WriteFile(file, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}
