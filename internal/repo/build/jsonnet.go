package build

import (
	"io/fs"
	"path"
	"regexp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// jsonnetImport captures the path of an import, such as import "lib.libsonnet" or importstr 'config.txt'.
// Jsonnet only allows a string literal there, so imports can be found without evaluating the file.
var jsonnetImport = regexp.MustCompile(`\bimport(?:str|bin)?\s*@?(?:"([^"]+)"|'([^']+)')`)

// skipJsonnet reports a Jsonnet file of the Argo CD directory source in dir as not checked.
// The files that it may import are recorded too, so that a change to one of them does not pass silently.
func (r *run) skipJsonnet(name, dir string, options map[string]any) {
	searchDirs := []string{dir}
	for _, library := range values.All[string](values.At(options, "jsonnet", "libs"), nil) {
		searchDirs = append(searchDirs, path.Join(".", library))
	}

	r.reportObstacle(Position{File: name, Line: 1}, name, obstacle{
		reason: "Jsonnet is not evaluated",
		cause:  "Jsonnet source",
		remedy: "pipe its output to portcullis validate -",
		inputs: findJsonnetInputs(r.repository.files, name, searchDirs),
	})
}

// findJsonnetInputs returns a file and every path that it may import, directly or indirectly.
// Paths that do not exist are included, because adding such a file can change the output too.
func findJsonnetInputs(files fs.FS, name string, searchDirs []string) []string {
	inputs := []string{name}
	seen := map[string]bool{name: true}

	// The list grows while it is read.
	for i := 0; i < len(inputs); i++ {
		for _, candidate := range importCandidates(files, inputs[i], searchDirs) {
			if fs.ValidPath(candidate) && !seen[candidate] {
				seen[candidate] = true
				inputs = append(inputs, candidate)
			}
		}
	}
	return inputs
}

// importCandidates resolves each import of a file against the search folders and the file's own folder.
func importCandidates(files fs.FS, name string, searchDirs []string) []string {
	content, _ := fs.ReadFile(files, name) // A missing file has no imports.
	matches := jsonnetImport.FindAllSubmatch(content, -1)
	dirs := slices.Concat(searchDirs, []string{path.Dir(name)})

	candidates := make([]string, 0, len(matches)*len(dirs))
	for _, match := range matches {
		imported := string(match[1]) + string(match[2]) // Only the group for one kind of quotes is set.
		for _, dir := range dirs {
			candidates = append(candidates, path.Join(dir, imported))
		}
	}
	return candidates
}
