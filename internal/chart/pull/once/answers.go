package once

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
)

const (
	// maxCharts is the largest number of archives in a chart cache.
	maxCharts = 5000
	// maxBytes is the largest total size of the archives in a chart cache.
	maxBytes = 1 << 30
)

// answers is the path of a folder that caches the answers of servers, so that a later run can work offline.
// It holds, for example, downloaded schemas and the digest of the archive that each chart query last selected.
//
// URLs and queries are hashed before they become file names, so they cannot lead out of the folder.
// An empty path disables the cache.
type answers string

// selected returns the digest of the archive that a query last selected, or "" if no digest is cached.
func (a answers) selected(query chart.Query) string {
	return string(a.read(queryFileName(query)))
}

// remember caches the digest of the archive that a query selects. An empty digest clears the entry.
func (a answers) remember(query chart.Query, digest string) {
	if a.selected(query) != digest {
		a.write(queryFileName(query), []byte(digest))
	}
}

// read returns the content of a cached file, which is empty on a cache miss.
func (a answers) read(name string) []byte {
	// A file that cannot be read is just a cache miss.
	content, _ := os.ReadFile(a.in(name))
	return content
}

// write stores a file in the cache, unless the cache is disabled.
func (a answers) write(name string, content []byte) {
	if a == "" {
		return
	}

	// A failed write only makes the next run ask the server again.
	_ = pull.WriteFile(a.in(name), content)
}

// in returns the full path of a file or subfolder of the cache, or "" if the cache is disabled.
func (a answers) in(name string) string {
	if a == "" {
		return ""
	}

	return filepath.Join(string(a), name)
}

// queryFileName returns the name of a query's cache file, which depends on every field of the query.
func queryFileName(q chart.Query) string {
	fields := []string{q.Repository, q.Name, q.Version, q.TagFilter, q.Tag, q.Digest, q.LayerType}
	cacheKey := fmt.Appendf(nil, "%q %t", fields, q.Flux)
	return "queries/" + pull.Digest(cacheKey)
}
