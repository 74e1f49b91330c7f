package gitops

import (
	"bytes"
	"io/fs"
	"path"
	"reflect"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// Folders keeps the chart folders of a run with their dependencies: hundreds of releases may
// install the same one. The zero value is ready.
type Folders struct {
	opened memo.Results[folderKey, *chart.Chart]
}

// folderKey is everything of a Source that decides what its folder becomes.
type folderKey struct {
	files                         fs.FS
	path                          string
	flux, standalone, valuesFiles bool
}

func (f *Folders) once(from Source, open func() (*chart.Chart, error)) (*chart.Chart, error) {
	if f == nil || from.Files == nil || !reflect.ValueOf(from.Files).Comparable() {
		return open()
	}
	return f.opened.Get(folderKey{from.Files, from.Path, from.Flux, from.standalone, len(from.ValuesFiles) > 0}, open)
}

// TemplatesReadingFiles returns the text of the templates that use .Files. What they read is a part of the chart.
func TemplatesReadingFiles(files fs.FS, folder string) (all []byte) {
	_ = fs.WalkDir(files, path.Join(folder, "templates"), func(name string, _ fs.DirEntry, _ error) error {
		if text, _ := fs.ReadFile(files, name); bytes.Contains(text, []byte(".Files")) {
			all = append(all, text...)
		}
		return nil
	})
	return all
}
