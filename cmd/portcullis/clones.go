package main

import (
	"context"
	"os"
	"path/filepath"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/repo/clone"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// clones returns the Git client that reads the revisions which manifests refer to.
// Clones of other repositories are kept in the user's cache directory, if the user has such a directory.
func clones(ctx context.Context, pull cli.PullOptions) remote.Git {
	options := clone.Options{Pull: !pull.Offline, PlainHTTP: pull.PlainHTTP, Logf: pull.Logf}
	if cacheDir, err := os.UserCacheDir(); err == nil {
		options.Folder = filepath.Join(cacheDir, "portcullis", "git")
	}

	return clone.New(ctx, options)
}
