package build

import (
	"io/fs"
	"path"
	"regexp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// jsonnetImport finds every import, since Jsonnet allows only a literal there.
var jsonnetImport = regexp.MustCompile(`\bimport(?:str|bin)?\s*@?(?:"([^"]+)"|'([^']+)')`)

// skipJsonnet reports a file of a directory source that is not evaluated, with all that it may import.
func (r *run) skipJsonnet(name, dir string, options map[string]any) {
	searched := []string{dir}
	for _, lib := range values.All[string](values.At(options, "jsonnet", "libs"), nil) {
		searched = append(searched, path.Join(".", lib))
	}

	inputs := []string{name}
	seen := map[string]bool{name: true}
	for next := 0; next < len(inputs); next++ {
		text, _ := fs.ReadFile(r.repository.files, inputs[next]) // One that is missing counts when it is added.
		for _, found := range jsonnetImport.FindAllSubmatch(text, -1) {
			for _, folder := range append(slices.Clip(searched), path.Dir(inputs[next])) {
				imported := path.Join(folder, string(found[1])+string(found[2]))
				if fs.ValidPath(imported) && !seen[imported] {
					seen[imported] = true
					inputs = append(inputs, imported)
				}
			}
		}
	}

	r.stopped(Position{File: name, Line: 1}, name, obstacle{
		reason: "Jsonnet is not evaluated",
		cause:  "Jsonnet source",
		remedy: "pipe its output to portcullis validate -",
		inputs: inputs,
	})
}
