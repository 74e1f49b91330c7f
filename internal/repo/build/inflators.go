package build

import (
	"strconv"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// An inflator is a HelmChartInflationGenerator under "generators" in a kustomization file.
// It is the long form of an entry of helmCharts. Kustomize would start Helm for it,
// so it is taken out of the build, and its chart is rendered like the other helmCharts.

// inflates records the charts of an entry of "generators" and returns true, if the entry holds only inflators.
// The entry is a file name, a folder name or inline YAML. For a file, file is its path; documents is the parsed YAML.
func (w *rewriter) inflates(entryIndex int, entry, file string, documents []*nodes.Node) bool {
	generators, inputs := w.readGenerators(entryIndex, entry, file, documents)
	if len(generators) == 0 || !every(generators, isInflator) {
		return false
	}

	f := w.folder
	f.reads = append(f.reads, inputs...)
	for _, inflator := range generators {
		field := "generators[" + strconv.Itoa(len(f.inflators)) + "]"
		f.charts = append(f.charts, chartEntry{name: values.StringAt(inflator.object, "name"), field: field})
		f.inflators = append(f.inflators, inflator)
	}
	return true
}

// readGenerators returns the generator configurations of an entry of "generators", and the files that hold them.
func (w *rewriter) readGenerators(
	entryIndex int,
	entry, file string,
	documents []*nodes.Node,
) (generators []built, inputs []string) {
	writtenAt := w.written("generators", strconv.Itoa(entryIndex)).within()

	dir, ok := resolve(w.folder.dir, entry)
	isOverlay := ok && w.repository.kustomizationFile(dir) != ""
	if isOverlay {
		// A failed build gives no generators, and the entry is then reported as a skipped plugin.
		var folders []*folder
		generators, folders, _ = w.kustomize(w.planner.folder(dir))
		for _, f := range folders {
			inputs = append(inputs, f.reads...)
		}
	} else if file != "" {
		writtenAt = w.repository.known[file].place()
		inputs = []string{file}
	}

	return append(generators, decodeObjects(documents, writtenAt)...), inputs
}

func isInflator(generator built) bool {
	return generator.object["apiVersion"] == "builtin" && generator.object["kind"] == "HelmChartInflationGenerator"
}

// inflatorConfigs returns the configurations of the folder's inflators.
// They replace the field "generators" when the kustomization file is returned as a Resource.
func (f *folder) inflatorConfigs() []any {
	configs := make([]any, len(f.inflators))
	for i, inflator := range f.inflators {
		configs[i] = inflator.object
	}
	return configs
}

// originsWithInflators locates the fields of such a Resource. A field such as generators[0].version is looked up
// where the inflator is written, and any other field in the kustomization file.
func (f *folder) originsWithInflators(kustomizationFile *resourceOrigins) *resourceOrigins {
	return &resourceOrigins{derived: func(field values.Path) *origin {
		isInGenerator := len(field) > 1 && field[0] == "generators"
		for i, inflator := range f.inflators {
			if isInGenerator && field[1] == strconv.Itoa(i) {
				return inflator.origins.origin(field[2:])
			}
		}
		return kustomizationFile.origin(field)
	}}
}
