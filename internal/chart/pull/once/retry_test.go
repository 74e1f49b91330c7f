package once

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
)

func TestAFailedRequestForTheIndexIsTriedAgain(t *testing.T) {
	for name, fail := range map[string]func(http.ResponseWriter){
		"status 500":         func(w http.ResponseWriter) { w.WriteHeader(http.StatusInternalServerError) },
		"dropped connection": func(http.ResponseWriter) { panic(http.ErrAbortHandler) },
		"incomplete answer":  func(w http.ResponseWriter) { w.Header().Set("Content-Length", "100") },
	} {
		t.Run(name, func(t *testing.T) {
			charts := newSite(t, ".", "1.0.0")

			var requests atomic.Int64
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if requests.Add(1) == 1 {
					fail(w)
					return
				}
				charts.ServeHTTP(w, r)
			}))
			defer server.Close()

			finds(t, plainOptions(t), web(server.URL+"/a%2Fb", "1.0.0"), "1.0.0")
		})
	}
}
