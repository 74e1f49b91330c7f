package main

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart/pull"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// A release must bundle the newest patch of each of its minors, according to the index of the chart repository.
func TestAReleaseStopsAtAnOldPatch(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if request.URL.Path != "/charts/index.yaml" {
			http.NotFound(w, request)
			return
		}
		_, _ = fmt.Fprintln(w, `entries:
  gitlab:
  - {version: 10.2.0, urls: [a.tgz]}
  - {version: 10.2.1, urls: [b.tgz]}
  - {version: 10.3.0, urls: [c.tgz]}`)
	}))
	defer server.Close()

	tests := []struct {
		name           string
		version        string
		bundledChart   string
		repositoryPath string
		wantError      bool
		wantOldPatch   bool // Whether the error is errOldPatch.
	}{
		{
			name:           "a release with the newest patch passes",
			version:        "1.2.3",
			bundledChart:   "10.2.1",
			repositoryPath: "/charts",
		},
		{
			name:           "a release with an older patch stops",
			version:        "1.2.3",
			bundledChart:   "10.2.0",
			repositoryPath: "/charts",
			wantError:      true,
			wantOldPatch:   true,
		},
		{
			name:           "a candidate with an older patch stops",
			version:        "1.2.3-rc.1",
			bundledChart:   "10.2.0",
			repositoryPath: "/charts",
			wantError:      true,
			wantOldPatch:   true,
		},
		{
			name:           "a snapshot passes without reading the index",
			version:        "0.0.0-snapshot",
			bundledChart:   "10.2.0",
			repositoryPath: "/gone",
		},
		{
			name:           "a release stops if the index cannot be read",
			version:        "1.2.3",
			bundledChart:   "10.2.1",
			repositoryPath: "/gone",
			wantError:      true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := release{version: tt.version, charts: t.TempDir()}
			err := charts.GitLab().WriteArchives(r.charts, tt.bundledChart)
			if err != nil {
				t.Fatal(err)
			}
			repository, err := pull.NewRepository(server.URL+tt.repositoryPath, true, nil)
			if err != nil {
				t.Fatal(err)
			}

			err = r.checkPatches(t.Context(), repository)

			if (err != nil) != tt.wantError {
				t.Errorf("checkPatches() error = %v, want an error: %t", err, tt.wantError)
			}
			if errors.Is(err, errOldPatch) != tt.wantOldPatch {
				t.Errorf("checkPatches() error = %v, want errOldPatch: %t", err, tt.wantOldPatch)
			}
		})
	}
}
