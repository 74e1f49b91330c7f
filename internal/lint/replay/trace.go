// Package replay records the files, environment variables and downloads that a run reads.
// If none of them has changed, the next run can print the stored output instead of repeating the checks.
package replay

import (
	"context"
	"errors"
	"io/fs"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/parallel"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

const maxParallelDownloads = 8

// errChanged signals that a repeated download has a different result.
var errChanged = errors.New("the answer has changed")

// Puller downloads charts and files.
type Puller interface {
	Find(ctx context.Context, query chart.Query) (*chart.Chart, error)
	File(ctx context.Context, address string, fixed bool) ([]byte, error)
}

// Inputs holds every source that a run reads from. Ignored, Puller and Git may be nil if the run does not use them.
type Inputs struct {
	// Dir opens a directory. If confined is set, links that lead out of the directory are not followed.
	Dir func(dir string, confined bool) fs.FS
	// Lookup reads an environment variable.
	Lookup func(name string) (string, bool)
	// Ignored returns the paths that Git ignores in a checkout.
	Ignored func(dir string) []string
	Puller  Puller
	Git     remote.Git
}

// operation is the kind of a Read.
type operation int

// The local operations come first. The operations from opChart on may use the network.
const (
	opStat     operation = iota // the metadata of a path in Inputs.Dir
	opOpen                      // the content of a file or folder in Inputs.Dir
	opVariable                  // Inputs.Lookup
	opIgnored                   // Inputs.Ignored
	opChart                     // Puller.Find
	opFile                      // Puller.File
	opClone                     // Git.Clone
	opRevision                  // Git.Revision
)

// Read describes one access to the Inputs, with the arguments that are needed to repeat it.
type Read struct {
	Op operation
	// In is the directory or URL that is read from.
	In string `json:",omitempty"`
	// Name is the name of a file, an environment variable or a Git ref.
	Name string `json:",omitempty"`
	// Flag is the "confined" argument of Inputs.Dir, or the "fixed" argument of Puller.File.
	Flag bool `json:",omitempty"`
	// Query is the argument of Puller.Find.
	Query chart.Query `json:",omitzero"`
}

func (r Read) mayUseNetwork() bool {
	return r.Op >= opChart
}

// Answer is a Read with the digest of its result.
type Answer struct {
	Read
	Digest string
}

// Unchanged repeats the recorded reads, and reports whether they all have the same results.
// It uses the network only if all local inputs are unchanged.
func (in Inputs) Unchanged(ctx context.Context, answers []Answer) bool {
	return in.localInputsUnchanged(ctx, answers) && in.remoteInputsUnchanged(ctx, answers)
}

func (in Inputs) localInputsUnchanged(ctx context.Context, answers []Answer) bool {
	cached := in.withCachedDirs()
	for _, answer := range answers {
		if answer.mayUseNetwork() {
			continue
		}
		if cached.currentDigest(ctx, answer.Read) != answer.Digest {
			return false
		}
	}

	return true
}

func (in Inputs) remoteInputsUnchanged(ctx context.Context, answers []Answer) bool {
	var downloads []Answer
	for _, answer := range answers {
		if answer.mayUseNetwork() {
			downloads = append(downloads, answer)
		}
	}

	err := parallel.Limited(ctx, maxParallelDownloads, len(downloads), func(_ context.Context, i int) error {
		if in.currentDigest(ctx, downloads[i].Read) != downloads[i].Digest {
			return errChanged
		}
		return nil
	})
	return err == nil
}

// withCachedDirs returns a copy of the inputs that opens each directory once. It is not safe for concurrent use.
func (in Inputs) withCachedDirs() Inputs {
	opened := map[Read]fs.FS{}

	cached := in
	cached.Dir = func(dir string, confined bool) fs.FS {
		key := Read{In: dir, Flag: confined}
		if opened[key] == nil {
			opened[key] = in.Dir(dir, confined)
		}
		return opened[key]
	}
	return cached
}

// currentDigest repeats a read and returns the digest of its result.
func (in Inputs) currentDigest(ctx context.Context, read Read) string {
	switch read.Op {
	case opStat, opOpen:
		return fileDigest(in.Dir(read.In, read.Flag), read)
	case opVariable:
		value, isSet := in.Lookup(read.Name)
		return digest([]byte(value), isSet)
	case opIgnored:
		return namesDigest(in.Ignored(read.In))
	case opChart:
		return chartDigest(in.Puller.Find(ctx, read.Query))
	case opFile:
		return digest(in.Puller.File(ctx, read.In, read.Flag))
	case opClone:
		_, _, err := in.Git.Clone(read.In, read.Name)
		return gitDigest(err)
	case opRevision:
		_, err := in.Git.Revision(read.In, read.Name)
		return gitDigest(err)
	default:
		return unrepeatable
	}
}
