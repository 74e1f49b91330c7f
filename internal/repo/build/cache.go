package build

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
)

// Cache holds what builds compute, by the content that each step reads. The two revisions of a comparison share one.
type Cache struct {
	// Memo keeps results for later runs. It may be nil.
	Memo *memo.Cache
	// Expansions serve the checks too.
	Expansions applicationset.Cache

	// runs counts the builds that Kustomize has made.
	runs atomic.Int64

	documents      memo.Results[memo.Digest, []*nodes.Node]
	kustomizations memo.Results[memo.Digest, []byte]
	marked         memo.Map[memo.Digest, []byte]
	builds         memo.Results[memo.Digest, []resource]
	// facts are the results of file.holds. Memo keeps only those that are true.
	facts memo.Map[memo.Digest, bool]
	// objects has one tree for each encoding: most resources are the same in many overlays.
	objects memo.Map[string, shared]
	// replaced holds what variables do to one resource, and replacedInBuild to all of a build.
	replaced        memo.Map[memo.Digest, []string]
	replacedInBuild memo.Map[memo.Digest, []substituted]
}

// shared is a read-only object with its encoding.
type shared struct {
	object  map[string]any
	encoded string
}

func (c *Cache) share(object map[string]any) shared {
	if found := c.decode(string(memo.Encode(object))); found.object != nil {
		return found
	}
	return shared{object, string(memo.Encode(object))}
}

func (c *Cache) decode(encoded string) shared {
	if found, known := c.objects.Load(encoded); known {
		return found
	}
	encoded = strings.Clone(encoded) // It is a part of a larger entry.
	return c.objects.Get(encoded, func() shared {
		tree, _ := memo.Decode(encoded)
		object, _ := tree.(map[string]any)
		return shared{object, encoded}
	})
}

// rows returns a table of strings from the store, or computes and stores it.
func (c *Cache) rows(key memo.Digest, compute func() [][]string) [][]string {
	if data, found := c.Memo.Get(key); found {
		if tree, err := memo.Decode(string(data)); err == nil {
			list, _ := tree.([]any)
			rows := make([][]string, len(list))
			for i, item := range list {
				cells, _ := item.([]any)
				for _, cell := range cells {
					text, _ := cell.(string)
					rows[i] = append(rows[i], text)
				}
			}
			return rows
		}
	}

	rows := compute()
	if c.Memo.Persistent() {
		list := make([]any, len(rows))
		for i, row := range rows {
			cells := make([]any, len(row))
			for j, cell := range row {
				cells[j] = cell
			}
			list[i] = cells
		}
		c.Memo.Put(key, memo.Encode(list))
	}

	return rows
}

// errEnvEncoding is the failure of a build that Kustomize reports without naming the file.
var errEnvEncoding = fmt.Errorf(
	"%w: an env file of a generator is not UTF-8; unlock it if it is encrypted, or else save it as UTF-8",
	errBuild,
)

// resources returns the result of a build. Any error wraps errBuild. It is stored as a row with one
// cell, and errEnvEncoding as an empty row.
func (c *Cache) resources(key memo.Digest, build func() ([]resource, error)) ([]resource, error) {
	return c.builds.Get(key, func() ([]resource, error) {
		rows := c.rows(key, func() (rows [][]string) {
			found, err := build()
			if errors.Is(err, errEnvEncoding) {
				return [][]string{{}}
			}
			if err != nil {
				return [][]string{{strings.TrimPrefix(err.Error(), errBuild.Error())}}
			}
			for _, r := range found {
				rows = append(rows, []string{string(memo.Encode(r.object)), r.kind, r.name, r.file, r.document})
			}
			return rows
		})
		out := make([]resource, len(rows))
		for i, row := range rows {
			if len(row) == 0 {
				return nil, errEnvEncoding
			}
			if len(row) == 1 {
				return nil, fmt.Errorf("%w%s", errBuild, row[0])
			}
			out[i] = resource{shared: c.decode(row[0]), kind: row[1], name: row[2], file: row[3], document: row[4]}
		}

		return out, nil
	})
}

// form is one of the two that a copy has.
type form string

const (
	asWritten form = "as written"
	withMarks form = "with marks"
)

func (f form) text(c copied) []byte {
	if f == withMarks {
		return c.marked()
	}
	return c.text
}

// copyDigest identifies all that Kustomize reads of a copy.
func copyDigest(root *folder, folders []*folder, in form) memo.Digest {
	inputs := []any{string(in), root.dir}
	for _, f := range folders {
		inputs = append(inputs, f.dir, f.kustomization)
		for _, name := range slices.Sorted(maps.Keys(f.copied)) {
			if c := f.copied[name]; c.ofFile != (memo.Digest{}) {
				inputs = append(inputs, name, c.ofFile)
			} else {
				inputs = append(inputs, name, in.text(c))
			}
		}
	}
	return memo.Sum(inputs...)
}

func (c *Cache) buildAsWritten(folders []*folder) ([]resource, error) {
	return c.build(folders[0], folders, asWritten)
}

// build is copiedBuild, unless the same copy was built before.
func (c *Cache) build(root *folder, folders []*folder, in form) ([]resource, error) {
	if err := strayPaths(folders); err != nil {
		return nil, err
	}
	return c.resources(memo.Sum("kustomize", copyDigest(root, folders, in)), func() ([]resource, error) {
		c.runs.Add(1)
		return copiedBuild(root, folders, in.text)
	})
}
