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
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintln(w, "entries:\n  gitlab:")
		for _, version := range []string{"10.2.1", "10.3.0", "10.3.9", "10.3.10", "10.3.11-rc.1", "10.4.0"} {
			_, _ = fmt.Fprintf(w, "  - {version: %s, urls: [chart.tgz]}\n", version)
		}
	}))
	defer server.Close()
	pin := " sha256:" + digest(nil)
	const others = "# A comment.\norbit 4.1.0 oci://registry.example.com/orbit\n"
	list := filepath.Join(t.TempDir(), "VERSIONS")
	if err := os.WriteFile(list, []byte(others+"10.3.0"+pin+"\n10.3.9\n10.2.1"+pin+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	err := retrieval{repository: server.URL, allowHTTP: true, versionsFile: list, onlyNewest: true, out: &out, log: io.Discard}.run(t.Context())
	if want := others + "10.3.10\n10.2.1" + pin + "\n"; err != nil || out.String() != want {
		t.Errorf("got %q (%v), want %q", out.String(), err, want)
	}
}

func TestTheMaintainedMinorsComeFromTheIndex(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintln(w, "entries:\n  gitlab:")
		for _, version := range []string{"10.3.6", "10.4.2", "10.5.9", "10.5.10", "10.6.0", "10.7.0-rc.1"} {
			_, _ = fmt.Fprintf(w, "  - {version: %s, urls: [chart.tgz]}\n", version)
		}
	}))
	defer server.Close()
	all, err := retrieval{repository: server.URL, allowHTTP: true, onlyMaintained: true, indexes: map[[2]string]source{}}.wantedVersions(t.Context())
	var got []string
	for _, one := range all {
		got = append(got, one.version)
	}
	if slices.Sort(got); err != nil || !slices.Equal(got, []string{"10.4.2", "10.5.10", "10.6.0"}) {
		t.Errorf("got %q (%v)", got, err)
	}
}
