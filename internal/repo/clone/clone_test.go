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

func git(t *testing.T, dir string, args ...string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "git", append([]string{"-C", dir, "-c", "user.name=t", "-c", "user.email=t@example.com"}, args...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("git %v: %v\n%s", args, err, out)
	}
	return strings.TrimSpace(string(out))
}

func commit(t *testing.T, dir, version string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, "version"), []byte(version), 0o600); err != nil {
		t.Fatal(err)
	}
	git(t, dir, "add", ".")
	git(t, dir, "commit", "-qm", version)
	git(t, dir, "tag", "-am", version, version)
}

// served returns a repository with three tags, and Git's own HTTP server for it on loopback.
func served(t *testing.T) (dir string, server *httptest.Server) {
	t.Helper()
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Setenv("no_proxy", "127.0.0.1")
	dir = t.TempDir()
	git(t, dir, "init", "-qb", "main")
	for _, version := range []string{"v1.0.0", "v1.1.0", "v2.0.0"} {
		commit(t, dir, version)
	}
	server = httptest.NewServer(&cgi.Handler{
		Path: filepath.Join(git(t, dir, "--exec-path"), "git-http-backend"), Env: []string{"GIT_PROJECT_ROOT=" + dir, "GIT_HTTP_EXPORT_ALL=1"},
	})
	t.Cleanup(server.Close)
	return dir, server
}

func version(files fs.FS, _ bool, err error) string {
	if err != nil {
		return err.Error()
	}
	text, _ := fs.ReadFile(files, "version")
	return string(text)
}

func TestEveryKindOfRefIsReadAndCached(t *testing.T) {
	dir, server := served(t)
	folder, first := t.TempDir(), git(t, dir, "rev-parse", "HEAD~2")
	refs := map[string]string{"HEAD": "v2.0.0", "main": "v2.0.0", "refs/tags/v1.0.0": "v1.0.0", "1.x": "v1.1.0", first: "v1.0.0", first[:10]: "v1.0.0"}
	for _, pull := range []bool{true, false} {
		cache := New(t.Context(), Options{Folder: folder, Pull: pull, PlainHTTP: true})
		for ref, want := range refs {
			if got := version(cache.Clone(server.URL+"/.git", ref)); got != want {
				t.Errorf("%s with pull %v: %s, want %s", ref, pull, got, want)
			}
			if files, err := cache.Revision(dir, ref); version(files, false, err) != want {
				t.Errorf("%s of the checkout is not %s: %v", ref, want, err)
			}
		}
		if _, _, err := cache.Clone(server.URL+"/.git", "v9.0.0"); err == nil || errors.Is(err, remote.ErrNoRevision) != pull {
			t.Errorf("a missing tag with pull %v: %v", pull, err)
		}
		server.Close()
	}
}

func TestPullFollowsABranchAndReplacesACorruptEntry(t *testing.T) {
	dir, server := served(t)
	options := Options{Folder: t.TempDir(), Pull: true, PlainHTTP: true}
	for _, want := range []string{"v2.0.0", "v2.0.0", "v3.0.0"} {
		if want == "v3.0.0" {
			commit(t, dir, want)
		}
		if got := version(New(t.Context(), options).Clone(server.URL+"/.git", "main")); got != want {
			t.Fatalf("got %s, want %s", got, want)
		}
		objects, _ := filepath.Glob(filepath.Join(options.Folder, "*", "*", "objects"))
		if err := os.RemoveAll(objects[0]); err != nil {
			t.Fatal(err)
		}
	}
}

func TestOnlyHTTPSAndSSHAreFetched(t *testing.T) {
	dir, server := served(t)
	marker := filepath.Join(t.TempDir(), "started")
	cache := New(t.Context(), Options{Folder: t.TempDir(), Pull: true})
	for _, url := range []string{dir, "file://" + dir, server.URL + "/.git", "ext::touch " + marker, "--upload-pack=touch " + marker} {
		if _, _, err := cache.Clone(url, "main"); err == nil || errors.Is(err, remote.ErrNoRevision) {
			t.Errorf("%s: %v", url, err)
		}
	}
	if _, err := os.Stat(marker); err == nil {
		t.Error("a URL started a program")
	}
}

func TestSupersededCommitsAreRemoved(t *testing.T) {
	dir, server := served(t)
	options := Options{Folder: t.TempDir(), Pull: true, PlainHTTP: true}
	var kept []string
	for i, ref := range []string{"v1.0.0", "main", "main", "main", "main"} {
		commit(t, dir, "v3.0."+strconv.Itoa(i))
		if _, _, err := New(t.Context(), options).Clone(server.URL+"/.git", ref); err != nil {
			t.Fatal(err)
		}
		kept, _ = filepath.Glob(filepath.Join(options.Folder, "*", "*", "objects"))
		for _, objects := range kept {
			if err := os.Chtimes(filepath.Dir(objects), time.Unix(1, 0), time.Unix(1, 0)); err != nil {
				t.Fatal(err)
			}
		}
	}
	if options.Pull = false; len(kept) != 3 || version(New(t.Context(), options).Clone(server.URL+"/.git", "v1.0.0")) != "v1.0.0" {
		t.Errorf("want the tag and the last two commits of the branch, got %q", kept)
	}
}

// A ref file that is rewritten in place is empty for a moment, and stays empty if the run is killed. Another run would
// then miss the cache, or prune the commit.
func TestAReaderOfARefFileIsNotDisturbedByAPull(t *testing.T) {
	dir, server := served(t)
	options := Options{Folder: t.TempDir(), Pull: true, PlainHTTP: true}
	pull := func(want string) {
		if got := version(New(t.Context(), options).Clone(server.URL+"/.git", "main")); got != want {
			t.Fatalf("got %s, want %s", got, want)
		}
	}

	pull("v2.0.0")
	firstCommit := git(t, dir, "rev-parse", "HEAD")
	refFiles, _ := filepath.Glob(filepath.Join(options.Folder, "*", "ref-*"))
	if len(refFiles) != 1 {
		t.Fatalf("ref files: %v", refFiles)
	}
	reader, err := os.Open(refFiles[0])
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = reader.Close() }()

	commit(t, dir, "v3.0.0")
	pull("v3.0.0")

	if got, err := io.ReadAll(reader); err != nil || string(got) != firstCommit {
		t.Errorf("the open file changed to %q (%v), want %q", got, err, firstCommit)
	}

	options.Pull = false
	pull("v3.0.0")
}
