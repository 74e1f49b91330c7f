package main

import (
	"context"
	"io/fs"

	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
	"github.com/portcullis-operator/portcullis/internal/repo/gitfs"
)

// mergeBase opens the files that --base compares a change with: the merge base of a Git revision and HEAD.
// dir is the path of the checkout, and workTree has its current files.
func mergeBase(ctx context.Context, dir, revision string, workTree fs.FS) (workspace.Revision, error) {
	files, err := gitfs.OpenBase(ctx, dir, revision, workTree)
	if err != nil {
		return nil, err
	}
	return files, nil
}
