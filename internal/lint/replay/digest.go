package replay

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// unrepeatable replaces the digest of a result that a later run cannot compare, such as a pipe or a Git clone.
const unrepeatable = ""

const (
	mebibyte = 1 << 20
	// maxFileBytes is the size of the largest file whose content gets a digest.
	maxFileBytes = 64 * mebibyte
	// digestBytes is the length to which a SHA-256 hash is truncated.
	digestBytes = 16
)

// digest hashes the result of a read, so that a later run can tell whether its input has changed.
// Errors are passed as details: a file that is missing in both runs counts as unchanged.
func digest(content []byte, details ...any) string {
	contentHash := sha256.Sum256(content)
	hash := sha256.Sum256(fmt.Appendf(nil, "%x %v", contentHash, details))
	return hex.EncodeToString(hash[:digestBytes])
}

func namesDigest(names []string) string {
	return digest(fmt.Appendf(nil, "%q", names))
}

// chartDigest identifies the chart that was found, or else the error of the search.
func chartDigest(found *chart.Chart, err error) string {
	if found == nil {
		return digest(nil, err)
	}
	return digest(nil, found.Ref, found.Digest)
}

// gitDigest returns the digest of a Git operation. Only a failure can be compared, because the files that
// a successful operation returns are not recorded.
func gitDigest(err error) string {
	if err == nil {
		return unrepeatable
	}
	return digest(nil, err)
}

// fileDigest hashes the metadata of a path for opStat, and the content of the file or folder for opOpen.
func fileDigest(files fs.FS, read Read) string {
	onlyMetadata := read.Op == opStat

	linkTarget := ""
	if onlyMetadata {
		linkTarget, _ = fs.ReadLink(files, read.Name) // The target stays empty if the path is not a link.
	}

	info, err := fs.Stat(files, read.Name)
	if err != nil {
		return digest(nil, linkTarget, err)
	}

	switch {
	case onlyMetadata && info.IsDir():
		return digest(nil, linkTarget)
	case onlyMetadata:
		return digest(nil, linkTarget, info.Mode().Type(), info.Size())
	case info.IsDir():
		return folderDigest(files, read.Name)
	case canDigestContent(info):
		return digest(fs.ReadFile(files, read.Name))
	default:
		return unrepeatable
	}
}

func canDigestContent(info fs.FileInfo) bool {
	return info.Mode().IsRegular() && info.Size() <= maxFileBytes
}

// folderDigest hashes the names and types of a folder's entries, and the sizes of its large files.
func folderDigest(files fs.FS, folder string) string {
	entries, err := fs.ReadDir(files, folder)
	readFailed := err != nil

	var listing []byte
	for _, entry := range entries {
		listing = fmt.Appendf(listing, "%q %v", entry.Name(), entry.Type())

		// The size of a file that is never opened matters only to size limits, which are whole mebibytes.
		if info, err := entry.Info(); err == nil && info.Size() > mebibyte {
			listing = fmt.Append(listing, info.Size())
		}
	}

	return digest(listing, readFailed)
}
