package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"

	"github.com/portcullis-operator/portcullis/internal/chart/pull"
)

// repository serves an index with one good archive, one whose digest is wrong, and one that is missing.
func repository(t *testing.T, archive []byte) string {
	t.Helper()
	mux := http.NewServeMux()
	mux.HandleFunc("/charts/index.yaml", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, "apiVersion: v1\nentries:\n  gitlab:\n"+
			"  - {version: 10.4.1, digest: %s, urls: [gitlab-10.4.1.tgz]}\n"+
			"  - {version: 10.3.0, digest: %s, urls: [gitlab-10.4.1.tgz]}\n"+
			"  - {version: 10.2.1, digest: %s, urls: [gone.tgz]}\n",
			digest(archive), digest([]byte("another")), digest(archive))
	})
	mux.HandleFunc("/charts/gitlab-10.4.1.tgz", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(archive) })
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL + "/charts"
}

func TestRetrieve(t *testing.T) {
	archive := []byte("an archive")
	cases := map[string]struct {
		versions string
		want     []string
		wantErr  bool
		wantIs   error
	}{
		"a listed version is written under its name":         {versions: "10.4.1\n", want: []string{"gitlab-10.4.1.tgz"}},
		"comments and blank lines are passed over":           {versions: "# newest\n\n10.4.1\n", want: []string{"gitlab-10.4.1.tgz"}},
		"an archive with another digest is not written":      {versions: "10.3.0\n", wantErr: true, wantIs: pull.ErrDigest},
		"an archive that is gone does not stop the others":   {versions: "10.2.1\n10.4.1\n", want: []string{"gitlab-10.4.1.tgz"}, wantErr: true},
		"a version the repository does not list is an error": {versions: "9.9.9\n", wantErr: true},
		"an archive the list pins is written when it is that one": {
			versions: "10.2.1\n10.4.1 sha256:" + digest(archive) + "\n", want: []string{"gitlab-10.4.1.tgz"}, wantErr: true,
		},
		"a pin of the first version stands on a line of its own": {
			versions: "10.4.1\n10.4.1 sha256:" + digest(archive) + "\n", want: []string{"gitlab-10.4.1.tgz"},
		},
		"an archive that is not the pinned one is not written, though the index lists it": {
			versions: "10.4.1\n10.4.1 sha256:" + digest([]byte("another")) + "\n", wantErr: true, wantIs: errNotPinned,
		},
		"a first line with a digest is refused":                 {versions: "10.4.1 sha256:" + digest(archive) + "\n", wantErr: true, wantIs: errBadList},
		"a digest of another kind is refused":                   {versions: "10.3.0\n10.4.1 md5:0\n", wantErr: true, wantIs: errBadList},
		"a digest that is cut short is refused":                 {versions: "10.3.0\n10.4.1 sha256:0\n", wantErr: true, wantIs: errBadList},
		"two digests of one version are refused":                {versions: "#\n10.4.1 sha256:" + digest(archive) + "\n10.4.1 sha256:" + digest([]byte("another")) + "\n", wantErr: true, wantIs: errBadList},
		"a chart with a digest and no repository is refused":    {versions: "orbit 4.4.0 sha256:0\n", wantErr: true, wantIs: errBadList},
		"a name that leads out of the folder is refused":        {versions: "../orbit 4.4.0 oci://example.com/orbit sha256:" + digest(archive) + "\n", wantErr: true, wantIs: errBadList},
		"a version that was retrieved before is left as it was": {versions: "10.4.1\n10.4.1\n", want: []string{"gitlab-10.4.1.tgz"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			list := filepath.Join(dir, "VERSIONS")
			if err := os.WriteFile(list, []byte(tc.versions), 0o600); err != nil {
				t.Fatal(err)
			}
			r := retrieval{repository: repository(t, archive), versionsFile: list, folder: filepath.Join(dir, "charts"), out: io.Discard, log: io.Discard, allowHTTP: true}
			err := r.run(context.Background())
			if (err != nil) != tc.wantErr || tc.wantIs != nil && !errors.Is(err, tc.wantIs) {
				t.Errorf("unexpected error: %v", err)
			}
			written, _ := filepath.Glob(filepath.Join(r.folder, "*"))
			if len(written) != len(tc.want) {
				t.Fatalf("wrote %v, want %v", written, tc.want)
			}
			for _, w := range tc.want {
				if got, err := os.ReadFile(filepath.Join(r.folder, w)); err != nil || !bytes.Equal(got, archive) {
					t.Errorf("%s does not hold the archive: %v", w, err)
				}
			}
		})
	}
}

