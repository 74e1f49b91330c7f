package changechecks_test

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/gitfs"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// runAfterCommits commits all revisions but the last, which is the work tree, and runs a command with --base HEAD.
func runAfterCommits(t *testing.T, command string, revisions []Files) (output string, exitCode int) {
	t.Helper()

	last := len(revisions) - 1
	workTree := filepath.Join(revisions[last].Write(t), "new")
	gitDir := filepath.Join(workTree, ".git")

	runGit(t, gitDir, workTree, "init", "-q")
	for _, files := range revisions[:last] {
		runGit(t, gitDir, filepath.Join(files.Write(t), "new"), "add", "-A")
		runGit(t, gitDir, workTree, "commit", "-qm", "commit", "--allow-empty")
	}

	var out strings.Builder
	env := cli.Env{
		Name:       "portcullis",
		Stdout:     &out,
		Stderr:     &out,
		WorkingDir: workTree,
		Lookup:     emptyEnvironment,
		DirFS: func(name string) fs.FS {
			return os.DirFS(filepath.Join(workTree, strings.TrimPrefix(name, workTree)))
		},
		MergeBase: func(ctx context.Context, dir, revision string, work fs.FS) (workspace.Revision, error) {
			return gitfs.OpenBase(ctx, dir, revision, work)
		},
	}
	exitCode = cli.Run(t.Context(), env, []string{command, "--base", "HEAD", "."})

	return out.String(), exitCode
}

// runGit runs Git on a work tree that may be outside its repository.
func runGit(t *testing.T, gitDir, workTree string, args ...string) {
	t.Helper()

	options := []string{
		"--git-dir", gitDir,
		"--work-tree", workTree,
		"-c", "user.name=test",
		"-c", "user.email=test@example.com",
	}
	output, err := exec.CommandContext(t.Context(), "git", append(options, args...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("git %q: %v\n%s", args, err, output)
	}
}

// validateInWorkspace validates the change in a directory from Files.Write. The store may be nil.
// It returns the workspace, which has counted its work, and the messages of the findings.
func validateInWorkspace(t *testing.T, dir string, store memo.Store) (*workspace.Workspace, string) {
	t.Helper()

	options := workspace.Options{Base: "old", KubeVersion: "1.37.2"}
	work := workspace.New(systemIn(t, dir, store), options, noOtherCheckers)
	result, err := work.Validate(t.Context(), []string{"new"})
	if err != nil {
		t.Fatalf("Validate() error = %v", err)
	}
	report.Lines(result.Entries...) // Masking is a part of the work.

	var messages strings.Builder
	for _, entry := range result.Entries {
		for _, finding := range entry.Findings {
			fmt.Fprintln(&messages, entry.Cluster, finding.Message)
		}
	}

	return work, messages.String()
}

// systemIn returns a system with dir as its working directory.
func systemIn(t *testing.T, dir string, store memo.Store) workspace.System {
	t.Helper()

	return workspace.System{
		WorkingDir: dir,
		Store:      store,
		Logf:       t.Logf,
		Lookup:     emptyEnvironment,
		DirFS: func(name string) fs.FS {
			if !filepath.IsAbs(name) {
				name = filepath.Join(dir, name)
			}
			return os.DirFS(name)
		},
	}
}

// emptyEnvironment finds no variable.
func emptyEnvironment(string) (string, bool) { return "", false }

// noOtherCheckers leaves a workspace with only its own checks.
func noOtherCheckers(*workspace.Workspace) lint.Checkers { return nil }

// expectExitCode compares exit codes, and shows the command's output if they differ.
func expectExitCode(t *testing.T, output string, got, want int) {
	t.Helper()

	if got != want {
		t.Errorf("exit code = %d, want %d; output:\n%s", got, want, output)
	}
}

// expectContains fails unless the output has the text.
func expectContains(t *testing.T, output, text string) {
	t.Helper()

	if !strings.Contains(output, text) {
		t.Errorf("want %q in the output:\n%s", text, output)
	}
}

// expectLacks fails if the output has the text.
func expectLacks(t *testing.T, output, text string) {
	t.Helper()

	if strings.Contains(output, text) {
		t.Errorf("want no %q in the output:\n%s", text, output)
	}
}
