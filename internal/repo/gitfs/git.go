// Package gitfs reads a Git revision as an fs.FS, without touching the checkout.
//
// It only runs Git commands that read. They apply no filter, run no hook and may use no transport, so neither the
// files nor the configuration of a repository can start a program.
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

// These texts tell the user how to get the parts that a clone is missing.
const (
	fullCloneAdvice    = "clone with fetch-depth: 0 (GitHub Actions) or GIT_DEPTH: 0 (GitLab CI)"
	unshallowAdvice    = `run "git fetch --unshallow", or ` + fullCloneAdvice
	partialCloneAdvice = "if this is a partial clone, clone again without --filter"
)

var (
	// shellSafeName matches a name that needs no quotes in a shell, such as origin/main.
	shellSafeName = regexp.MustCompile(`^\w[\w./-]*$`)
	// nonBranchName matches a commit hash, a full ref such as refs/tags/v1, and HEAD or origin/HEAD.
	nonBranchName = regexp.MustCompile(`^([0-9a-f]{7,}|refs/.*|(.*/)?HEAD)$`)
)

// Resolve returns the commit that a revision names in the repository at dir.
func Resolve(ctx context.Context, dir, revision string) (string, error) {
	commit, err := runGit(ctx, dir, "rev-parse", "--verify", "--quiet", "--end-of-options", revision+"^{commit}")

	// Git also accepts an exclusion such as ^main, which does not name a commit.
	if isNotFound(err) || strings.HasPrefix(commit, "^") {
		return "", fmt.Errorf("%w %q", ErrUnknownRevision, revision)
	}

	return commit, err
}

// Tags returns the names of the tags of the repository at dir.
func Tags(ctx context.Context, dir string) ([]string, error) {
	listing, err := runGit(ctx, dir, "for-each-ref", "--format=%(refname:strip=2)", "refs/tags")

	return strings.Fields(listing), err
}

// Branches returns the current branch of the checkout at dir and the default branch of its origin.
// It leaves out a branch that is unknown, as with a detached HEAD.
func Branches(ctx context.Context, dir string) []string {
	branches := []string{}
	for _, revision := range []string{"HEAD", "origin/HEAD"} {
		if branch := branchName(ctx, dir, revision); branch != "" {
			branches = append(branches, branch)
		}
	}

	return branches
}

// Ignored returns the untracked files and folders that Git ignores in the checkout at dir, or none if Git fails.
func Ignored(ctx context.Context, dir string) []string {
	listing, _ := runGit(ctx, dir, "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory")

	// Git ends each name with NUL, and adds a slash to the name of a folder.
	listing = strings.ReplaceAll(listing, "/\x00", "\x00")

	return strings.FieldsFunc(listing, func(c rune) bool { return c == 0 })
}

// MergeBase returns the commit at which HEAD branched off from a revision.
// If the clone is missing that history, the error tells the user how to fetch it.
func MergeBase(ctx context.Context, dir, revision string) (string, error) {
	commit, err := Resolve(ctx, dir, revision)
	if errors.Is(err, ErrUnknownRevision) {
		return "", fmt.Errorf("%w; %s", err, unknownRevisionAdvice(ctx, dir, revision))
	}
	if err != nil {
		return "", err
	}

	base, err := runGit(ctx, dir, "merge-base", commit, "HEAD")
	if isNotFound(err) {
		return "", noMergeBaseError(ctx, dir, revision)
	}

	return base, err
}

func noMergeBaseError(ctx context.Context, dir, revision string) error {
	if isShallow(ctx, dir) {
		return fmt.Errorf("this shallow clone has no merge base of %q and HEAD; %s", revision, unshallowAdvice)
	}

	return fmt.Errorf("%q and HEAD have no common history; check it out elsewhere and pass that directory", revision)
}

