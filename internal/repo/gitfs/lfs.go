package gitfs

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
)

const (
	// lfsPointerFormat is the pointer file that Git LFS commits in place of a large file.
	lfsPointerFormat = "version https://git-lfs.github.com/spec/v1\noid sha256:%x\nsize %d\n"
	// maxPointerSize is the limit that Git LFS puts on its pointer files.
	maxPointerSize = 1024
)

// lfsPointerPattern captures the digest of a pointer in lfsPointerFormat. It allows further lines before the digest.
var lfsPointerPattern = regexp.MustCompile(
	`\Aversion https://git-lfs\.github\.com/spec/v1\n(?:.*\n)*?oid sha256:([0-9a-f]{64})\n`,
)

// withLFS wraps the reader of a committed file, so that it returns the real content in place of a Git LFS pointer.
// It never downloads. If the content is not available, it returns the pointer and records the file for Gaps.
func (f *FS) withLFS(ctx context.Context, name string, read readFunc) readFunc {
	return func() ([]byte, error) {
		committed, err := read()
		if err != nil {
			return nil, err
		}

		digest := parseLFSDigest(committed)
		if digest == "" {
			return committed, nil
		}
		if content, found := f.findLFSContent(ctx, name, digest); found {
			return content, nil
		}

		f.missingLFSFiles.Store(name, true)

		return committed, nil
	}
}

// findLFSContent looks for the content with a digest in the work tree, and then among the downloaded LFS objects.
func (f *FS) findLFSContent(ctx context.Context, name, digest string) ([]byte, bool) {
	local, _ := fs.ReadFile(f.checkout.files, name) // The change may have deleted the file.
	if hasDigest(local, digest) {
		return local, true
	}

	// If the work tree has only a pointer, there is nothing to compare the real content with.
	if isLFSPointer(local) {
		return nil, false
	}

	downloaded := readLFSObject(ctx, f.dir, digest)

	return downloaded, hasDigest(downloaded, digest)
}

// readLFSObject reads an object that Git LFS has downloaded for the repository at dir.
// It returns nil if the object is missing, unreadable or too large.
func readLFSObject(ctx context.Context, dir, digest string) []byte {
	gitDir, err := runGit(ctx, dir, "rev-parse", "--path-format=absolute", "--git-common-dir")
	if err != nil {
		return nil
	}

	// Git LFS stores the digest abcdef... as lfs/objects/ab/cd/abcdef...
	objectPath := filepath.Join(gitDir, "lfs", "objects", digest[:2], digest[2:4], digest)
	if info, err := os.Stat(objectPath); err != nil || info.Size() > maxFileSize {
		return nil
	}

	content, err := os.ReadFile(objectPath)
	if err != nil {
		return nil
	}

	return content
}

// parseLFSDigest returns the SHA-256 digest in a Git LFS pointer, or "" if data is not a pointer.
func parseLFSDigest(data []byte) string {
	if len(data) >= maxPointerSize {
		return ""
	}

	match := lfsPointerPattern.FindSubmatch(data)
	if match == nil {
		return ""
	}

	return string(match[1])
}

// formatLFSPointer returns the pointer that Git LFS would commit for some content.
func formatLFSPointer(content []byte) []byte {
	return fmt.Appendf(nil, lfsPointerFormat, sha256.Sum256(content), len(content))
}

func isLFSPointer(data []byte) bool {
	return parseLFSDigest(data) != ""
}

func hasDigest(data []byte, digest string) bool {
	sum := sha256.Sum256(data)

	return hex.EncodeToString(sum[:]) == digest
}
