package main

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

func hasNotices(t *testing.T, what string, files map[string][]byte, folder string) {
	t.Helper()
	for _, want := range []string{"======== Go 1.", "======== sigs.k8s.io/yaml v", "======== helm.sh/helm/v3 v", "TERMS AND CONDITIONS FOR USE"} {
		if !bytes.Contains(files[folder+"THIRD_PARTY_NOTICES"], []byte(want)) {
			t.Errorf("the notices of %s have no %q", what, want)
		}
	}
	if string(files[folder+"LICENSE"]) != "our own licence" {
		t.Errorf("%s does not have the project's licence", what)
	}
}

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

func TestTheDockerfilesCopyTheNoticesOfTheirProgram(t *testing.T) {
	self, err := os.Executable()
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

func TestTheNoticesOfAModuleIncludeThoseOfCodeThatItCopied(t *testing.T) {
	module := fstest.MapFS{"license.go": {Data: []byte("package license")}, "testdata/LICENSE": {Data: []byte("of a test")}}
	var out bytes.Buffer
	if err := writeNotices(&out, "m v1", module); !errors.Is(err, errNoLicence) {
		t.Errorf("a module without a licence: %v", err)
	}
	module["LICENSE.md"], module["third_party/x/NOTICE"] = &fstest.MapFile{Data: []byte("own")}, &fstest.MapFile{Data: []byte("copied")}
	err := writeNotices(&out, "m v1", module)
	if want := "\n======== m v1: LICENSE.md\n\nown\n\n======== m v1: third_party/x/NOTICE\n\ncopied\n"; err != nil || out.String() != want {
		t.Errorf("got %q, %v", &out, err)
	}
}

func TestCIBuildsEveryPlatformOfARelease(t *testing.T) {
	var workflow struct {
		Jobs map[string]struct {
			Strategy struct{ Matrix struct{ Platform []string } }
		}
	}
	if err := yaml.Unmarshal([]byte(testfile.Text(t, "../../.github/workflows/ci.yml")), &workflow); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(fmt.Sprint(platforms()), fmt.Sprint(workflow.Jobs["platforms"].Strategy.Matrix.Platform)); diff != "" {
		t.Errorf("-release +workflow:\n%s", diff)
	}
}
