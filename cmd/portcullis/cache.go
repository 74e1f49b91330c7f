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

// resultCache returns the store in the user's cache directory, nil if there is none or the build cannot be identified.
func resultCache() memo.Store {
	dir, noDir := os.UserCacheDir()
	id, err := buildID()
	if noDir != nil || err != nil {
		return nil
	}
	return &diskcache.Store{
		Dir:      filepath.Join(dir, "portcullis", "results"),
		Build:    id,
		MaxBytes: 512 << 20,
		Now:      time.Now(),
	}
}

// buildID tells builds apart, also those without a version. The start of the executable holds Go's
// build ID unless that was removed.
func buildID() ([]byte, error) {
	name, err := os.Executable()
	if err != nil {
		return nil, err
	}

	program, err := os.Open(name)
	if err != nil {
		return nil, err
	}

	defer func() { _ = program.Close() }()
	info, err := program.Stat()
	if err != nil {
		return nil, err
	}

	sum := sha256.New()
	_, err = io.CopyN(sum, program, 64<<10)
	return sum.Sum(fmt.Appendf(nil, "%s %d %d ", version, info.Size(), info.ModTime().Unix())), err
}
