package once

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// cache is a folder with archives by their digest and, for each query, the digest that it selected last. Every file name is a digest, so
// none can lead out of the folder. An empty name keeps nothing, and a folder that cannot be written only costs the next run its time.
type cache string

func digestOf(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}

func archiveFile(digest string) string { return "charts/" + digest + ".tgz" }

func queryFile(q chart.Query) string {
	parts := []string{q.Repository, q.Name, q.Version, q.TagFilter, q.Tag, q.Digest, q.LayerType}
	return "queries/" + digestOf(fmt.Appendf(nil, "%q %t", parts, q.Flux))
}

// archive returns the archive with a digest, or nil if it is absent or damaged.
func (c cache) archive(digest string) []byte {
	if _, err := hex.DecodeString(digest); err != nil {
		return nil
	}
	if packed := c.read(archiveFile(digest)); digestOf(packed) == digest {
		return packed
	}
	return nil
}

func (c cache) selected(q chart.Query) []byte { return c.archive(string(c.read(queryFile(q)))) }

func (c cache) keep(q chart.Query, packed []byte) {
	digest := digestOf(packed)
	if c.archive(digest) == nil {
		c.write(archiveFile(digest), packed)
	}
	if string(c.read(queryFile(q))) != digest {
		c.write(queryFile(q), []byte(digest))
	}
}

// forgetUnless drops what a query selected, unless it still selects the same.
func (c cache) forgetUnless(q chart.Query, digest string) {
	if c != "" && string(c.read(queryFile(q))) != digest {
		_ = os.Remove(filepath.Join(string(c), queryFile(q)))
	}
}

func (c cache) read(name string) []byte {
	if c == "" {
		return nil
	}
	content, err := os.ReadFile(filepath.Join(string(c), name))
	if err != nil {
		return nil
	}
	return content
}

// write keeps a file, whole or not at all.
func (c cache) write(name string, content []byte) {
	file := filepath.Join(string(c), name)
	if c == "" || os.MkdirAll(filepath.Dir(file), 0o700) != nil {
		return
	}
	part, err := os.CreateTemp(filepath.Dir(file), ".part-*")
	if err != nil {
		return
	}
	_, written := part.Write(content)
	if errors.Join(written, part.Close()) != nil || os.Rename(part.Name(), file) != nil {
		_ = os.Remove(part.Name())
	}
}
