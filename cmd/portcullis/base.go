package main

import (
	"context"
	"io/fs"

	"github.com/portcullis-operator/portcullis/internal/lint/workspace"
	"github.com/portcullis-operator/portcullis/internal/repo/gitfs"
)

func mergeBase(ctx context.Context, dir, revision string, work fs.FS) (workspace.Revision, error) {
	files, err := gitfs.OpenBase(ctx, dir, revision, work)
	if err != nil {
		return nil, err
	}
	return files, nil
}
