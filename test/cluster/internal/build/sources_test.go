package build

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/cluster/internal/folders"
	"github.com/portcullis-operator/portcullis/test/cluster/internal/pins"
)

// The installers take the place of micromamba. Their fourth argument is the prefix.
const (
	workingInstaller = "#!/bin/sh\n/bin/mkdir -p \"$4/bin\" && /bin/cp \"${0%/*}/packaged\" \"$4/bin/kubectl\"\n"
	emptyInstaller   = "#!/bin/sh\n/bin/mkdir -p \"$4/bin\"\n"
	failingInstaller = "#!/bin/sh\necho nothing provides it\nexit 1\n"
)

// The order is the cache, the official download, conda-forge, and a build. Each source provides a kubectl that prints
// its origin. The version that we ask for is called "pinned", and the one that conda-forge has is called "conda".
func TestKubernetesComesFromTheFirstSourceThatHasIt(t *testing.T) {
	downloads := serveDownloads(t)

	tests := []struct {
		name         string
		cached       []string          // The versions that are in the cache.
		downloadPath string            // A path of serveDownloads, or empty for a system without official downloads.
		installers   map[string]string // The scripts on the PATH, by name.
		pinnedOnly   bool
		wantOrigin   string
		wantVersion  string
	}{
		{
			name:         "the cache, pinned before conda-forge's",
			cached:       []string{"conda", "pinned"},
			downloadPath: "/good",
			wantOrigin:   "cache",
			wantVersion:  "pinned",
		},
		{
			name:         "the cache before a download",
			cached:       []string{"conda"},
			downloadPath: "/good",
			wantOrigin:   "cache",
			wantVersion:  "conda",
		},
		{
			name:         "a download before conda-forge",
			downloadPath: "/good",
			installers:   map[string]string{"micromamba": workingInstaller},
			wantOrigin:   "download",
			wantVersion:  "pinned",
		},
		{
			name:         "conda-forge without a download",
			downloadPath: "/missing",
			installers:   map[string]string{"micromamba": workingInstaller},
			wantOrigin:   "conda",
			wantVersion:  "conda",
		},
		{
			name:         "conda-forge after a wrong checksum",
			downloadPath: "/changed",
			installers:   map[string]string{"conda": workingInstaller},
			wantOrigin:   "conda",
			wantVersion:  "conda",
		},
		{
			name:        "conda-forge on a system without official downloads",
			installers:  map[string]string{"mamba": workingInstaller},
			wantOrigin:  "conda",
			wantVersion: "conda",
		},
		{
			name:         "a build without an installer",
			downloadPath: "/missing",
			wantOrigin:   "build",
			wantVersion:  "pinned",
		},
		{
			name:         "a build after the installer failed",
			downloadPath: "/missing",
			installers:   map[string]string{"conda": failingInstaller},
			wantOrigin:   "build",
			wantVersion:  "pinned",
		},
		{
			name:         "a build if the packages lack a program",
			downloadPath: "/missing",
			installers:   map[string]string{"conda": emptyInstaller},
			wantOrigin:   "build",
			wantVersion:  "pinned",
		},
		{
			name:         "a build if only the pinned version will do",
			cached:       []string{"conda"},
			downloadPath: "/missing",
			installers:   map[string]string{"conda": workingInstaller},
			pinnedOnly:   true,
			wantOrigin:   "build",
			wantVersion:  "pinned",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			root := filepath.Join(t.TempDir(), "kubectl")
			write(t, filepath.Join(root, "go.mod"), "module example.org/kubectl\n\ngo 1.26.0\n")
			write(t, filepath.Join(root, "main.go"), "package main\n\nfunc main() { println(\"build\") }\n")
			setPath(t, tt.installers)
			target := Target{Name: "kubectl", Module: root, Package: ".", Flags: "-s -w", Kubernetes: true}
			if tt.downloadPath != "" {
				target.Published = downloads + tt.downloadPath
			}

			set := func(version string) Set {
				return Set{
					Versions: pins.Versions{Kubernetes: version},
					Cache:    folders.CacheFor(root, version),
					Targets:  []Target{target},
				}
			}
			for _, version := range tt.cached {
				writeProgram(t, filepath.Join(set(version).Cache.Bin, "kubectl"), scriptPrinting("cache"))
			}
			choices := Choices{Pinned: set("pinned")}
			if !tt.pinnedOnly {
				choices.Conda = new(set("conda"))
			}

			got, err := choices.Obtain(t.Context(), io.Discard)
			if err != nil {
				t.Fatal(err)
			}

			if got.Versions.Kubernetes != tt.wantVersion {
				t.Errorf("version = %q, want %q", got.Versions.Kubernetes, tt.wantVersion)
			}
			output, err := exec.CommandContext(t.Context(), filepath.Join(got.Cache.Bin, "kubectl")).CombinedOutput()
			if err != nil {
				t.Fatal(err)
			}
			if origin := strings.TrimSpace(string(output)); origin != tt.wantOrigin {
				t.Errorf("origin of kubectl = %q, want %q", origin, tt.wantOrigin)
			}
			checkOnlyFile(t, got.Cache.Bin, "kubectl")
			if next, isCached := choices.Cached(); !isCached || next.Cache != got.Cache {
				t.Errorf("Cached() = %+v, %t; want %+v, true", next.Cache, isCached, got.Cache)
			}
		})
	}
}

