package replay

import (
	"context"
	"fmt"
	"io/fs"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Recorder passes reads on to Inputs and notes their answers. It is safe for concurrent use.
type Recorder struct {
	Inputs Inputs
	// answers maps a Read to the digest of its first answer.
	answers sync.Map
	// exact has the reads whose digest is that of the very bytes which the run got.
	exact sync.Map
}

// Answers returns what was read, and false if the run cannot be repeated or a file changed while it ran.
func (r *Recorder) Answers(ctx context.Context) ([]Answer, bool) {
	var out, repeated []Answer
	for read, sum := range r.answers.Range {
		a := Answer{read.(Read), sum.(string)}
		address := a.In + " " + a.Query.Repository
		if a.Digest == unrepeatable ||
			(a.Op >= opChart && (strings.Contains(address, "?") || finding.WithoutCredentials(address) != address)) {
			return nil, false // Addresses are stored, so none may hold a password or a token.
		}
		out = append(out, a)
		if _, exact := r.exact.Load(read); !exact {
			repeated = append(repeated, a)
		}
	}
	return out, r.Inputs.sameFiles(ctx, repeated)
}

func (r *Recorder) note(read Read, sum string) {
	if first, _ := r.answers.LoadOrStore(read, sum); first != sum {
		r.answers.Store(read, unrepeatable)
	}
}

// Lookup reads an environment variable.
func (r *Recorder) Lookup(name string) (string, bool) {
	value, set := r.Inputs.Lookup(name)
	r.note(Read{Op: opVariable, Name: name}, digest([]byte(value), set))
	return value, set
}

// Ignored returns what Git ignores in a checkout.
func (r *Recorder) Ignored(dir string) []string {
	names := r.Inputs.Ignored(dir)
	r.note(Read{Op: opIgnored, In: dir}, digest(fmt.Appendf(nil, "%q", names)))
	return names
}

// Find returns a chart.
func (r *Recorder) Find(ctx context.Context, q chart.Query) (*chart.Chart, error) {
	found, err := r.Inputs.Puller.Find(ctx, q)
	r.note(Read{Op: opChart, Query: q}, chartDigest(found, err))
	return found, err
}

// File returns a remote file.
func (r *Recorder) File(ctx context.Context, address string, fixed bool) ([]byte, error) {
	found, err := r.Inputs.Puller.File(ctx, address, fixed)
	r.note(Read{Op: opFile, In: address, Flag: fixed}, digest(found, err))
	return found, err
}

// Clone reads a ref of another repository.
func (r *Recorder) Clone(url, ref string) (fs.FS, bool, error) {
	files, stale, err := r.Inputs.Git.Clone(url, ref)
	r.note(Read{Op: opClone, In: url, Name: ref}, gitDigest(err))
	return files, stale, err
}

// Revision reads a ref of a checkout.
func (r *Recorder) Revision(dir, ref string) (fs.FS, error) {
	files, err := r.Inputs.Git.Revision(dir, ref)
	r.note(Read{Op: opRevision, In: dir, Name: ref}, gitDigest(err))
	return files, err
}

// Dir records the reads of files, which are what Inputs.Dir returns for the same arguments.
func (r *Recorder) Dir(files fs.FS, dir string, confined bool) fs.FS {
	return &recordedDir{r, files, Read{In: dir, Flag: confined}}
}

type recordedDir struct {
	recorder *Recorder
	files    fs.FS
	read     Read
}

// noting notes an operation before its first use, and returns the files to run it on.
func (d *recordedDir) noting(op operation, name string) fs.FS {
	read := d.read
	read.Op = op
	read.Name = name
	if _, known := d.recorder.answers.Load(read); !known {
		d.recorder.note(read, fileDigest(d.files, read))
	}
	return d.files
}

func (d *recordedDir) Open(name string) (fs.File, error) {
	return d.noting(opOpen, name).Open(name) //nolint:wrapcheck // a file system passes on the error of the one below it
}

// ReadFile reads a regular file once, for the run and for its digest.
func (d *recordedDir) ReadFile(name string) ([]byte, error) {
	if info, err := fs.Stat(d.files, name); err != nil || !info.Mode().IsRegular() || info.Size() > maxSize {
		return fs.ReadFile(
			d.noting(opOpen, name),
			name,
		) //nolint:wrapcheck // a file system passes on the error of the one below it
	}
	read := d.read
	read.Op = opOpen
	read.Name = name
	text, err := fs.ReadFile(d.files, name)
	if _, known := d.recorder.answers.Load(read); !known {
		d.recorder.exact.Store(read, true)
	}
	d.recorder.note(read, digest(text, err))
	return text, err //nolint:wrapcheck // as above
}

func (d *recordedDir) ReadDir(name string) ([]fs.DirEntry, error) {
	return fs.ReadDir(
		d.noting(opOpen, name),
		name,
	) //nolint:wrapcheck // a file system passes on the error of the one below it
}

func (d *recordedDir) Stat(name string) (fs.FileInfo, error) {
	return fs.Stat(
		d.noting(opStat, name),
		name,
	) //nolint:wrapcheck // a file system passes on the error of the one below it
}

func (d *recordedDir) Lstat(name string) (fs.FileInfo, error) {
	return fs.Lstat(
		d.noting(opStat, name),
		name,
	) //nolint:wrapcheck // a file system passes on the error of the one below it
}

func (d *recordedDir) ReadLink(name string) (string, error) {
	return fs.ReadLink(
		d.noting(opStat, name),
		name,
	) //nolint:wrapcheck // a file system passes on the error of the one below it
}
