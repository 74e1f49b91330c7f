package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestTheListGetsTheNewestPatchOfEachMinor(t *testing.T) {
	const otherLines = "# A comment.\norbit 4.1.0 oci://registry.example.com/orbit\n"
	checksum := " sha256:" + digest(nil)
	outdatedLines := "10.3.0" + checksum + "\n10.3.9\n"
	currentLine := "10.2.1" + checksum + "\n"
	list := filepath.Join(t.TempDir(), "VERSIONS")
	must(t, os.WriteFile(list, []byte(otherLines+outdatedLines+currentLine), 0o600))

	var out strings.Builder
	r := retrieval{
		repository:   serveGitLabIndex(t, "10.2.1", "10.3.0", "10.3.9", "10.3.10", "10.3.11-rc.1", "10.4.0"),
		allowHTTP:    true,
		versionsFile: list,
		onlyNewest:   true,
		out:          &out,
		log:          io.Discard,
	}
	if err := r.run(t.Context()); err != nil {
		t.Fatalf("run() error = %v", err)
	}

	// Neither the release candidate nor the new minor is taken.
	want := otherLines + "10.3.10\n" + currentLine
	if got := out.String(); got != want {
		t.Errorf("updated list = %q, want %q", got, want)
	}
}

func TestTheMaintainedVersionsAreTheNewestPatchesOfTheLastThreeMinors(t *testing.T) {
	r := retrieval{
		repository:     serveGitLabIndex(t, "10.3.6", "10.4.2", "10.5.9", "10.5.10", "10.6.0", "10.7.0-rc.1"),
		allowHTTP:      true,
		onlyMaintained: true,
		indexes:        map[[2]string]source{},
	}

	charts, err := r.wantedVersions(t.Context())
	if err != nil {
		t.Fatalf("wantedVersions() error = %v", err)
	}

	var got []string
	for _, chart := range charts {
		got = append(got, chart.version)
	}
	slices.Sort(got)
	if want := []string{"10.4.2", "10.5.10", "10.6.0"}; !slices.Equal(got, want) {
		t.Errorf("wantedVersions() = %q, want %q", got, want)
	}
}

func TestWithPreviousAddsTheNewestPatchOfTheMinorBeforeTheMaintainedOnes(t *testing.T) {
	r := retrieval{
		repository:     serveGitLabIndex(t, "10.2.9", "10.3.5", "10.3.6", "10.4.2", "10.6.0"),
		allowHTTP:      true,
		onlyMaintained: true,
		withPrevious:   true,
		indexes:        map[[2]string]source{},
	}

	charts, err := r.wantedVersions(t.Context())
	if err != nil {
		t.Fatalf("wantedVersions() error = %v", err)
	}

	var got []string
	for _, chart := range charts {
		got = append(got, chart.version)
	}
	slices.Sort(got)
	if want := []string{"10.3.6", "10.4.2", "10.6.0"}; !slices.Equal(got, want) {
		t.Errorf("wantedVersions() = %q, want %q", got, want)
	}
}

// serveGitLabIndex starts a chart repository that lists these versions of the chart gitlab, and returns its URL.
func serveGitLabIndex(t *testing.T, versions ...string) string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintln(w, "entries:\n  gitlab:")
		for _, version := range versions {
			_, _ = fmt.Fprintf(w, "  - {version: %s, urls: [chart.tgz]}\n", version)
		}
	}))
	t.Cleanup(server.Close)
	return server.URL
}
