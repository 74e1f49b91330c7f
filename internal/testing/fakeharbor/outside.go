package fakeharbor

import (
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// Outside starts as much of another registry and of a scanner as a Harbor looks at before it takes their address, and returns the address. Every
// path below it is another one of them.
func Outside(tb testing.TB) string {
	tb.Helper()
	server := httptest.NewServer(http.HandlerFunc(serveOutside))
	tb.Cleanup(server.Close)
	return server.URL
}

// guardedPrefix lets the simulator, which sends no requests, recognize the address of a Guarded server.
// A path cannot mark it, because Harbor sends no login to a registry below a path.
const guardedPrefix = "https://127.0.0.1:"

// Guarded is Outside with a private CA and a login. It accepts Password as any user's password, or as a bearer token.
func Guarded(tb testing.TB) (address, caCertificate string) {
	tb.Helper()

	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, password, _ := r.BasicAuth()
		if password != Password && r.Header.Get("Authorization") != "Bearer "+Password {
			w.Header().Set("WWW-Authenticate", `Basic realm="guarded"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		serveOutside(w, r)
	}))
	tb.Cleanup(server.Close)

	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	return server.URL, string(certificate)
}

// lockedOut reports whether the address belongs to a Guarded server that refuses the secret.
func lockedOut(address, secret string) bool {
	return strings.HasPrefix(address, guardedPrefix) && secret != Password
}

func serveOutside(w http.ResponseWriter, r *http.Request) {
	switch {
	case strings.HasSuffix(r.URL.Path, "/v2/"):
		w.Header().Set("Docker-Distribution-Api-Version", "registry/2.0")
	case strings.HasSuffix(r.URL.Path, "/api/v1/metadata"):
		send(w, Object{
			"scanner": Object{"name": "Test", "vendor": "Test", "version": "1.0"},
			"capabilities": []Object{{
				"consumes_mime_types": []string{"application/vnd.oci.image.manifest.v1+json", "application/vnd.docker.distribution.manifest.v2+json"},
				"produces_mime_types": []string{"application/vnd.security.vulnerability.report; version=1.1"},
			}},
			"properties": Object{},
		})
	default:
		http.NotFound(w, r)
	}
}
