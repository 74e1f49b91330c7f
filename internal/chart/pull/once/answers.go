package once

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
)

// maxCharts and maxBytes bound the cached archives.
const (
	maxCharts = 5000
	maxBytes  = 1 << 30
)

// answers is a folder with what servers answered: the digest that each query selected last, and
// schemas. Every file name is a digest, so none can lead out of the folder. An empty name keeps
// nothing, and a folder that cannot be written only costs the next run its time.
type answers string

// in returns a path in the folder; empty if there is no folder.
func (a answers) in(name string) string {
	if a == "" {
		return ""
	}
	return filepath.Join(string(a), name)
}

func queryFile(q chart.Query) string {
	parts := []string{q.Repository, q.Name, q.Version, q.TagFilter, q.Tag, q.Digest, q.LayerType}
	return "queries/" + pull.Digest(fmt.Appendf(nil, "%q %t", parts, q.Flux))
}

// selected returns the digest that a query selected last.
func (a answers) selected(q chart.Query) string { return string(a.read(queryFile(q))) }

// remember notes what a query selects now: a digest, or nothing.
func (a answers) remember(q chart.Query, digest string) {
	if a.selected(q) != digest {
		a.write(queryFile(q), []byte(digest))
	}
}

func (a answers) read(name string) []byte {
	content, _ := os.ReadFile(a.in(name))
	return content
}

func (a answers) write(name string, content []byte) {
	if a != "" {
		_ = pull.WriteFile(a.in(name), content)
	}
}
