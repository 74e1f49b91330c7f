package gitops

import (
	"bytes"
	"io/fs"
	"path"
	"reflect"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// Folders caches the charts that one run loads from folders, including their dependencies, because hundreds of
// releases may install the same chart. The zero value is ready to use, and a nil Folders caches nothing.
type Folders struct {
	charts memo.Results[folderKey, *chart.Chart]
}

// folderKey holds the properties of a Source that affect the loaded chart.
type folderKey struct {
	files fs.FS
	path  string
	// flux is true if dependencies are resolved by the rules of Flux.
	flux bool
	// standalone is true if no resource installs the chart, which relaxes the checks of dependency versions.
	standalone bool
	// hasValuesFiles is true if other files replace the chart's default values.
	hasValuesFiles bool
}

// once returns the cached chart of a source, and calls open on a cache miss.
func (f *Folders) once(source Source, open func() (*chart.Chart, error)) (*chart.Chart, error) {
	// A file system that is not comparable, such as fstest.MapFS, cannot be part of a map key.
	isCacheable := source.Files != nil && reflect.ValueOf(source.Files).Comparable()
	if f == nil || !isCacheable {
		return open()
	}

	key := folderKey{
		files:          source.Files,
		path:           source.Path,
		flux:           source.Flux,
		standalone:     source.standalone,
		hasValuesFiles: len(source.ValuesFiles) > 0,
	}
	return f.charts.Get(key, open)
}

// TemplatesReadingFiles returns the concatenated text of the templates in a chart folder that use Helm's .Files.
// The files that those templates read are part of the chart.
func TemplatesReadingFiles(files fs.FS, folder string) []byte {
	var templates []byte

	// Errors are ignored: a directory or an unreadable file simply contributes no text.
	_ = fs.WalkDir(files, path.Join(folder, "templates"), func(name string, _ fs.DirEntry, _ error) error {
		text, _ := fs.ReadFile(files, name)
		if bytes.Contains(text, []byte(".Files")) {
			templates = append(templates, text...)
		}
		return nil
	})

	return templates
}