func TestFetchCompilesNothingAndSkipsWhatIsTurnedOff(t *testing.T) {
	setPath(t, map[string]string{"micromamba": workingInstaller})
	target := Target{Name: "kubectl", Published: serveDownloads(t) + "/good", Kubernetes: true}

	tests := []struct {
		name        string
		choices     Choices
		wantSource  string
		wantProgram bool
	}{
		{
			name:        "downloads by default",
			wantSource:  "the official downloads",
			wantProgram: true,
		},
		{
			name:        "installs from conda-forge without downloads",
			choices:     Choices{SkipDownloads: true},
			wantSource:  "conda-forge",
			wantProgram: true,
		},
		{
			name:       "leaves the build for later without either",
			choices:    Choices{SkipDownloads: true, SkipConda: true},
			wantSource: "a build",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			root := t.TempDir()
			tt.choices.Pinned = Set{Cache: folders.CacheFor(root, "pinned"), Targets: []Target{target}}
			tt.choices.Conda = &Set{Cache: folders.CacheFor(root, "conda"), Targets: []Target{target}}

			set, source, err := tt.choices.Fetch(t.Context(), io.Discard)
			if err != nil {
				t.Fatal(err)
			}

			if !strings.HasPrefix(source, tt.wantSource) {
				t.Errorf("source = %q, want %q", source, tt.wantSource)
			}
			if got := Has(set.Cache, set.Targets); got != tt.wantProgram {
				t.Errorf("kubectl is in the cache = %t, want %t", got, tt.wantProgram)
			}
		})
	}
}

func TestTheInstallerReadsTheUsersSettingsAndLeavesTheirHomeAlone(t *testing.T) {
	home := t.TempDir()
	write(t, filepath.Join(home, ".condarc"), "ssl_verify: true\n")
	t.Setenv("HOME", home)
	const readAndWriteHome = `test -f "$HOME/.condarc" || exit 1
/bin/mkdir -p "$HOME/.conda" && echo "$4" >"$HOME/.conda/environments.txt"`
	setPath(t, map[string]string{"micromamba": workingInstaller + readAndWriteHome})

	err := installFromConda(t.Context(), folders.CacheFor(t.TempDir(), "conda"), []Target{{Name: "kubectl"}})
	if err != nil {
		t.Fatal(err)
	}

	checkOnlyFile(t, home, ".condarc")
}

// checkOnlyFile checks that a folder holds the named file and nothing else.
func checkOnlyFile(t *testing.T, folder, want string) {
	t.Helper()
	files, err := os.ReadDir(folder)
	if err != nil {
		t.Fatal(err)
	}
	if len(files) != 1 || files[0].Name() != want {
		t.Errorf("%s has %v, want only %s", folder, files, want)
	}
}

// serveDownloads serves a program at /good, and one with a wrong checksum at /changed. It returns the URL.
func serveDownloads(t *testing.T) string {
	t.Helper()
	digest := sha256.Sum256([]byte(scriptPrinting("download")))
	sum := hex.EncodeToString(digest[:])
	served := map[string]string{
		"/good":           scriptPrinting("download"),
		"/good.sha256":    sum + "\n",
		"/changed":        scriptPrinting("changed"),
		"/changed.sha256": sum,
	}

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		text, found := served[r.URL.Path]
		if !found {
			http.NotFound(w, r)
			return
		}
		_, _ = io.WriteString(w, text)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// setPath leaves only the go command and the given installers on the PATH.
func setPath(t *testing.T, installers map[string]string) {
	t.Helper()
	folder := t.TempDir()
	goCommand, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(goCommand, filepath.Join(folder, "go")); err != nil {
		t.Fatal(err)
	}
	writeProgram(t, filepath.Join(folder, "packaged"), scriptPrinting("conda"))
	for name, script := range installers {
		writeProgram(t, filepath.Join(folder, name), script)
	}
	t.Setenv("PATH", folder)
}

// writeProgram writes an executable script.
func writeProgram(t *testing.T, path, script string) {
	t.Helper()
	write(t, path, script)
	if err := os.Chmod(path, 0o755); err != nil {
		t.Fatal(err)
	}
}

// scriptPrinting is a program that prints where it came from.
func scriptPrinting(origin string) string { return "#!/bin/sh\necho " + origin + "\n" }
