package cli

import (
	"context"
	"maps"
	"path/filepath"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// gitSources is what a command knows about Git repositories besides the one it checks.
type gitSources struct {
	// checkouts maps URLs to absolute directories. The checked repository itself stands for a fork or a mirror.
	checkouts map[string]string
}

// repositories returns what finds the files behind a Git URL.
func (c *command) repositories(ctx context.Context, location repo.Location) *remote.Resolver {
	out := &remote.Resolver{Own: remote.Describe(location.Root, nil, c.DirFS)}
	// A pipeline checks out a commit, and names the branch that it is on or is merged into.
	for _, name := range []string{"GITHUB_BASE_REF", "GITHUB_REF_NAME", "CI_MERGE_REQUEST_TARGET_BRANCH_NAME", "CI_COMMIT_BRANCH", "CI_DEFAULT_BRANCH", "PORTCULLIS_BRANCH"} {
		if branch, set := c.Lookup(name); set {
			out.Own.Branches = append(out.Own.Branches, branch)
		}
	}
	for _, url := range slices.Sorted(maps.Keys(c.checkouts)) {
		if dir := filepath.Clean(c.checkouts[url]); dir == location.Root {
			out.Own.URLs = append(out.Own.URLs, url)
		} else {
			other := remote.Describe(dir, c.openRoot(dir), c.DirFS)
			other.URLs = []string{url}
			out.Others = append(out.Others, other)
		}
	}
	if c.Clones != nil {
		out.Git = c.Clones(ctx, c.pull, c.plainHTTP)
	}
	return out
}
