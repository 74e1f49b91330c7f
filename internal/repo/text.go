package repo

import (
	"io/fs"

	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// Text returns the UTF-8 content of a file, which is named as in the Position of a finding.
// It returns nil if the file is neither among the loaded paths nor readable in the repository.
func (r *Snapshot) Text(file string) []byte {
	// Only the documents have the text of standard input and of files outside the repository.
	for _, doc := range r.Documents {
		if doc.File == file && doc.text != nil {
			return doc.text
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

// FileText returns the text of the whole file that the document was read from.
// It returns nil for a document that Kustomize has built, since that may come from several files.
func (d *Document) FileText() []byte {
	return d.text
}
