package repo

import (
	"io/fs"

	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// Text returns the content of the file of a Position, or nil if it is neither in the repository nor
// among the paths that were read.
func (r *Snapshot) Text(file string) []byte {
	for _, d := range r.Documents {
		if d.File == file && d.text != nil {
			return d.text
		}
	}

	name, inside := r.Inside(file)
	if !inside || r.Files == nil {
		return nil
	}

	text, err := fs.ReadFile(r.Files, name)
	if err != nil {
		return nil
	}

	return build.UTF8(text)
}
