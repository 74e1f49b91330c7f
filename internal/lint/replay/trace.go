// Package replay records what a run reads. If all of that is unchanged, the next run can repeat the
// output without any check.
package replay

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/parallel"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// Puller downloads charts and files.
type Puller interface {
	Find(ctx context.Context, q chart.Query) (*chart.Chart, error)
	File(ctx context.Context, address string, fixed bool) ([]byte, error)
}

// Inputs are all that a run reads from. Ignored, Puller and Git may be nil.
type Inputs struct {
	// Dir opens a directory; a confined one follows no link out of it.
	Dir    func(dir string, confined bool) fs.FS
	Lookup func(name string) (string, bool)
	// Ignored returns what Git ignores in a checkout.
	Ignored func(dir string) []string
	Puller  Puller
	Git     remote.Git
}

type operation int

// The operations from opChart on may use the network.
const (
	opStat operation = iota
	opOpen
	opVariable
	opIgnored
	opChart
	opFile
	opClone
	opRevision
)

// Read is one access to the Inputs.
type Read struct {
	Op operation
	// In is a directory or a URL, and Name a file, variable or revision.
	In, Name string `json:",omitempty"`
	// Flag is confined for a directory, and fixed for a remote file.
	Flag  bool        `json:",omitempty"`
	Query chart.Query `json:",omitzero"`
}

// Answer is a Read with the digest of its result.
type Answer struct {
	Read
	Digest string
}

// unrepeatable is the digest of what cannot be compared in a later run, such as a pipe or a Git clone.
const unrepeatable = ""

func digest(content []byte, more ...any) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%x %v", sha256.Sum256(content), more))
	return hex.EncodeToString(sum[:16])
}

// Unchanged reports whether the inputs still give the answers. The network is asked only if all files are the same.
func (in Inputs) Unchanged(ctx context.Context, answers []Answer) bool {
	if !in.sameFiles(ctx, answers) {
		return false
	}
	const downloads = 8
	fetched := slices.DeleteFunc(slices.Clone(answers), func(a Answer) bool { return a.Op < opChart })
	return parallel.Limited(ctx, downloads, len(fetched), func(_ context.Context, i int) error {
		if in.answer(ctx, fetched[i].Read) != fetched[i].Digest {
			return errChanged
		}
		return nil
	}) == nil
}

var errChanged = errors.New("the answer has changed")

func (in Inputs) sameFiles(ctx context.Context, answers []Answer) bool {
	open := in.Dir
	opened := map[Read]fs.FS{}
	in.Dir = func(dir string, confined bool) fs.FS {
		key := Read{In: dir, Flag: confined}
		if opened[key] == nil {
			opened[key] = open(dir, confined)
		}
		return opened[key]
	}
	return !slices.ContainsFunc(answers, func(a Answer) bool {
		return a.Op < opChart && in.answer(ctx, a.Read) != a.Digest
	})
}

func (in Inputs) answer(ctx context.Context, r Read) string {
	switch r.Op {
	case opStat, opOpen:
		return fileDigest(in.Dir(r.In, r.Flag), r)
	case opVariable:
		value, set := in.Lookup(r.Name)
		return digest([]byte(value), set)
	case opIgnored:
		return digest(fmt.Appendf(nil, "%q", in.Ignored(r.In)))
	case opChart:
		return chartDigest(in.Puller.Find(ctx, r.Query))
	case opFile:
		return digest(in.Puller.File(ctx, r.In, r.Flag))
	case opClone:
		_, _, err := in.Git.Clone(r.In, r.Name)
		return gitDigest(err)
	case opRevision:
		_, err := in.Git.Revision(r.In, r.Name)
		return gitDigest(err)
	}

	return unrepeatable
}

func chartDigest(c *chart.Chart, err error) string {
	if c == nil {
		return digest(nil, err)
	}
	return digest(nil, c.Ref, c.Digest)
}

func gitDigest(err error) string {
	if err == nil {
		return unrepeatable
	}
	return digest(nil, err)
}

// maxSize is that of the largest file that gets a digest.
const maxSize = 64 << 20

func fileDigest(files fs.FS, r Read) string {
	target := ""
	if r.Op == opStat {
		target, _ = fs.ReadLink(files, r.Name)
	}

	info, err := fs.Stat(files, r.Name)
	switch {
	case err != nil:
		return digest(nil, target, err)
	case r.Op == opStat && info.IsDir():
		return digest(nil, target)
	case r.Op == opStat:
		return digest(nil, target, info.Mode().Type(), info.Size())
	case info.IsDir():
		return digest(listing(files, r.Name))
	case !info.Mode().IsRegular() || info.Size() > maxSize:
		return unrepeatable
	}

	return digest(fs.ReadFile(files, r.Name))
}

// listing describes a folder. The size of a file that is never opened matters only to limits, which are whole MiB.
func listing(files fs.FS, name string) (text []byte, failed bool) {
	entries, err := fs.ReadDir(files, name)
	for _, entry := range entries {
		text = fmt.Appendf(text, "%q %v", entry.Name(), entry.Type())
		if info, err := entry.Info(); err == nil && info.Size() > 1<<20 {
			text = fmt.Append(text, info.Size())
		}
	}
	return text, err != nil
}
