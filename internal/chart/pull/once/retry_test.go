package once

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
)

func TestAFailedRequestForTheIndexIsTriedAgain(t *testing.T) {
	tests := []struct {
		name        string
		firstAnswer func(http.ResponseWriter)
	}{
		{
			name:        "status 500",
			firstAnswer: func(w http.ResponseWriter) { w.WriteHeader(http.StatusInternalServerError) },
		},
		{
			name:        "dropped connection",
			firstAnswer: func(http.ResponseWriter) { panic(http.ErrAbortHandler) },
		},
		{
			name:        "incomplete answer",
			firstAnswer: func(w http.ResponseWriter) { w.Header().Set("Content-Length", "100") },
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			charts := newSite(t, ".", "1.0.0")

			var requests atomic.Int64
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if requests.Add(1) == 1 {
					tt.firstAnswer(w)
					return
				}
				charts.ServeHTTP(w, r)
			}))
			defer server.Close()

			const sitePath, wantVersion = "/a%2Fb", "1.0.0"
			query := web(server.URL+sitePath, wantVersion)
			finds(t, plainOptions(t), query, wantVersion)
		})
	}
}
