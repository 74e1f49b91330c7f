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

// Cache holds the results of parsing files, running Kustomize and substituting variables.
// Its keys are derived from the content that each step reads, so the two revisions of a comparison can share it.
type Cache struct {
	// Memo keeps results for later runs. It may be nil.
	Memo *memo.Cache
	// Expansions holds the expanded ApplicationSets, which the checks use too.
	Expansions applicationset.Cache

	// runs counts the builds that missed the cache and ran Kustomize.
	runs atomic.Int64

	// documents holds the parsed YAML documents of each file.
	documents memo.Results[memo.Digest, []*nodes.Node]
	// kustomizations holds each kustomization file as JSON.
	kustomizations memo.Results[memo.Digest, []byte]
	// marked holds each text in the form withMarks.
	marked memo.Map[memo.Digest, []byte]
	// builds holds the resources or the error of each build.
	builds memo.Results[memo.Digest, []resource]
	// facts holds all results of file.holds, whereas Memo only keeps the true ones.
	facts memo.Map[memo.Digest, bool]
	// objects holds one decoded object per encoding, since most resources are the same in many overlays.
	objects memo.Map[string, shared]
	// substitutedResources holds the outcome of variable substitution for single resources.
	substitutedResources memo.Map[memo.Digest, []string]
	// substitutedBuilds holds the outcome of variable substitution for whole builds.
	substitutedBuilds memo.Map[memo.Digest, []substituted]
}

// errEnvEncoding is the error for a generator's env file that is not UTF-8. Kustomize does not name the file.
var errEnvEncoding = fmt.Errorf(
	"%w: an env file of a generator is not UTF-8; unlock it if it is encrypted, or else save it as UTF-8",
	errBuild,
)

// fileForm selects which version of the files Kustomize reads.
type fileForm string

const (
	// asWritten is the real content, which gives the objects that the cluster gets.
	asWritten fileForm = "as written"
	// withMarks has a unique mark in place of each value, which shows where the value was written.
	withMarks fileForm = "with marks"
)

// text returns the content of a file in this form.
func (f fileForm) text(content copied) []byte {
	if f == withMarks {
		return content.marked()
	}
	return content.text
}

// build runs Kustomize on an in-memory copy of the folders, unless the same content was built before.
func (c *Cache) build(root *folder, folders []*folder, form fileForm) ([]resource, error) {
	if err := strayPaths(folders); err != nil {
		return nil, err
	}

	key := memo.Sum("kustomize", copyDigest(root, folders, form))
	return c.loadOrBuild(key, func() ([]resource, error) {
		c.runs.Add(1)
		return copiedBuild(root, folders, form.text)
	})
}

// buildAsWritten builds the real content of the folders. The first folder is the root.
func (c *Cache) buildAsWritten(folders []*folder) ([]resource, error) {
	return c.build(folders[0], folders, asWritten)
}

// digestAsWritten identifies the input of buildAsWritten.
func digestAsWritten(folders []*folder) memo.Digest {
	return copyDigest(folders[0], folders, asWritten)
}

// copyDigest identifies everything that Kustomize reads from the in-memory copy of the folders.
func copyDigest(root *folder, folders []*folder, form fileForm) memo.Digest {
	inputs := []any{string(form), root.dir}
	for _, f := range folders {
		inputs = append(inputs, f.dir, f.kustomization)

		for _, name := range slices.Sorted(maps.Keys(f.copied)) {
			content := f.copied[name]
			if content.ofFile != (memo.Digest{}) { // A whole file was hashed when it was read.
				inputs = append(inputs, name, content.ofFile)
			} else {
				inputs = append(inputs, name, form.text(content))
			}
		}
	}
	return memo.Sum(inputs...)
}

// loadOrBuild returns the cached outcome for a key, and calls build if there is none.
// Failures are cached too, and the returned error always wraps errBuild.
func (c *Cache) loadOrBuild(key memo.Digest, build func() ([]resource, error)) ([]resource, error) {
	return c.builds.Get(key, func() ([]resource, error) {
		rows := c.loadOrComputeRows(key, func() [][]string { return encodeBuild(build()) })
		return c.decodeBuild(rows)
	})
}

// encodeBuild converts the outcome of a build to a table with one row per resource.
// A failure is a single row, which is empty for errEnvEncoding and otherwise holds only the message.
func encodeBuild(resources []resource, err error) [][]string {
	if errors.Is(err, errEnvEncoding) {
		return [][]string{{}}
	}
	if err != nil {
		return [][]string{{strings.TrimPrefix(err.Error(), errBuild.Error())}}
	}

	rows := make([][]string, len(resources))
	for i, r := range resources {
		rows[i] = []string{string(memo.Encode(r.object)), r.kind, r.name, r.file, r.document}
	}
	return rows
}

// decodeBuild is the inverse of encodeBuild.
func (c *Cache) decodeBuild(rows [][]string) ([]resource, error) {
	resources := make([]resource, len(rows))
	for i, row := range rows {
		if len(row) == 0 {
			return nil, errEnvEncoding
		}
		if len(row) == 1 {
			return nil, fmt.Errorf("%w%s", errBuild, row[0])
		}
		resources[i] = resource{shared: c.decode(row[0]), kind: row[1], name: row[2], file: row[3], document: row[4]}
	}
	return resources, nil
}

// loadOrComputeRows returns a table of strings from the persistent store.
// If the entry is missing or damaged, it computes the table and stores it.
func (c *Cache) loadOrComputeRows(key memo.Digest, compute func() [][]string) [][]string {
	if data, found := c.Memo.Get(key); found {
		if rows, err := decodeRows(data); err == nil {
			return rows
		}
	}

	rows := compute()
	if c.Memo.Persistent() {
		c.Memo.Put(key, encodeRows(rows))
	}
	return rows
}

func encodeRows(rows [][]string) []byte {
	list := make([]any, len(rows))
	for i, row := range rows {
		cells := make([]any, len(row))
		for j, cell := range row {
			cells[j] = cell
		}
		list[i] = cells
	}
	return memo.Encode(list)
}

func decodeRows(data []byte) ([][]string, error) {
	decoded, err := memo.Decode(string(data))
	if err != nil {
		return nil, err
	}

	list, _ := decoded.([]any)
	rows := make([][]string, len(list))
	for i, item := range list {
		cells, _ := item.([]any)
		for _, cell := range cells {
			text, _ := cell.(string)
			rows[i] = append(rows[i], text)
		}
	}
	return rows, nil
}

// shared is an object with its encoding. All equal resources use the same map, so it must not be changed.
type shared struct {
	object  map[string]any
	encoded string
}

// share returns the shared instance of an object, or the object itself if its encoding cannot be decoded.
func (c *Cache) share(object map[string]any) shared {
	encoded := string(memo.Encode(object))
	if instance := c.decode(encoded); instance.object != nil {
		return instance
	}
	return shared{object: object, encoded: encoded}
}

// decode returns the shared instance for an encoding. Its object is nil if the encoding cannot be decoded.
func (c *Cache) decode(encoded string) shared {
	if instance, found := c.objects.Load(encoded); found {
		return instance
	}

	// The string is part of a larger cache entry, which it would otherwise keep in memory.
	encoded = strings.Clone(encoded)
	return c.objects.Get(encoded, func() shared {
		decoded, _ := memo.Decode(encoded)
		object, _ := decoded.(map[string]any)
		return shared{object: object, encoded: encoded}
	})
}
