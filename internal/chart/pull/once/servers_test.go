package once

import (
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

const (
	exampleRepository = "https://charts.example.com/a%2Fb"
	exampleRegistry   = "oci://registry.example.com/charts"
)

func TestEveryPageOfTagsIsReadOverTLS(t *testing.T) {
	for _, host := range []string{"registry.example.com", "localhost:5000"} {
		for _, linkOrigin := range []string{"", "https://" + host} {
			t.Run(fmt.Sprintf("%s with the link origin %q", host, linkOrigin), func(t *testing.T) {
				options := optionsWith(tlsRegistry{linkOrigin: linkOrigin}.transport(t))
				query := web("oci://"+host+"/charts", "1.x")
				finds(t, options, query, "1.2.0")

				options.AllowHTTP = true
				finds(t, options, query, "1.2.0")
			})
		}
	}
}

func TestAPageOnAnotherHostIsNotRead(t *testing.T) {
	options := optionsWith(tlsRegistry{linkOrigin: "https://other.example.com"}.transport(t))
	options.AllowHTTP = true
	expectRemedy(t, options, web(exampleRegistry, "1.x"), "--charts")
}

func TestAnArchiveIsRequestedWithHelmsAcceptHeader(t *testing.T) {
	repository := newSite(t, ".", "1.2.0")
	options := optionsWith(inMemory(func(w http.ResponseWriter, r *http.Request) {
		isIndex := strings.HasSuffix(r.URL.Path, "index.yaml")
		acceptsArchive := strings.Contains(r.Header.Get("Accept"), "application/octet-stream")
		if isIndex || acceptsArchive {
			repository.ServeHTTP(w, r)
		}
	}))

	finds(t, options, web(exampleRepository, "1.2.0"), "1.2.0")
}

func TestOnlyHelmsTimeoutWaitsForASlowRepository(t *testing.T) {
	repository := newSite(t, ".", "1.2.0")
	query := web(exampleRepository, "1.2.0")

	synctest.Test(t, func(t *testing.T) {
		options := optionsWith(inMemory(func(w http.ResponseWriter, r *http.Request) {
			time.Sleep(119 * time.Second) // Helm waits for two minutes.
			repository.ServeHTTP(w, r)
		}))
		expectRemedy(t, options, query, "check the connection")

		options.Timeout = pull.HelmTimeout
		finds(t, options, query, "1.2.0")
	})
}

func TestFollowingEachRemedyGetsTheChartFromARepository(t *testing.T) {
	repository := newSite(t, ".", "1.2.0")
	repository.password = "hunter2"
	repository.files["/a%2Fb/web:1.2.0"] = build.Packed(t, "1.2.1", "") // The archive does not match the index.
	options := optionsWith(inMemory(repository.ServeHTTP))

	const address = "http://charts.example.com/a%2Fb"
	query := web(address, "1.2.0")

	expectRemedy(t, options, query, "use --plain-http")
	options.AllowHTTP = true

	repository.busy.Store(100) // The server is busy for more requests than are retried.
	expectRemedy(t, options, query, "try again later")
	repository.busy.Store(0)

	expectRemedy(t, options, query, "helm repo add")
	options.Repositories = []Repository{{URL: address, Username: "user", Password: "hunter2"}}

	expectRemedy(t, options, query, "rebuild the index")
	repository.files = newSite(t, ".", "1.2.0").files

	finds(t, options, query, "1.2.0")
}

func TestARegistryMustRedirectToItsStorageByName(t *testing.T) {
	query := web(exampleRegistry, "1.2.0")
	byAddress := optionsWith(tlsRegistry{storage: "https://127.0.0.1"}.transport(t))

	expectRemedy(t, byAddress, query, "redirect to a host name, or use --charts")
	finds(t, optionsWith(tlsRegistry{storage: "https://storage.example.com"}.transport(t)), query, "1.2.0")

	query.Tag = "latest"
	if remedy := expectRemedy(t, byAddress, query, "host name"); strings.Contains(remedy, "--charts") {
		t.Errorf("advises a folder, which cannot provide a tag: %s", remedy)
	}
}

func TestARepositoryMustRedirectWithTLS(t *testing.T) {
	repository := newSite(t, ".", "1.2.0")
	mirror := "http://mirror.example.com"
	options := optionsWith(inMemory(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Host == "mirror.example.com" {
			repository.ServeHTTP(w, r)
			return
		}
		http.Redirect(w, r, mirror+r.URL.EscapedPath(), http.StatusFound)
	}))
	options.AllowHTTP = true
	query := web(exampleRepository, "1.2.0")

	expectRemedy(t, options, query, "redirect to an https:// address")
	mirror = "https://mirror.example.com"
	finds(t, options, query, "1.2.0")
}

