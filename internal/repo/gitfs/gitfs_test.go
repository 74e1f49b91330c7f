package gitfs_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/repo/gitfs"
)

// checkout runs a script in a new repository and returns its directory.
func checkout(t *testing.T, script string) string {
	t.Helper()
	dir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), "bash", "-ec", `
		commit() { git add -A; git -c user.name=test -c user.email=test@example.com commit -qm change; }
		git init -qb main
	`+script)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "GIT_CONFIG_GLOBAL="+os.DevNull)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return dir
}

func base(t *testing.T, dir, revision string) *gitfs.FS {
	t.Helper()
	files, err := gitfs.OpenBase(t.Context(), dir, revision, os.DirFS(dir))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := files.Close(); err != nil {
			t.Error(err)
		}
	})
	return files
}

func TestRevisionIsAFileSystem(t *testing.T) {
	dir := checkout(t, `mkdir -p a/b; echo 1 > "a/b/ü x.yaml"; : > empty; ln -s ../empty a/link; commit; rm -r a`)
	if err := fstest.TestFS(base(t, dir, "HEAD"), "a/b/ü x.yaml", "empty", "a/link"); err != nil {
		t.Error(err)
	}
}

func TestGitIsAskedOnlyForWhatTheCheckoutHasChanged(t *testing.T) {
	for _, format := range []string{"sha1", "sha256"} {
		dir := checkout(t, `rm -rf .git; git init -qb main --object-format=`+format+`; echo 1 > same; echo 2 > edited; commit; echo 3 > edited`)
		files, err := gitfs.OpenBase(t.Context(), dir, "HEAD", os.DirFS(dir))
		if err != nil {
			t.Fatal(err)
		}
		if text, err := fs.ReadFile(files, "edited"); string(text) != "2\n" {
			t.Errorf("%s: the edited file has %q: %v", format, text, err)
		}
		if err := files.Close(); err != nil {
			t.Fatal(err)
		}
		if text, err := fs.ReadFile(files, "same"); string(text) != "1\n" {
			t.Errorf("%s: without Git, the unchanged file has %q: %v", format, text, err)
		}
	}
}

func TestBaseFiles(t *testing.T) {
	const unreadable = ""
	const chart = `mkdir -p c/charts; echo "version: 1.0.0" > c/Chart.yaml; commit; `
	for name, c := range map[string]struct{ script, file, want string }{
		"merge base":       {`echo 1 > f; commit; git branch topic; echo 2 > f; commit; git switch -q topic; echo 3 > f; commit`, "f", "1\n"},
		"linked directory": {`mkdir a; echo 1 > a/f; ln -s a b; commit`, "b/f", "1\n"},
		"link to outside":  {`ln -s ../x f; commit`, "f", unreadable},
		"absolute link":    {`echo 1 > x; ln -s /x f; commit`, "f", unreadable},
		"link loop":        {`ln -s f f; commit`, "f", unreadable},
		"submodule":        {`git init -q s; (cd s; echo 1 > f; commit); commit; cd s; echo 2 > f; commit`, "s/f", "1\n"},
		"CRLF checkout":    {`echo 1 > f; commit; printf '1\r\n' > f`, "f", "1\r\n"},
		"built dependency": {chart + `echo 1 > c/charts/d-1.0.0.tgz`, "c/charts/d-1.0.0.tgz", "1\n"},
		"newer dependency": {chart + `echo "version: 2.0.0" > c/Chart.yaml; echo 1 > c/charts/d-2.0.0.tgz`, "c/charts/d-2.0.0.tgz", unreadable},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := fs.ReadFile(base(t, checkout(t, c.script), "main"), c.file)
			if string(got) != c.want || (err != nil) != (c.want == unreadable) {
				t.Errorf("got %q, %v; want %q", got, err, c.want)
			}
		})
	}
}

func TestMissingHistoryNamesTheFix(t *testing.T) {
	dir := checkout(t, `echo 1 > f; commit; git switch -qc topic; echo 2 > f; commit
		git clone -q --depth 1 --no-single-branch "file://$PWD" shallow`)
	for _, c := range []struct{ dir, revision, want string }{
		{".", "mian", `unknown revision "mian"; check the name`},
		{".", "--all", `unknown revision "--all"`},
		{"shallow", "main", `did you mean "origin/main"?`},
		{"shallow", "origin/main", "git fetch --unshallow"},
		{"shallow", "HEAD~1", "fetch-depth: 0"},
	} {
		if _, err := gitfs.MergeBase(t.Context(), filepath.Join(dir, c.dir), c.revision); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s in %s: got %v, want %q", c.revision, c.dir, err, c.want)
		}
	}
}

func TestRepositoryStartsNoProgram(t *testing.T) {
	dir := checkout(t, `echo 1 > f; echo '* filter=x' > .gitattributes; commit; git config uploadpack.allowFilter true
		git clone -q --no-checkout --filter=blob:none "file://$PWD" partial
		git -C partial config remote.origin.uploadpack "touch $PWD/ran; git-upload-pack"
		for key in core.fsmonitor filter.x.smudge filter.x.clean; do git config $key "touch $PWD/ran"; done`)
	if _, err := fs.ReadFile(base(t, dir, "HEAD"), "f"); err != nil {
		t.Error(err)
	}
	partial, err := gitfs.Open(t.Context(), filepath.Join(dir, "partial"), "HEAD")
	if err == nil {
		_, _ = fs.ReadFile(partial, "f")
		err = partial.Close()
	}
	if err == nil || !strings.Contains(err.Error(), "partial clone") {
		t.Errorf("a partial clone gives %v", err)
	}
	if _, err := os.Stat(filepath.Join(dir, "ran")); !errors.Is(err, fs.ErrNotExist) {
		t.Error("a program from the configuration ran")
	}
}

func TestTheAdviceForASingleBranchCloneWorks(t *testing.T) {
	for _, depth := range []string{"--depth=1", ""} {
		for _, revision := range []string{"main", "origin/main"} {
			dir := filepath.Join(checkout(t, `echo 1 > f; commit; git switch -qc topic; echo 2 > f; commit
				git clone -q --single-branch `+depth+` "file://$PWD" clone`), "clone")
			_, err := gitfs.MergeBase(t.Context(), dir, revision)
			advice := regexp.MustCompile(`run "git ([^"]+)"`).FindStringSubmatch(fmt.Sprint(err))
			if advice == nil {
				t.Fatalf("%s %s: no command in %v", depth, revision, err)
			}
			checkout(t, "git -C "+dir+" "+advice[1])
			if _, err := gitfs.MergeBase(t.Context(), dir, revision); err != nil {
				t.Errorf("%s %s, after %s: %v", depth, revision, advice[0], err)
			}
		}
	}
}

func TestUnchangedGoesByContent(t *testing.T) {
	dir := checkout(t, `for f in same touched crlf edited committed; do echo 1 > $f; echo 1 > $f.yaml; done; commit
		for x in "" .yaml; do echo 2 > committed$x; done; commit
		for x in "" .yaml; do printf '1\r\n' > crlf$x; echo 2 > edited$x; touch -t 200101010000 touched$x edited$x; done`)
	files := base(t, dir, "HEAD~1")
	for name, want := range map[string]bool{"same": true, "touched": true, "crlf": true, "edited": false, "committed": false} {
		if files.Unchanged(name) != want || files.Unchanged(name+".yaml") != want {
			t.Errorf("%s: want %v", name, want)
		}
	}
}
