package gitfs_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/repo/gitfs"
)

func TestRevisionIsAValidFileSystem(t *testing.T) {
	dir := newRepository(t, `
		mkdir -p a/b
		echo 1 > "a/b/ü x.yaml"
		: > empty
		ln -s ../empty a/link
		commit
		rm -r a`)

	if err := fstest.TestFS(openBase(t, dir, "HEAD"), "a/b/ü x.yaml", "empty", "a/link"); err != nil {
		t.Error(err)
	}
}

func TestGitIsAskedOnlyForFilesThatDifferInTheCheckout(t *testing.T) {
	for _, format := range []string{"sha1", "sha256"} {
		t.Run(format, func(t *testing.T) {
			dir := newRepository(t, `
				rm -rf .git; git init -qb main --object-format=`+format+`
				echo 1 > same; echo 2 > edited; commit
				echo 3 > edited`)
			files, err := gitfs.OpenBase(t.Context(), dir, "HEAD", os.DirFS(dir))
			if err != nil {
				t.Fatalf("opening the base: %v", err)
			}
			expectContent(t, files, "edited", "2\n")

			// Once Git has ended, a file can only come from the checkout.
			if err := files.Close(); err != nil {
				t.Fatalf("ending Git: %v", err)
			}
			expectContent(t, files, "same", "1\n")
		})
	}
}

func TestBaseHasTheFilesThatACheckoutOfTheMergeBaseWouldHave(t *testing.T) {
	const commitChart = `mkdir -p c/charts; echo "version: 1.0.0" > c/Chart.yaml; commit; `

	tests := []struct {
		name    string
		script  string
		file    string
		want    string
		wantErr bool
	}{
		{
			name: "reads the merge base rather than the tip of main",
			script: `echo 1 > f; commit; git branch topic
				echo 2 > f; commit
				git switch -q topic; echo 3 > f; commit`,
			file: "f",
			want: "1\n",
		},
		{
			name:   "follows a link to a directory",
			script: `mkdir a; echo 1 > a/f; ln -s a b; commit`,
			file:   "b/f",
			want:   "1\n",
		},
		{
			name:    "refuses a link that leaves the repository",
			script:  `ln -s ../x f; commit`,
			file:    "f",
			wantErr: true,
		},
		{
			name:    "refuses an absolute link",
			script:  `echo 1 > x; ln -s /x f; commit`,
			file:    "f",
			wantErr: true,
		},
		{
			name:    "refuses a link to itself",
			script:  `ln -s f f; commit`,
			file:    "f",
			wantErr: true,
		},
		{
			name:   "reads a submodule at its recorded commit",
			script: `git init -q s; (cd s; echo 1 > f; commit); commit; cd s; echo 2 > f; commit`,
			file:   "s/f",
			want:   "1\n",
		},
		{
			name:   "keeps the line ends of the checkout",
			script: `echo 1 > f; commit; printf '1\r\n' > f`,
			file:   "f",
			want:   "1\r\n",
		},
		{
			name:   "borrows an untracked dependency of an unchanged chart",
			script: commitChart + `echo 1 > c/charts/d-1.0.0.tgz`,
			file:   "c/charts/d-1.0.0.tgz",
			want:   "1\n",
		},
		{
			name:    "does not borrow a dependency of a changed chart",
			script:  commitChart + `echo "version: 2.0.0" > c/Chart.yaml; echo 1 > c/charts/d-2.0.0.tgz`,
			file:    "c/charts/d-2.0.0.tgz",
			wantErr: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			base := openBase(t, newRepository(t, tt.script), "main")

			content, err := fs.ReadFile(base, tt.file)

			if (err != nil) != tt.wantErr {
				t.Fatalf("ReadFile(%q) error = %v, want an error: %t", tt.file, err, tt.wantErr)
			}
			if got := string(content); got != tt.want {
				t.Errorf("content = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestProgramsInTheGitConfigurationAreNeverStarted(t *testing.T) {
	dir := newRepository(t, `
		echo 1 > f; echo '* filter=x' > .gitattributes; commit
		git config uploadpack.allowFilter true
		git clone -q --no-checkout --filter=blob:none "file://$PWD" partial
		git -C partial config remote.origin.uploadpack "touch $PWD/ran; git-upload-pack"
		for key in core.fsmonitor filter.x.smudge filter.x.clean; do git config $key "touch $PWD/ran"; done`)

	expectContent(t, openBase(t, dir, "HEAD"), "f", "1\n")

	// A partial clone would start a program to fetch the file. Either Open or Close reports the refusal.
	partial, err := gitfs.Open(t.Context(), filepath.Join(dir, "partial"), "HEAD")
	if err == nil {
		_, _ = fs.ReadFile(partial, "f")
		err = partial.Close()
	}
	if got, want := fmt.Sprint(err), "partial clone"; !strings.Contains(got, want) {
		t.Errorf("error = %q, want it to contain %q", got, want)
	}

	if _, err := os.Stat(filepath.Join(dir, "ran")); !errors.Is(err, fs.ErrNotExist) {
		t.Error("a program from the configuration ran")
	}
}

func TestUnchangedComparesContentRatherThanTimesOrLineEnds(t *testing.T) {
	dir := newRepository(t, `
		for f in same touched crlf edited committed; do echo 1 > $f; echo 1 > $f.yaml; done
		commit
		for ext in "" .yaml; do echo 2 > committed$ext; done
		commit
		for ext in "" .yaml; do
			printf '1\r\n' > crlf$ext
			echo 2 > edited$ext
			touch -t 200101010000 touched$ext edited$ext
		done`)
	base := openBase(t, dir, "HEAD~1")

	tests := []struct {
		file          string
		wantUnchanged bool
	}{
		{file: "same", wantUnchanged: true},
		{file: "touched", wantUnchanged: true},
		{file: "crlf", wantUnchanged: true},
		{file: "edited"},
		{file: "committed"},
	}
	for _, tt := range tests {
		t.Run(tt.file, func(t *testing.T) {
			for _, file := range []string{tt.file, tt.file + ".yaml"} {
				if got := base.Unchanged(file); got != tt.wantUnchanged {
					t.Errorf("Unchanged(%q) = %t, want %t", file, got, tt.wantUnchanged)
				}
			}
		})
	}
}

// newRepository runs a script in a new repository and returns its directory. The script may call "commit".
func newRepository(t *testing.T, script string) string {
	t.Helper()

	dir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), "bash", "-ec", `
		commit() { git add -A; git -c user.name=test -c user.email=test@example.com commit -qm change; }
		git init -qb main
	`+script)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GIT_CONFIG_GLOBAL="+os.DevNull)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("running the script: %v\n%s", err, out)
	}
	return dir
}

// openBase opens the merge base of a revision and HEAD until the test ends.
func openBase(t *testing.T, dir, revision string) *gitfs.FS {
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

// expectContent requires that a file is readable and has the given content.
func expectContent(t *testing.T, files fs.FS, name, want string) {
	t.Helper()

	got, err := fs.ReadFile(files, name)
	if err != nil {
		t.Fatalf("ReadFile(%q) error = %v", name, err)
	}
	if string(got) != want {
		t.Errorf("ReadFile(%q) = %q, want %q", name, got, want)
	}
}
