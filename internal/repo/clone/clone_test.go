package clone

import (
	"errors"
	"io"
	"io/fs"
	"net/http/cgi"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

func TestEveryKindOfRefIsPulledAndThenReadOffline(t *testing.T) {
	dir, server := serveRepository(t)
	url := server.URL + "/.git"
	folder := t.TempDir()
	firstCommit := git(t, dir, "rev-parse", "HEAD~2")
	versionByRef := map[string]string{
		"HEAD":             "v2.0.0",
		"main":             "v2.0.0",
		"refs/tags/v1.0.0": "v1.0.0",
		"1.x":              "v1.1.0",
		firstCommit:        "v1.0.0",
		firstCommit[:10]:   "v1.0.0",
	}
	expectAllRefs := func(cache *Cache) {
		t.Helper()

		for ref, want := range versionByRef {
			expectClonedVersion(t, cache, url, ref, want)

			files, err := cache.Revision(dir, ref)
			if err != nil {
				t.Fatalf("Revision(%q) error = %v", ref, err)
			}
			if got := readVersion(t, files); got != want {
				t.Errorf("version at %s of the local checkout = %q, want %q", ref, got, want)
			}
		}
	}

	online := New(t.Context(), Options{Folder: folder, Pull: true, PlainHTTP: true})
	expectAllRefs(online)
	if _, _, err := online.Clone(url, "v9.0.0"); !errors.Is(err, remote.ErrNoRevision) {
		t.Errorf("pulling a missing tag: error = %v, want %v", err, remote.ErrNoRevision)
	}

	// Offline, a tag that is not cached may still exist.
	server.Close()
	offline := New(t.Context(), Options{Folder: folder, PlainHTTP: true})
	expectAllRefs(offline)
	if _, _, err := offline.Clone(url, "v9.0.0"); err == nil || errors.Is(err, remote.ErrNoRevision) {
		t.Errorf("reading an uncached tag: error = %v, want an error other than ErrNoRevision", err)
	}
}

func TestPullReplacesACorruptEntryAndFollowsABranch(t *testing.T) {
	dir, server := serveRepository(t)
	url := server.URL + "/.git"
	options := Options{Folder: t.TempDir(), Pull: true, PlainHTTP: true}
	corruptCache := func() {
		if err := os.RemoveAll(glob(t, options.Folder, objectFolders)[0]); err != nil {
			t.Fatalf("corrupting the cache: %v", err)
		}
	}
	expectClonedVersion(t, New(t.Context(), options), url, "main", "v2.0.0")

	corruptCache()
	expectClonedVersion(t, New(t.Context(), options), url, "main", "v2.0.0")

	corruptCache()
	commitVersion(t, dir, "v3.0.0")
	expectClonedVersion(t, New(t.Context(), options), url, "main", "v3.0.0")
}

func TestCloneRefusesURLsOtherThanHTTPSAndSSH(t *testing.T) {
	dir, server := serveRepository(t)
	marker := filepath.Join(t.TempDir(), "started")
	cache := New(t.Context(), Options{Folder: t.TempDir(), Pull: true})

	tests := []struct {
		name, url string
	}{
		{name: "local path", url: dir},
		{name: "file URL", url: "file://" + dir},
		{name: "plain HTTP", url: server.URL + "/.git"},
		{name: "external transport", url: "ext::touch " + marker},
		{name: "option of Git", url: "--upload-pack=touch " + marker},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, _, err := cache.Clone(tt.url, "main")

			if err == nil || errors.Is(err, remote.ErrNoRevision) {
				t.Errorf("Clone(%q) error = %v, want the URL refused", tt.url, err)
			}
			if _, err := os.Stat(marker); err == nil {
				t.Errorf("Clone(%q) started a program", tt.url)
			}
		})
	}
}

func TestPullRemovesSupersededCommitsOfABranchButKeepsATag(t *testing.T) {
	dir, server := serveRepository(t)
	url := server.URL + "/.git"
	options := Options{Folder: t.TempDir(), Pull: true, PlainHTTP: true}
	longAgo := time.Unix(1, 0)

	for i, ref := range []string{"v1.0.0", "main", "main", "main", "main"} {
		commitVersion(t, dir, "v3.0."+strconv.Itoa(i))
		if _, _, err := New(t.Context(), options).Clone(url, ref); err != nil {
			t.Fatalf("Clone(%q) error = %v", ref, err)
		}
		for _, objects := range glob(t, options.Folder, objectFolders) {
			if err := os.Chtimes(filepath.Dir(objects), longAgo, longAgo); err != nil {
				t.Fatalf("backdating a cached commit: %v", err)
			}
		}
	}

	if kept := glob(t, options.Folder, objectFolders); len(kept) != 3 {
		t.Errorf("cached commits = %q, want the tag and the last two of the branch", kept)
	}
	options.Pull = false
	expectClonedVersion(t, New(t.Context(), options), url, "v1.0.0", "v1.0.0")
}

