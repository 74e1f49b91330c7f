//go:build bridge

package cases_test

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull/once"
	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/lint/replay"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/clone"
	"github.com/portcullis-operator/portcullis/internal/repo/gitfs"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// TestMain isolates the tests from the settings of Git.
func TestMain(m *testing.M) {
	// Git must read neither the settings nor the ignored names of whoever runs the tests.
	for name, value := range map[string]string{
		"GIT_CONFIG_GLOBAL":  os.DevNull,
		"GIT_CONFIG_COUNT":   "1",
		"GIT_CONFIG_KEY_0":   "core.excludesFile",
		"GIT_CONFIG_VALUE_0": os.DevNull,
	} {
		err := os.Setenv(name, value)
		if err != nil {
			log.Fatal(err)
		}
	}

	log.SetOutput(io.Discard) // As the command does.
	m.Run()
}

// runner runs the command in a folder, and returns its exit code.
type runner func(t *testing.T, dir string, stdout, stderr io.Writer, args []string) int

// asProgram runs a built command with empty caches. Starting it takes longer than most cases.
func asProgram(binary string) runner {
	return func(t *testing.T, dir string, stdout, stderr io.Writer, args []string) int {
		t.Helper()

		cmd := exec.CommandContext(t.Context(), binary, args...)
		cmd.Dir = dir
		cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir()}
		cmd.Stdout = stdout
		cmd.Stderr = stderr
		err := cmd.Run()
		_, exited := errors.AsType[*exec.ExitError](err)
		if !exited {
			must(t, err)
		}
		return cmd.ProcessState.ExitCode()
	}
}

// inProcess runs the command in the test's own process, with empty caches. It downloads nothing.
func inProcess(t *testing.T, dir string, stdout, stderr io.Writer, args []string) int {
	t.Helper()
	return cli.Run(t.Context(), environment(t, dir, stdout, stderr), args)
}

// inProcessWith is like inProcess, but the command keeps its results in a store.
func inProcessWith(store memo.Store) runner {
	return func(t *testing.T, dir string, stdout, stderr io.Writer, args []string) int {
		t.Helper()

		env := environment(t, dir, stdout, stderr)
		env.Cache = func() memo.Store { return store }
		return cli.Run(t.Context(), env, args)
	}
}

// environment is what the command sees of a machine without a network.
func environment(t *testing.T, dir string, stdout, stderr io.Writer) cli.Env {
	t.Helper()

	absolute := func(name string) string {
		if filepath.IsAbs(name) {
			return name
		}
		return filepath.Join(dir, name)
	}

	cache := t.TempDir()
	puller := func(options cli.PullOptions) *once.Puller {
		return once.New(
			once.Options{
				Folder:  cache,
				Offline: true,
				Logf:    options.Logf,
				Limits:  chart.DefaultLimits(),
				Now:     time.Now,
			},
		)
	}

	return cli.Env{
		Name:       "portcullis",
		Build:      cli.Build{Version: "(devel)"},
		WorkingDir: dir,
		Stdin:      strings.NewReader(""),
		Stdout:     stdout,
		Stderr:     stderr,
		Now:        time.Now,
		Branches:   gitfs.Branches,
		Ignored:    gitfs.Ignored,
		Lookup:     func(string) (string, bool) { return "", false },
		DirFS:      func(name string) fs.FS { return os.DirFS(absolute(name)) },
		CreateFile: func(name string, content []byte) error { return os.WriteFile(absolute(name), content, 0o644) },
		MakeDir:    func(name string, mode fs.FileMode) error { return os.MkdirAll(absolute(name), mode) },
		Puller:     func(options cli.PullOptions) replay.Puller { return puller(options) },
		GitLabCharts: func(ctx context.Context, options cli.PullOptions) chart.Publisher {
			return puller(options).GitLab(ctx, once.GitLabSource{Repository: "https://charts.example.com"})
		},
		Helm: func(_ context.Context, flags cli.HelmDownload) workspace.HelmClient { return localHelm{flags: flags} },
		Root: func(name string) (fs.FS, error) {
			root, err := os.OpenRoot(absolute(name))
			if err != nil {
				return nil, err
			}
			t.Cleanup(func() { _ = root.Close() })
			return root.FS(), nil
		},
		Clones: func(ctx context.Context, _ cli.PullOptions) remote.Git {
			return clone.New(ctx, clone.Options{Folder: filepath.Join(cache, "git")})
		},
		MergeBase: func(ctx context.Context, dir, revision string, work fs.FS) (workspace.Revision, error) {
			return gitfs.OpenBase(ctx, dir, revision, work)
		},
	}
}

// localHelm has no kubeconfig and downloads nothing, since cases name local charts.
type localHelm struct {
	workspace.HelmClient
	flags cli.HelmDownload
}

func (h localHelm) Namespace() string { return cmp.Or(h.flags.ReleaseNamespace, "default") }

// output returns what the command prints to standard output, and its exit code.
func output(t *testing.T, command runner, dir string, args ...string) ([]byte, int) {
	t.Helper()

	var text bytes.Buffer
	code := command(t, dir, &text, io.Discard, args)
	return text.Bytes(), code
}

// diffOutput is the JSON form of a diff.
type diffOutput struct {
	Hazards  []struct{ Code string }
	Releases []struct {
		Name    string
		Objects []struct{ Change, Kind, Namespace, Name string }
	}

	Folded       int
	ChangedPaths map[string][]string
}
