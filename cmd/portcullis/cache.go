package main

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/portcullis-operator/portcullis/internal/lint/diskcache"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

const (
	// maxCacheBytes limits the size of the result cache on disk.
	maxCacheBytes = 512 << 20
	// executableHeaderBytes is how much of the executable is hashed.
	// This part holds Go's build ID, unless the ID was removed.
	executableHeaderBytes = 64 << 10
)

// resultCache returns the on-disk cache that lets a run reuse the results of earlier runs of the same build.
// The cache is optional, so it is nil if the user has no cache directory or the build cannot be identified.
func resultCache() memo.Store {
	cacheDir, err := os.UserCacheDir()
	if err != nil {
		return nil
	}

	id, err := buildID()
	if err != nil {
		return nil
	}

	return &diskcache.Store{
		Dir:      filepath.Join(cacheDir, "portcullis", "results"),
		Build:    id,
		MaxBytes: maxCacheBytes,
		Now:      time.Now(),
	}
}

// buildID identifies the running executable. Development builds have no version, so the ID also includes the file's
// size, its modification time and a hash of its header.
func buildID() ([]byte, error) {
	path, err := os.Executable()
	if err != nil {
		return nil, err
	}

	executable, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = executable.Close() }()

	info, err := executable.Stat()
	if err != nil {
		return nil, err
	}

	headerHash := sha256.New()
	if _, err := io.CopyN(headerHash, executable, executableHeaderBytes); err != nil {
		return nil, err
	}

	prefix := fmt.Appendf(nil, "%s %d %d ", version, info.Size(), info.ModTime().Unix())
	return headerHash.Sum(prefix), nil
}
