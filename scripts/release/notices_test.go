package main

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

func TestNoticesFlagWritesTheLicencesOfAProgramsModules(t *testing.T) {
	self, err := os.Executable() // This test binary links Helm.
	if err != nil {
		t.Fatal(err)
	}

	folder := filepath.Join(t.TempDir(), "licenses")
	if err := run(t.Context(), []string{"-notices", self, "-to", folder}); err != nil {
		t.Fatal(err)
	}

	if !strings.Contains(read(t, folder, "THIRD_PARTY_NOTICES"), "======== helm.sh/helm/v3 v") {
		t.Error("the notices do not have Helm's licence")
	}
}

func TestTheDockerfilesCopyTheNoticesOfTheirProgram(t *testing.T) {
	for file, want := range map[string]string{
		"Dockerfile":        "./scripts/release -notices /out/manager -to /out/licenses\n",
		"Dockerfile.bridge": "COPY --from=build /out/licenses /licenses\n",
		".dockerignore":     "\n!scripts/release\n",
	} {
		if !strings.Contains(testfile.Text(t, "../../"+file), want) {
			t.Errorf("%s has no %q", file, want)
		}
	}
}

func TestWriteNoticesTakesNeitherCodeNorTestDataForALicence(t *testing.T) {
	module := fstest.MapFS{
		"license.go":       {Data: []byte("package license")},
		"testdata/LICENSE": {Data: []byte("of a test")},
	}

	var out bytes.Buffer
	err := writeNotices(&out, "m v1", module)

	if !errors.Is(err, errNoLicence) {
		t.Errorf("writeNotices() error = %v, want %v", err, errNoLicence)
	}
	if out.Len() > 0 {
		t.Errorf("notices = %q, want none", &out)
	}
}

func TestWriteNoticesIncludesThoseOfCopiedCode(t *testing.T) {
	module := fstest.MapFS{
		"LICENSE.md":           {Data: []byte("own")},
		"third_party/x/NOTICE": {Data: []byte("copied")},
		"license.go":           {Data: []byte("package license")},
		"testdata/LICENSE":     {Data: []byte("of a test")},
	}

	var out bytes.Buffer
	if err := writeNotices(&out, "m v1", module); err != nil {
		t.Fatalf("writeNotices() error = %v", err)
	}

	const want = `
======== m v1: LICENSE.md

own

======== m v1: third_party/x/NOTICE

copied
`
	if diff := cmp.Diff(want, out.String()); diff != "" {
		t.Errorf("notices (-want +got):\n%s", diff)
	}
}

// archivesHaveNotices checks one tar archive and one zip archive of release 1.2.3 in a folder.
func archivesHaveNotices(t *testing.T, folder string) {
	t.Helper()
	packed, err := gzip.NewReader(strings.NewReader(read(t, folder, "portcullis_1.2.3_darwin_arm64.tar.gz")))
	if err != nil {
		t.Fatal(err)
	}
	hasNotices(t, "the archive for macOS", contents(t, io.NopCloser(packed)), "")

	archive, err := zip.OpenReader(filepath.Join(folder, "portcullis_1.2.3_windows_amd64.zip"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = archive.Close() }()

	files := map[string][]byte{}
	for _, name := range []string{"THIRD_PARTY_NOTICES", "LICENSE", "portcullis.exe"} {
		if files[name], err = fs.ReadFile(archive, name); err != nil {
			t.Fatal(err)
		}
	}
	hasNotices(t, "the archive for Windows", files, "")
}

// hasNotices checks that a folder among the files of an archive or image has our licence and those of others.
func hasNotices(t *testing.T, artifact string, files map[string][]byte, folder string) {
	t.Helper()
	for _, want := range []string{
		"======== Go 1.",
		"======== sigs.k8s.io/yaml v",
		"======== helm.sh/helm/v3 v",
		"TERMS AND CONDITIONS FOR USE",
	} {
		if !bytes.Contains(files[folder+"THIRD_PARTY_NOTICES"], []byte(want)) {
			t.Errorf("the notices of %s have no %q", artifact, want)
		}
	}
	if string(files[folder+"LICENSE"]) != "our own licence" {
		t.Errorf("%s does not have the project's licence", artifact)
	}
}