func TestAnUnknownCAIsNamedAlsoWherePlainHTTPIsAllowed(t *testing.T) {
	registry := tlsRegistry{}.transport(t)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.URL.Scheme = "https"
		registry(w, r)
	}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()

	transport := server.Client().Transport.(*http.Transport).Clone()
	transport.TLSClientConfig.RootCAs = x509.NewCertPool()
	options := optionsWith(transport)
	options.AllowHTTP = true
	query := web("oci://"+server.Listener.Addr().String()+"/charts", "1.x")

	expectRemedy(t, options, query, "add the server's CA")
	transport.TLSClientConfig.RootCAs.AddCert(server.Certificate())
	finds(t, options, query, "1.2.0")
}

// inMemory is a transport that answers the requests for every host without a network.
type inMemory http.HandlerFunc

func (handle inMemory) RoundTrip(request *http.Request) (*http.Response, error) {
	recorder := httptest.NewRecorder()
	handle(recorder, request)
	if err := request.Context().Err(); err != nil {
		return nil, err
	}

	response := recorder.Result()
	response.Request = request
	return response, nil
}

// optionsWith returns options without a cache, whose requests all go to the transport.
func optionsWith(transport http.RoundTripper) Options {
	return Options{Transport: transport, Limits: chart.DefaultLimits(), Now: time.Now}
}

// tlsRegistry has web 1.2.0 on the second page of its tags. It fails the test if more than a ping comes without TLS.
type tlsRegistry struct {
	// linkOrigin starts the link to the second page. It is empty for a relative link.
	linkOrigin string
	// storage is the origin that the archive is redirected to, if any.
	storage string
}

func (s tlsRegistry) transport(t *testing.T) inMemory {
	t.Helper()
	const manifest = `{"schemaVersion": 2, "layers": [{"mediaType": "application/tar+gzip", "digest": "sha256:%s"}]}`
	archive := build.Packed(t, "1.2.0", "")

	return func(w http.ResponseWriter, r *http.Request) {
		switch path := r.URL.Path; {
		case r.URL.Scheme != "https" && path == "/v2/":
			w.WriteHeader(http.StatusBadRequest)
		case r.URL.Scheme != "https":
			t.Errorf("a request gave up TLS: %s", r.URL)
		case r.URL.Query().Has("last"):
			_, _ = io.WriteString(w, `{"tags": ["1.2.0"]}`)
		case strings.HasSuffix(path, "/tags/list"):
			w.Header().Set("Link", "<"+s.linkOrigin+path+`?last=0.1.0>; rel="next"`)
			_, _ = io.WriteString(w, `{"tags": ["0.1.0"]}`)
		case strings.Contains(path, "/manifests/"):
			_, _ = fmt.Fprintf(w, manifest, pull.Digest(archive))
		case strings.Contains(path, "/blobs/") && s.storage != "":
			http.Redirect(w, r, s.storage+"/archive", http.StatusTemporaryRedirect)
		default:
			_, _ = w.Write(archive)
		}
	}
}

// expectRemedy checks that a download fails with a remedy, and returns the whole remedy.
func expectRemedy(t *testing.T, options Options, query chart.Query, want string) string {
	t.Helper()
	_, err := New(options).Find(t.Context(), query)

	failure, ok := errors.AsType[*chart.PullError](err)
	if !ok {
		t.Fatalf("got %v, want a failed download", err)
	}
	if !strings.Contains(failure.Remedy, want) {
		t.Errorf("%v: advises %q, want %q", err, failure.Remedy, want)
	}

	return failure.Remedy
}
