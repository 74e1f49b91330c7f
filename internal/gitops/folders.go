package gitops

import (
	"io/fs"
	"reflect"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// Folders keeps the chart folders of a run with their dependencies: hundreds of releases may install the same one. The zero value is ready.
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
