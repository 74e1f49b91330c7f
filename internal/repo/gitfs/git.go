// Package gitfs reads a Git revision as an fs.FS, without touching the checkout.
//
// It runs only Git commands that read objects. They apply no filter, run no hook and may use no transport, so neither the files nor the
// configuration of a repository can start a program.
package gitfs

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

// ErrUnknownRevision reports a branch, tag or commit that the clone does not have.
var ErrUnknownRevision = errors.New("unknown revision")

const (
	cloneWhole = "clone with fetch-depth: 0 (GitHub Actions) or GIT_DEPTH: 0 (GitLab CI)"
	unshallow  = `run "git fetch --unshallow", or ` + cloneWhole
)

var (
	// plainBranch needs no quotes in a shell.
	plainBranch = regexp.MustCompile(`^\w[\w./-]*$`)
	notBranch   = regexp.MustCompile(`^([0-9a-f]{7,}|refs/.*|(.*/)?HEAD)$`)
)

// Resolve returns the commit that a revision names in the repository at dir.
func Resolve(ctx context.Context, dir, revision string) (string, error) {
	commit, err := output(ctx, dir, "rev-parse", "--verify", "--quiet", "--end-of-options", revision+"^{commit}")
	if notFound(err) || strings.HasPrefix(commit, "^") {
		return "", fmt.Errorf("%w %q", ErrUnknownRevision, revision)
	}
	return commit, err
}

// Tags returns the names of the tags of the repository at dir.
func Tags(ctx context.Context, dir string) ([]string, error) {
	names, err := output(ctx, dir, "for-each-ref", "--format=%(refname:strip=2)", "refs/tags")
	return strings.Fields(names), err
}

// Branches returns the current branch of the checkout at dir and the default branch of its origin,
// as far as it has them.
func Branches(ctx context.Context, dir string) []string {
	return slices.DeleteFunc(
		[]string{branchOf(ctx, dir, "HEAD"), branchOf(ctx, dir, "origin/HEAD")},
		func(name string) bool {
			return name == ""
		},
	)
}

// Ignored returns the untracked files and folders that Git ignores in the checkout at dir, and none if Git fails.
func Ignored(ctx context.Context, dir string) []string {
	names, _ := output(ctx, dir, "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory")
	return strings.FieldsFunc(strings.ReplaceAll(names, "/\x00", "\x00"), func(c rune) bool { return c == 0 })
}

// branchOf returns the branch that a revision names, without its remote. It is empty for anything else.
func branchOf(ctx context.Context, dir, revision string) string {
	ref, _ := output(ctx, dir, "rev-parse", "--verify", "--quiet", "--symbolic-full-name", "--end-of-options", revision)
	if remoteBranch, found := strings.CutPrefix(ref, "refs/remotes/"); found {
		_, branch, _ := strings.Cut(remoteBranch, "/")
		return branch
	}
	if branch, found := strings.CutPrefix(ref, "refs/heads/"); found {
		return branch
	}
	return ""
}

// MergeBase returns the commit at which HEAD branched off from a revision. Its errors say how to
// get the missing history.
func MergeBase(ctx context.Context, dir, revision string) (string, error) {
	commit, err := Resolve(ctx, dir, revision)
	if errors.Is(err, ErrUnknownRevision) {
		return "", fmt.Errorf("%w; %s", err, fetchAdvice(ctx, dir, revision))
	}
	if err != nil {
		return "", err
	}

	base, err := output(ctx, dir, "merge-base", commit, "HEAD")
	switch {
	case !notFound(err):
		return base, err
	case isShallow(ctx, dir):
		return "", fmt.Errorf("this shallow clone has no merge base of %q and HEAD; %s", revision, unshallow)
	}

	return "", fmt.Errorf(
		"%q and HEAD have no common history; check it out elsewhere and pass that directory",
		revision,
	)
}

func fetchAdvice(ctx context.Context, dir, revision string) string {
	if _, err := Resolve(ctx, dir, "origin/"+revision); err == nil {
		return fmt.Sprintf("did you mean %q?", "origin/"+revision)
	}
	fetch := fetchOfBranch(ctx, dir, revision)
	switch shallow := isShallow(ctx, dir); {
	case shallow && fetch != "":
		return fmt.Sprintf(`this is a shallow clone: run "git fetch --unshallow %s", or %s`, fetch, cloneWhole)
	case shallow:
		return "this is a shallow clone: " + unshallow
	case fetch != "":
		return fmt.Sprintf(`check the name, or run "git fetch %s"`, fetch)
	}
	return `check the name, or run "git fetch"`
}

// fetchOfBranch returns the arguments with which git fetch makes a branch known, or nothing for
// another revision. A single-branch clone stores another branch only if the command says where.
func fetchOfBranch(ctx context.Context, dir, revision string) string {
	listed, _ := output(ctx, dir, "remote") // Without remotes there is nothing to fetch.
	remotes := strings.Fields(listed)
	remote, branch, _ := strings.Cut(revision, "/")
	switch {
	case !plainBranch.MatchString(revision) || notBranch.MatchString(revision):
		return ""
	case branch != "" && slices.Contains(remotes, remote):
		return fmt.Sprintf("%s %s:refs/remotes/%s", remote, branch, revision)
	case slices.Contains(remotes, "origin"):
		return fmt.Sprintf("origin %[1]s:%[1]s", revision)
	}
	return ""
}

func isShallow(ctx context.Context, dir string) bool {
	answer, err := output(ctx, dir, "rev-parse", "--is-shallow-repository")
	return err == nil && answer == "true"
}

// notFound tells Git's "no result" (exit code 1) from its failures (128).
func notFound(err error) bool {
	exit, ok := errors.AsType[*exec.ExitError](err)
	return ok && exit.ExitCode() == 1
}

func command(ctx context.Context, dir string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(
		ctx,
		"git",
		append([]string{"-C", dir, "-c", "core.fsmonitor=false", "--no-replace-objects"}, args...)...)
	// Inside a Git hook these variables name the hook's repository, whatever dir is.
	inherited := slices.DeleteFunc(cmd.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains([]string{"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR"}, name)
	})
	// A partial clone would fetch missing objects, with whatever program its configuration names.
	cmd.Env = slices.Concat(
		inherited,
		[]string{"GIT_ALLOW_PROTOCOL=", "GIT_NO_LAZY_FETCH=1", "GIT_OPTIONAL_LOCKS=0", "LC_ALL=C"},
	)
	return cmd
}

func output(ctx context.Context, dir string, args ...string) (string, error) {
	var stderr bytes.Buffer
	cmd := command(ctx, dir, args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if errors.Is(err, exec.ErrNotFound) {
		return "", fmt.Errorf("reading a revision needs Git: %w", err)
	}
	if err != nil {
		return "", fmt.Errorf("git %s: %s (%w)", args[0], strings.Join(strings.Fields(stderr.String()), " "), err)
	}
	return strings.TrimSuffix(string(out), "\n"), nil
}
