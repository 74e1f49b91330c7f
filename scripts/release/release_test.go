package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/validate"
	"sigs.k8s.io/yaml"

	testprogram "github.com/portcullis-operator/portcullis/internal/testing/program"
)

// made makes a release in which each program is the given one.
func made(t *testing.T, binary string) string {
	t.Helper()
	charts := t.TempDir()
	if err := os.WriteFile(filepath.Join(charts, "gitlab-10.5.0.tgz"), []byte("a chart"), 0o600); err != nil {
		t.Fatal(err)
	}
	licence := filepath.Join(t.TempDir(), "LICENSE")
	if err := os.WriteFile(licence, []byte("our own licence"), 0o600); err != nil {
		t.Fatal(err)
	}
	r := release{
		addresses: addresses{repository: otherRepository, registry: otherRegistry},
		version:   "1.2.3", at: time.Date(2031, 5, 4, 12, 0, 0, 0, time.UTC), to: filepath.Join(t.TempDir(), "dist"), charts: charts, licence: licence,
		installers: []string{"../../charts/portcullis", "../../charts/harbor-operator"}, platforms: platforms(), out: io.Discard,
		compile: func(context.Context, program) (string, error) { return binary, nil },
	}
	if err := r.make(t.Context()); err != nil {
		t.Fatal(err)
	}
	return r.to
}

func TestARelease(t *testing.T) {
	// Compressing takes its time, so the program is small and the tests share one release.
	binary := testprogram.Build(t, "scripts/release/testdata/program", "")
	folder := made(t, binary)
	t.Run("is complete, and the same bytes each time", func(t *testing.T) { isComplete(t, folder, made(t, binary)) })
	t.Run("has images that can be pulled for both processors", func(t *testing.T) { canBePulled(t, folder) })
	t.Run("has a chart of its version", func(t *testing.T) { hasChart(t, folder) })
	t.Run("names its own repository and registry", func(t *testing.T) { namesOwnAddresses(t, folder) })
	t.Run("has the notices in every archive", func(t *testing.T) { archivesHaveNotices(t, folder) })
	t.Run("lists modules and charts in its bills of materials", func(t *testing.T) { listsParts(t, folder) })
}

func isComplete(t *testing.T, first, second string) {
	t.Helper()
	want := []string{
		"SHA256SUMS", "command-portcullis.spdx.json", "harbor-operator-1.2.3.tgz", "image-portcullis-gitlab.spdx.json", "image-portcullis.spdx.json", "images",
		"portcullis-1.2.3.tgz", "portcullis.krew.yaml",
		"portcullis_1.2.3_darwin_amd64.tar.gz", "portcullis_1.2.3_darwin_arm64.tar.gz",
		"portcullis_1.2.3_linux_amd64.tar.gz", "portcullis_1.2.3_linux_arm64.tar.gz", "portcullis_1.2.3_windows_amd64.zip",
	}
	entries, err := os.ReadDir(first)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, e := range entries {
		got = append(got, e.Name())
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
	for _, file := range []string{"SHA256SUMS", "images/portcullis/index.json", "images/portcullis-gitlab/index.json"} {
		if diff := cmp.Diff(read(t, first, file), read(t, second, file)); diff != "" {
			t.Errorf("%s differs between two releases of one commit:\n%s", file, diff)
		}
	}
}

func canBePulled(t *testing.T, folder string) {
	t.Helper()
	server := httptest.NewServer(registry.New())
	defer server.Close()
	address := strings.TrimPrefix(server.URL, "http://") + "/acme"
	if err := publish(t.Context(), folder, address, "1.2.3"); err != nil {
		t.Fatal(err)
	}
	for _, image := range []string{"portcullis", "portcullis-gitlab"} {
		for _, arch := range []string{"amd64", "arm64"} {
			reference, err := name.ParseReference(address + "/" + image + ":1.2.3")
			if err != nil {
				t.Fatal(err)
			}
			pulled, err := remote.Image(reference, remote.WithPlatform(v1.Platform{OS: "linux", Architecture: arch}))
			if err != nil {
				t.Fatal(err)
			}
			if err := validate.Image(pulled); err != nil {
				t.Errorf("%s for %s: %v", image, arch, err)
			}
			config, err := pulled.ConfigFile()
			if err != nil {
				t.Fatal(err)
			}
			if config.Architecture != arch || config.Config.User != "65532:65532" || config.Config.Entrypoint[0] != "/manager" {
				t.Errorf("%s for %s: the configuration is %+v", image, arch, config)
			}
			if source := config.Config.Labels["org.opencontainers.image.source"]; source != otherRepository {
				t.Errorf("%s for %s: the source is %q", image, arch, source)
			}
			files := contents(t, mutate.Extract(pulled))
			hasNotices(t, image+" for "+arch, files, "licenses/")
			if string(files["charts/gitlab-10.5.0.tgz"]) != "a chart" || len(files["manager"]) == 0 || !bytes.Contains(files["etc/ssl/certs/ca-certificates.crt"], []byte("BEGIN CERTIFICATE")) {
				t.Errorf("%s for %s has no chart, no program or no authorities", image, arch)
			}
		}
	}
}

func hasChart(t *testing.T, folder string) {
	t.Helper()
	packed, err := gzip.NewReader(strings.NewReader(read(t, folder, "portcullis-1.2.3.tgz")))
	if err != nil {
		t.Fatal(err)
	}
	files := contents(t, io.NopCloser(packed))
	var chart struct{ Name, Version, AppVersion string }
	if err := yaml.Unmarshal(files["portcullis/Chart.yaml"], &chart); err != nil {
		t.Fatal(err)
	}
	if chart.Name != "portcullis" || chart.Version != "1.2.3" || chart.AppVersion != "1.2.3" {
		t.Errorf("the chart is %+v", chart)
	}
	if len(files["portcullis/values.schema.json"]) == 0 || len(files["portcullis/ci/gitlab-values.yaml"]) > 0 {
		t.Error("the chart has no schema, or has the values of its tests")
	}
}

func listsParts(t *testing.T, folder string) {
	t.Helper()
	var document spdxDocument
	if err := json.Unmarshal([]byte(read(t, folder, "image-portcullis-gitlab.spdx.json")), &document); err != nil {
		t.Fatal(err)
	}
	parts := map[string]bool{}
	for _, p := range document.Packages {
		parts[p.Name] = true
	}
	if !parts["sigs.k8s.io/yaml"] || !parts["charts/gitlab-10.5.0.tgz"] || !parts["Go"] {
		t.Errorf("a part is not listed: %v", parts)
	}
	if len(document.Relationships) != len(document.Packages) {
		t.Errorf("%d parts have %d relationships", len(document.Packages), len(document.Relationships))
	}
}

func TestPlatformsCanBeLimited(t *testing.T) {
	got, err := choose("linux/arm64, darwin/amd64")
	if diff := cmp.Diff([]platform{{"linux", "arm64"}, {"darwin", "amd64"}}, got); err != nil || diff != "" {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
	if _, err := choose("linux/mips"); !errors.Is(err, errPlatform) {
		t.Errorf("linux/mips is accepted: %v", err)
	}
}

func read(t *testing.T, folder, file string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(folder, file))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// contents reads the files of an archive.
func contents(t *testing.T, archive io.ReadCloser) map[string][]byte {
	t.Helper()
	defer func() { _ = archive.Close() }()
	out := map[string][]byte{}
	for files := tar.NewReader(archive); ; {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return out
		}
		if err != nil {
			t.Fatal(err)
		}
		if out[header.Name], err = io.ReadAll(files); err != nil {
			t.Fatal(err)
		}
	}
}