// A ref file that is rewritten in place is empty for a moment, and stays empty if the run is killed. Another run would
// then miss the cache, or prune the commit.
func TestPullReplacesARefFileAtomically(t *testing.T) {
	dir, server := serveRepository(t)
	url := server.URL + "/.git"
	options := Options{Folder: t.TempDir(), Pull: true, PlainHTTP: true}
	expectClonedVersion(t, New(t.Context(), options), url, "main", "v2.0.0")
	firstCommit := git(t, dir, "rev-parse", "HEAD")

	refFiles := glob(t, options.Folder, "*/ref-*")
	if len(refFiles) != 1 {
		t.Fatalf("ref files = %q, want one", refFiles)
	}
	reader, err := os.Open(refFiles[0])
	if err != nil {
		t.Fatalf("opening the ref file: %v", err)
	}
	defer func() { _ = reader.Close() }()

	commitVersion(t, dir, "v3.0.0")
	expectClonedVersion(t, New(t.Context(), options), url, "main", "v3.0.0")

	// The open file still has the old commit, and a later run finds the new one.
	content, err := io.ReadAll(reader)
	if err != nil {
		t.Fatalf("reading the ref file: %v", err)
	}
	if got := string(content); got != firstCommit {
		t.Errorf("open ref file = %q, want %q", got, firstCommit)
	}
	options.Pull = false
	expectClonedVersion(t, New(t.Context(), options), url, "main", "v3.0.0")
}

// expectClonedVersion clones a ref and checks which version it has.
func expectClonedVersion(t *testing.T, cache *Cache, url, ref, want string) {
	t.Helper()

	files, _, err := cache.Clone(url, ref)
	if err != nil {
		t.Fatalf("Clone(%q) error = %v", ref, err)
	}
	if got := readVersion(t, files); got != want {
		t.Fatalf("version at %s = %q, want %q", ref, got, want)
	}
}

// readVersion returns the version that commitVersion wrote.
func readVersion(t *testing.T, files fs.FS) string {
	t.Helper()

	text, err := fs.ReadFile(files, "version")
	if err != nil {
		t.Fatalf("reading the version: %v", err)
	}

	return string(text)
}

// objectFolders matches one folder for each cached commit.
const objectFolders = "*/*/objects"

// glob returns the paths in a folder that match a pattern.
func glob(t *testing.T, folder, pattern string) []string {
	t.Helper()

	paths, err := filepath.Glob(filepath.Join(folder, pattern))
	if err != nil {
		t.Fatalf("listing the cache: %v", err)
	}

	return paths
}

// serveRepository returns a repository with the tags v1.0.0, v1.1.0 and v2.0.0, and Git's HTTP server for it.
func serveRepository(t *testing.T) (dir string, server *httptest.Server) {
	t.Helper()

	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Setenv("no_proxy", "127.0.0.1")
	dir = t.TempDir()
	git(t, dir, "init", "-qb", "main")
	for _, version := range []string{"v1.0.0", "v1.1.0", "v2.0.0"} {
		commitVersion(t, dir, version)
	}
	server = httptest.NewServer(&cgi.Handler{
		Path: filepath.Join(git(t, dir, "--exec-path"), "git-http-backend"),
		Env:  []string{"GIT_PROJECT_ROOT=" + dir, "GIT_HTTP_EXPORT_ALL=1"},
	})
	t.Cleanup(server.Close)
	return dir, server
}

// commitVersion commits a file "version" with the version, and tags the commit with it.
func commitVersion(t *testing.T, dir, version string) {
	t.Helper()

	if err := os.WriteFile(filepath.Join(dir, "version"), []byte(version), 0o600); err != nil {
		t.Fatal(err)
	}
	git(t, dir, "add", ".")
	git(t, dir, "commit", "-qm", version)
	git(t, dir, "tag", "-am", version, version)
}

// git runs Git in a directory and returns its output.
func git(t *testing.T, dir string, args ...string) string {
	t.Helper()

	flags := []string{"-C", dir, "-c", "user.name=t", "-c", "user.email=t@example.com"}
	out, err := exec.CommandContext(t.Context(), "git", append(flags, args...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("git %v: %v\n%s", args, err, out)
	}
	return strings.TrimSpace(string(out))
}
