// Package crd carries the generated resource definitions, so that every door and every installer reads the same bytes.
//
// The files under bases (the GitLab kinds), harbor and policy are generated from api/ by controller-gen, never edited.
package crd

import (
	"embed"
	"fmt"
	"io/fs"
)

//go:embed bases/*.yaml harbor/*.yaml policy/*.yaml
var definitions embed.FS

// Files returns the definitions of the GitLab kinds as YAML, one per entry, ordered by file name. The caller owns the slices.
func Files() ([][]byte, error) { return read("bases/*.yaml") }

// Harbor returns the definitions of the Harbor kinds, as Files does.
func Harbor() ([][]byte, error) { return read("harbor/*.yaml") }

// Policies returns the definition of policies, as Files does.
func Policies() ([][]byte, error) { return read("policy/*.yaml") }

func read(pattern string) ([][]byte, error) {
	names, err := fs.Glob(definitions, pattern)
	if err != nil {
		return nil, fmt.Errorf("list the embedded definitions: %w", err)
	}
	files := make([][]byte, 0, len(names))
	for _, name := range names {
		data, err := definitions.ReadFile(name)
		if err != nil {
			return nil, fmt.Errorf("read the embedded definition %s: %w", name, err)
		}
		files = append(files, data)
	}
	return files, nil
}
