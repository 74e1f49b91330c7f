package gitfs

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
)

// maxPointerSize is the limit that Git LFS puts on its pointer files.
const maxPointerSize = 1024

var lfsPointer = regexp.MustCompile(
	`\Aversion https://git-lfs\.github\.com/spec/v1\n(?:.*\n)*?oid sha256:([0-9a-f]{64})\n`,
)

// pointedTo returns the digest of the file that a Git LFS pointer stands for, empty for any other content.
func pointedTo(data []byte) string {
	if len(data) >= maxPointerSize {
		return ""
	}
	if match := lfsPointer.FindSubmatch(data); match != nil {
		return string(match[1])
	}
	return ""
}

func hasDigest(data []byte, digest string) bool {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:]) == digest
}

// withLFS returns the file behind a pointer, from the work tree or from the objects that Git LFS
// has downloaded. Without it, or where the work tree has only a pointer too, the pointer is
// returned and recorded as a gap.
func (f *FS) withLFS(
	ctx context.Context,
	read func() ([]byte, error),
	dir string,
	work fs.FS,
	name string,
) func() ([]byte, error) {
	return func() ([]byte, error) {
		data, err := read()
		digest := pointedTo(data)
		if err != nil || digest == "" {
			return data, err
		}

		own, _ := fs.ReadFile(work, name) // The change may remove it.
		if hasDigest(own, digest) {
			return own, nil
		}
		if stored := lfsObject(ctx, dir, digest); pointedTo(own) == "" && hasDigest(stored, digest) {
			return stored, nil
		}

		f.pointers.Store(name, true)
		return data, nil
	}
}

// lfsObject returns nil if the object is not downloaded.
func lfsObject(ctx context.Context, dir, digest string) []byte {
	gitDir, err := output(ctx, dir, "rev-parse", "--path-format=absolute", "--git-common-dir")
	if err != nil {
		return nil
	}
	file := filepath.Join(gitDir, "lfs", "objects", digest[:2], digest[2:4], digest)
	if info, err := os.Stat(file); err != nil || info.Size() > maxFileSize {
		return nil
	}
	data, _ := os.ReadFile(file)
	return data
}
