package main

import (
	"context"
	"os"
	"path/filepath"

	"github.com/portcullis-operator/portcullis/internal/repo/clone"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// clones reads Git revisions, and keeps those of other repositories in the user's cache directory.
func clones(ctx context.Context, pull, plainHTTP bool) remote.Git {
	options := clone.Options{Pull: pull, PlainHTTP: plainHTTP}
	if cache, err := os.UserCacheDir(); err == nil {
		options.Folder = filepath.Join(cache, "portcullis", "git")
	}
	return clone.New(ctx, options)
}
