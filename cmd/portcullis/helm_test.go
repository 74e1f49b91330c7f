package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

func TestARegistryGetsThePasswordOnlyIfTheCommandLineAllowsIt(t *testing.T) {
	tests := []struct {
		name            string
		throughIndex    bool
		passCredentials bool
		wantPassword    bool
	}{
		{name: "the command line names the registry", wantPassword: true},
		{name: "the index of --repo points to the registry", throughIndex: true},
		{name: "the same with --pass-credentials-all", throughIndex: true, passCredentials: true, wantPassword: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for _, variable := range []string{"HELM_CACHE_HOME", "HELM_CONFIG_HOME", "DOCKER_CONFIG"} {
				t.Setenv(variable, t.TempDir())
			}

			var wasAsked, gotPassword atomic.Bool
			registry := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				wasAsked.Store(true)
				if _, password, _ := r.BasicAuth(); password == "hunter2" {
					gotPassword.Store(true)
				}
				w.Header().Set("WWW-Authenticate", `Basic realm="charts"`)
				w.WriteHeader(http.StatusUnauthorized)
			}))
			defer registry.Close()

			reference := "oci://" + registry.Listener.Addr().String() + "/web"
			flags := cli.HelmDownload{
				Username: "me", Password: "hunter2", PlainHTTP: true, PassCredentials: tt.passCredentials,
			}
			if tt.throughIndex {
				flags.Repo = serveIndex(t, reference+":1.0.0")
				reference = "web"
			}

			_, err := newHelmClient(t.Context(), flags).Chart(reference, "1.0.0")

			if !wasAsked.Load() {
				t.Fatalf("Chart() did not reach the registry: %v", err)
			}
			if got := gotPassword.Load(); got != tt.wantPassword {
				t.Errorf("the registry got the password: %t, want %t", got, tt.wantPassword)
			}
		})
	}
}

// serveIndex returns the URL of a repository whose chart web 1.0.0 is at chartURL.
func serveIndex(t *testing.T, chartURL string) string {
	t.Helper()
	const index = "apiVersion: v1\nentries: {web: [{apiVersion: v2, name: web, version: 1.0.0, urls: [%q]}]}\n"
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, index, chartURL) // A failed write fails the download.
	}))
	t.Cleanup(server.Close)
	return server.URL
}