func TestOtherChartsComeFromTheirOwnRepositories(t *testing.T) {
	archive := []byte("an archive")
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	defer server.Close()
	host := strings.TrimPrefix(server.URL, "http://")
	image, err := mutate.AppendLayers(empty.Image, static.NewLayer(archive, "application/vnd.cncf.helm.chart.content.v1.tar+gzip"))
	if err != nil {
		t.Fatal(err)
	}
	tag, err := name.NewTag(host + "/charts/orbit:4.4.0")
	if err != nil {
		t.Fatal(err)
	}
	if err := remote.Write(tag, image); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	list := filepath.Join(dir, "VERSIONS")
	pin := " sha256:" + digest(archive) + "\n"
	text := "# none of GitLab\norbit 4.4.0 oci://" + host + "/charts/orbit" + pin + "gitlab 10.4.1 " + repository(t, archive) + pin
	if err := os.WriteFile(list, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	var said strings.Builder
	r := retrieval{repository: "https://charts.invalid", versionsFile: list, folder: dir, out: &said, log: &said, allowHTTP: true}
	for range 2 {
		if err := r.run(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"orbit-4.4.0.tgz", "gitlab-10.4.1.tgz"} {
			if got, err := os.ReadFile(filepath.Join(dir, name)); err != nil || !bytes.Equal(got, archive) {
				t.Errorf("%s does not hold the archive: %v", name, err)
			}
		}
	}
	if strings.Count(said.String(), "retrieving") != 2 || strings.Count(said.String(), "is there already") != 2 {
		t.Errorf("the second run retrieved again:\n%s", said.String())
	}
	if err := os.WriteFile(list, []byte(strings.ReplaceAll(text, pin, "\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	r.folder = t.TempDir()
	if err := r.run(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, line := range strings.Split(text, "\n")[1:3] {
		if !strings.Contains(said.String(), line) {
			t.Errorf("an unpinned chart does not print %q:\n%s", line, said.String())
		}
	}
}

func TestAReleaseTakesOnlyPinnedCharts(t *testing.T) {
	archive, dir := []byte("an archive"), t.TempDir()
	var pins strings.Builder
	r := retrieval{repository: repository(t, archive), versionsFile: filepath.Join(dir, "VERSIONS"), folder: dir, out: &pins, log: io.Discard, allowHTTP: true}
	run := func(list string, onlyPinned bool) ([]string, error) {
		if err := os.WriteFile(r.versionsFile, []byte(list), 0o600); err != nil {
			t.Fatal(err)
		}
		r.onlyPinned = onlyPinned
		err := r.run(t.Context())
		written, _ := filepath.Glob(filepath.Join(dir, "*.tgz"))
		return written, err
	}
	if written, err := run("10.4.1\n", true); err != nil || len(written) != 0 {
		t.Errorf("without a pin: wrote %v: %v", written, err)
	}
	if _, err := run("10.4.1\n", false); err != nil {
		t.Fatal(err)
	}
	if _, err := run("10.4.1\n", true); !errors.Is(err, errNoPin) {
		t.Errorf("with an archive in the folder that is not pinned: %v", err)
	}
	if written, err := run("10.4.1\n10.2.1\n"+pins.String(), true); err != nil || len(written) != 1 {
		t.Errorf("with the printed line %q: wrote %v: %v", pins.String(), written, err)
	}
}

func TestAPinOfTheFilesHoldsHoweverTheyArePacked(t *testing.T) {
	const metadata = "apiVersion: v2\nname: gitlab\nversion: 10.4.1\n"
	pack := func(level int, values string) []byte {
		var archive bytes.Buffer
		zipped, _ := gzip.NewWriterLevel(&archive, level)
		files := tar.NewWriter(zipped)
		for _, file := range [][2]string{{"gitlab/values.yaml", values}, {"gitlab/Chart.yaml", metadata}} {
			if err := files.WriteHeader(&tar.Header{Name: file[0], Size: int64(len(file[1]))}); err != nil {
				t.Fatal(err)
			}
			_, _ = io.WriteString(files, file[1])
		}
		if err := errors.Join(files.Close(), zipped.Close()); err != nil {
			t.Fatal(err)
		}
		return archive.Bytes()
	}
	pin := digest([]byte(digest([]byte(metadata)) + "  Chart.yaml\n" + digest([]byte("a: 1\n")) + "  values.yaml\n"))
	for name, c := range map[string]struct {
		served, present []byte
		want            error
	}{
		"compressed":                    {served: pack(gzip.BestCompression, "a: 1\n")},
		"stored":                        {served: pack(gzip.NoCompression, "a: 1\n")},
		"other files in the folder":     {served: pack(gzip.BestSpeed, "a: 1\n"), present: pack(gzip.BestSpeed, "a: 2\n")},
		"other files in the repository": {served: pack(gzip.BestSpeed, "a: 2\n"), want: errNotPinned},
		"the same other files in both":  {served: pack(gzip.BestSpeed, "a: 2\n"), present: pack(gzip.BestSpeed, "a: 2\n"), want: errNotPinned},
	} {
		dir := t.TempDir()
		r := retrieval{repository: repository(t, c.served), versionsFile: filepath.Join(dir, "VERSIONS"), folder: dir, log: io.Discard, allowHTTP: true, onlyPinned: true}
		target := filepath.Join(dir, "gitlab-10.4.1.tgz")
		if err := errors.Join(os.WriteFile(r.versionsFile, []byte("10.4.1\n10.4.1 files:"+pin), 0o600), os.WriteFile(target, c.present, 0o600)); err != nil {
			t.Fatal(err)
		}
		err := r.run(t.Context())
		got, _ := os.ReadFile(target)
		if !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
		if err == nil && !bytes.Equal(got, c.served) {
			t.Errorf("%s: the folder does not have the pinned chart", name)
		}
	}
}

func TestTheDefaultChartIsPinned(t *testing.T) {
	list, err := readVersions("../../CHART_VERSIONS")
	if err != nil {
		t.Fatal(err)
	}
	if slices.IndexFunc(list, wanted.isPinned) != 0 {
		t.Errorf("a release would lack chart %s, which the samples use", list[0].version)
	}
}

func TestTheDefaultListHasEveryChartOfTheOperator(t *testing.T) {
	list, err := readVersions("../../CHART_VERSIONS")
	if err != nil {
		t.Fatal(err)
	}
	missing := map[string]bool{"gitlab": true, "siphon": true, "orbit": true}
	for _, w := range list {
		delete(missing, w.name)
	}
	if len(missing) > 0 {
		t.Errorf("CHART_VERSIONS lacks %v", missing)
	}
}
