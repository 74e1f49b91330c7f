package gitfs

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"path"
)

// checkout is the work tree that a base is compared with.
type checkout struct {
	files fs.FS
	// filtered and staged have the objects of files that were not touched since they were staged.
	filtered map[string]string
	staged   func() map[string]string
	// executable has the staged mode of each file.
	executable map[string]bool
}

// Unchanged reports whether the checkout given to OpenBase has a regular file as the commit does.
// It reads no object, which a partial clone or Git LFS may not have, and apart from manifests,
// which are read anyway, only files that were touched.
func (f *FS) Unchanged(name string) bool {
	n, err := f.find(name, true)
	executable, isStaged := f.checkout.executable[name]
	switch {
	case err != nil, isStaged && executable != n.executable:
		return false
	case n.object == "" || f.checkout.filtered[name] == n.object: // An archive without an object is that of the checkout.
		return true
	case path.Ext(name) != ".yaml" && path.Ext(name) != ".yml" && f.checkout.staged()[name] == n.object:
		return true
	}

	own, err := fs.ReadFile(f.checkout.files, name)
	if err != nil {
		return false
	}
	if isBlob(own, n.object) || isBlob(bytes.ReplaceAll(own, []byte("\r\n"), []byte("\n")), n.object) {
		return true
	}

	pointer := fmt.Appendf(
		nil,
		"version https://git-lfs.github.com/spec/v1\noid sha256:%x\nsize %d\n",
		sha256.Sum256(own),
		len(own),
	)
	return isBlob(pointer, n.object)
}
