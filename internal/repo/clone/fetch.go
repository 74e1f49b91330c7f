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

// timeout bounds one git command.
const timeout = 2 * time.Minute

// resolve asks the repository which object a ref names. The ref itself never reaches a command line.
func (c *Cache) resolve(url, ref string) (string, error) {
	if strings.HasPrefix(url, "http://") && !c.options.PlainHTTP {
		return "", errors.New("plain HTTP needs --plain-http")
	}

	once, _ := c.listed.LoadOrStore(url, sync.OnceValues(func() (string, error) {
		return c.git(os.DevNull, "ls-remote", "--", url)
	}))
	list, _ := once.(func() (string, error))
	listing, err := list()
	if err != nil {
		return "", err
	}

	ids := map[string]string{}
	var tags []string
	for line := range strings.Lines(listing) {
		id, name, _ := strings.Cut(strings.TrimSpace(line), "\t")
		ids[name] = id
		if tag, found := strings.CutPrefix(name, "refs/tags/"); found {
			tags = append(tags, tag)
		}
	}

	id := cmp.Or(
		ids[cmp.Or(ref, "HEAD")],
		ids["refs/tags/"+ref],
		ids[remote.BranchPrefix+ref],
		ids["refs/"+ref],
		ids["refs/tags/"+remote.NewestTag(tags, ref)],
		ref,
	)
	if !remote.IsCommit(id) {
		return "", remote.ErrNoRevision
	}

	return id, nil
}

// fetch makes dir a bare repository with one commit.
func (c *Cache) fetch(url, id, dir string) error {
	if _, err := c.git(dir, "init", "--quiet", "--bare", "--template="); err != nil {
		return err
	}
	fetch := []string{
		"fetch",
		"--quiet",
		"--no-tags",
		"--no-recurse-submodules",
		"--no-write-fetch-head",
		"--no-auto-gc",
	}
	_, err := c.git(dir, slices.Concat(fetch, []string{"--depth=1", "--", url, id + ":refs/pinned"})...)
	if err != nil && !errors.Is(err, context.DeadlineExceeded) {
		// An abbreviated hash needs the history, and so does a server that hands out no single commit.
		_, err = c.git(
			dir,
			slices.Concat(fetch, []string{"--", url, "refs/heads/*:refs/heads/*", "refs/tags/*:refs/tags/*"})...)
	}
	return err
}

// git runs a command on the repository at gitDir, so that it never reads the configuration of the working directory.
func (c *Cache) git(gitDir string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(c.ctx, timeout)
	defer cancel()
	protocols := "https:ssh"
	if c.options.PlainHTTP {
		protocols += ":http"
	}

	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "git", append([]string{"-c", "core.hooksPath=" + os.DevNull}, args...)...)
	cmd.Stderr = &stderr
	cmd.WaitDelay = time.Second
	cmd.Env = append(slices.DeleteFunc(cmd.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains(
			[]string{"GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR", "GIT_OBJECT_DIRECTORY"},
			name,
		)
	}), "GIT_DIR="+gitDir, "GIT_ALLOW_PROTOCOL="+protocols, "GIT_TERMINAL_PROMPT=0", "LC_ALL=C")
	out, err := cmd.Output()
	switch {
	case err == nil:
		return string(out), nil
	case ctx.Err() != nil:
		return "", fmt.Errorf("git %s did not finish within %s: %w", args[0], timeout, ctx.Err())
	case stderr.Len() == 0:
		return "", fmt.Errorf("run git: %w", err)
	}

	message, _, _ := strings.Cut(strings.TrimPrefix(stderr.String(), "fatal: "), "\n")
	return "", errors.New(regexp.MustCompile(`://[^/\s]*@`).ReplaceAllString(strings.TrimSpace(message), "://"))
}
