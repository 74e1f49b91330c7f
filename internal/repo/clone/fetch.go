package clone

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// gitTimeout limits the duration of one Git command.
const gitTimeout = 2 * time.Minute

// urlCredentials matches the user and the password of a URL, as in https://user:token@example.com.
var urlCredentials = regexp.MustCompile(`://[^/\s]*@`)

// resolveRef asks a remote repository for the object ID of a branch, a tag or a version range such as 1.x.
// The ref is untrusted, so it is looked up in the list of all refs and never passed to Git.
func (c *Cache) resolveRef(url, ref string) (string, error) {
	if strings.HasPrefix(url, "http://") && !c.options.PlainHTTP {
		return "", errors.New("plain HTTP needs --plain-http")
	}

	listing, err := c.listRefs(url)
	if err != nil {
		return "", err
	}
	idByRef, tags := parseRefListing(listing)

	// The first match wins. A ref that the server does not list may be a commit hash itself.
	objectID := cmp.Or(
		idByRef[cmp.Or(ref, "HEAD")],
		idByRef["refs/tags/"+ref],
		idByRef[remote.BranchPrefix+ref],
		idByRef["refs/"+ref],
		idByRef["refs/tags/"+remote.NewestTag(tags, ref)],
		ref,
	)
	if !remote.IsCommit(objectID) {
		return "", remote.ErrNoRevision
	}

	return objectID, nil
}

// listRefs returns the output of "git ls-remote". It asks only once per URL, even if the request fails.
func (c *Cache) listRefs(url string) (string, error) {
	cached, _ := c.refListings.LoadOrStore(url, sync.OnceValues(func() (string, error) {
		return c.runGit(os.DevNull, "ls-remote", "--", url) // This command needs no local repository.
	}))
	listOnce, _ := cached.(func() (string, error))

	return listOnce()
}

// parseRefListing parses lines such as "OBJECT<tab>refs/tags/v1.0.0".
// It returns the object IDs by full ref name, and the short names of the tags.
func parseRefListing(listing string) (idByRef map[string]string, tags []string) {
	idByRef = map[string]string{}
	for line := range strings.Lines(listing) {
		objectID, name, _ := strings.Cut(strings.TrimSpace(line), "\t")
		idByRef[name] = objectID

		if tag, isTag := strings.CutPrefix(name, "refs/tags/"); isTag {
			tags = append(tags, tag)
		}
	}

	return idByRef, tags
}

// fetchCommit creates a bare repository at dir and fetches a commit into it, without its history if possible.
func (c *Cache) fetchCommit(url, commit, dir string) error {
	if _, err := c.runGit(dir, "init", "--quiet", "--bare", "--template="); err != nil {
		return err
	}

	err := c.runFetch(dir, "--depth=1", "--", url, commit+":refs/pinned")
	if err == nil || errors.Is(err, context.DeadlineExceeded) {
		return err
	}

	// The whole history is needed for an abbreviated hash, and for a server that does not serve single commits.
	return c.runFetch(dir, "--", url, "refs/heads/*:refs/heads/*", "refs/tags/*:refs/tags/*")
}

// runFetch runs "git fetch" for only the refs that args name.
func (c *Cache) runFetch(gitDir string, args ...string) error {
	command := []string{
		"fetch", "--quiet", "--no-tags", "--no-recurse-submodules", "--no-write-fetch-head", "--no-auto-gc",
	}
	_, err := c.runGit(gitDir, slices.Concat(command, args)...)

	return err
}

// runGit runs a Git command on the repository at gitDir, with hooks turned off, and returns its output.
func (c *Cache) runGit(gitDir string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(c.ctx, gitTimeout)
	defer cancel()

	var stderr bytes.Buffer
	disableHooks := []string{"-c", "core.hooksPath=" + os.DevNull}
	cmd := exec.CommandContext(ctx, "git", slices.Concat(disableHooks, args)...)
	cmd.Env = c.gitEnvironment(cmd.Environ(), gitDir)
	cmd.Stderr = &stderr
	cmd.WaitDelay = time.Second // A child such as ssh may keep the pipes open after Git has ended.

	stdout, err := cmd.Output()
	switch {
	case err == nil:
		return string(stdout), nil
	case ctx.Err() != nil:
		return "", fmt.Errorf("git %s did not finish within %s: %w", args[0], gitTimeout, ctx.Err())
	case stderr.Len() == 0:
		return "", fmt.Errorf("run git: %w", err)
	default:
		return "", errors.New(summarizeStderr(stderr.String()))
	}
}

// gitEnvironment limits Git to the allowed protocols and to the repository at gitDir, so that it never reads the
// configuration of the repository in the working directory.
func (c *Cache) gitEnvironment(inherited []string, gitDir string) []string {
	repositoryVariables := []string{"GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR", "GIT_OBJECT_DIRECTORY"}
	env := slices.DeleteFunc(inherited, func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains(repositoryVariables, name)
	})

	protocols := "https:ssh"
	if c.options.PlainHTTP {
		protocols += ":http"
	}

	return append(env, "GIT_DIR="+gitDir, "GIT_ALLOW_PROTOCOL="+protocols, "GIT_TERMINAL_PROMPT=0", "LC_ALL=C")
}

// summarizeStderr returns the first line of Git's error output, without the credentials of any URL.
func summarizeStderr(stderr string) string {
	firstLine, _, _ := strings.Cut(stderr, "\n")
	firstLine = strings.TrimSpace(strings.TrimPrefix(firstLine, "fatal: "))

	return urlCredentials.ReplaceAllString(firstLine, "://")
}