// unknownRevisionAdvice tells the user how to name or fetch a revision that the clone does not have.
func unknownRevisionAdvice(ctx context.Context, dir, revision string) string {
	remoteBranch := "origin/" + revision
	if _, err := Resolve(ctx, dir, remoteBranch); err == nil {
		return fmt.Sprintf("did you mean %q?", remoteBranch)
	}

	args := branchFetchArgs(ctx, dir, revision)
	shallow := isShallow(ctx, dir)

	switch {
	case shallow && args != "":
		return fmt.Sprintf(`this is a shallow clone: run "git fetch --unshallow %s", or %s`, args, fullCloneAdvice)
	case shallow:
		return "this is a shallow clone: " + unshallowAdvice
	case args != "":
		return fmt.Sprintf(`check the name, or run "git fetch %s"`, args)
	default:
		return `check the name, or run "git fetch"`
	}
}

// branchFetchArgs returns the arguments with which "git fetch" gets a branch, such as "origin main:main".
// They name a destination, because a single-branch clone would not store the branch otherwise.
// It returns "" if the revision is not a branch or no remote fits.
func branchFetchArgs(ctx context.Context, dir, revision string) string {
	if !shellSafeName.MatchString(revision) || nonBranchName.MatchString(revision) {
		return ""
	}

	listing, _ := runGit(ctx, dir, "remote") // If Git fails, there is no remote to suggest.
	remotes := strings.Fields(listing)

	remote, branch, _ := strings.Cut(revision, "/")
	if branch != "" && slices.Contains(remotes, remote) {
		return fmt.Sprintf("%s %s:refs/remotes/%s", remote, branch, revision)
	}
	if slices.Contains(remotes, "origin") {
		return fmt.Sprintf("origin %[1]s:%[1]s", revision)
	}

	return ""
}

// branchName returns the branch that a revision names, without its remote: origin/main gives main.
// It returns "" for a tag, a commit or an unknown revision.
func branchName(ctx context.Context, dir, revision string) string {
	ref, _ := runGit(ctx, dir, "rev-parse", "--verify", "--quiet", "--symbolic-full-name", "--end-of-options", revision)

	if remoteBranch, found := strings.CutPrefix(ref, "refs/remotes/"); found {
		_, branch, _ := strings.Cut(remoteBranch, "/")
		return branch
	}
	if branch, found := strings.CutPrefix(ref, "refs/heads/"); found {
		return branch
	}

	return ""
}

func isShallow(ctx context.Context, dir string) bool {
	answer, err := runGit(ctx, dir, "rev-parse", "--is-shallow-repository")

	return err == nil && answer == "true"
}

// isNotFound reports whether Git found no result. It then exits with code 1, while a failure has code 128.
func isNotFound(err error) bool {
	exitErr, ok := errors.AsType[*exec.ExitError](err)

	return ok && exitErr.ExitCode() == 1
}

// runGit runs a Git command in dir and returns its output without the final newline.
func runGit(ctx context.Context, dir string, args ...string) (string, error) {
	var stderr bytes.Buffer
	cmd := newGitCommand(ctx, dir, args...)
	cmd.Stderr = &stderr

	stdout, err := cmd.Output()
	if errors.Is(err, exec.ErrNotFound) {
		return "", fmt.Errorf("reading a revision needs Git: %w", err)
	}
	if err != nil {
		singleLine := strings.Join(strings.Fields(stderr.String()), " ")
		return "", fmt.Errorf("git %s: %s (%w)", args[0], singleLine, err)
	}

	return strings.TrimSuffix(string(stdout), "\n"), nil
}

// newGitCommand prepares a Git command for the repository at dir, without a file system monitor or network access.
func newGitCommand(ctx context.Context, dir string, args ...string) *exec.Cmd {
	globalFlags := []string{"-C", dir, "-c", "core.fsmonitor=false", "--no-replace-objects"}
	cmd := exec.CommandContext(ctx, "git", slices.Concat(globalFlags, args)...)

	// Inside a Git hook, these variables would select the hook's repository instead of dir.
	hookVariables := []string{"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR"}
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains(hookVariables, name)
	})

	// A partial clone would fetch missing objects, with any program that its configuration names.
	cmd.Env = append(cmd.Env, "GIT_ALLOW_PROTOCOL=", "GIT_NO_LAZY_FETCH=1", "GIT_OPTIONAL_LOCKS=0", "LC_ALL=C")

	return cmd
}
