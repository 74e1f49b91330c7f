package main

import (
	"context"
	"os"
	"path/filepath"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/repo/clone"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// clones reads Git revisions, and keeps those of other repositories in the user's cache directory.
func clones(ctx context.Context, pull cli.PullOptions) remote.Git {
	options := clone.Options{Pull: !pull.Offline, PlainHTTP: pull.PlainHTTP, Logf: pull.Logf}
	if cache, err := os.UserCacheDir(); err == nil {
		options.Folder = filepath.Join(cache, "portcullis", "git")
	}
	return clone.New(ctx, options)
}
