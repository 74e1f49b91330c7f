package replay

import (
	"context"
	"io/fs"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Recorder forwards the reads of a run to Inputs, and records a digest of each result. A later run can pass
// the recorded Answers to Inputs.Unchanged to learn whether it may reuse this run's output.
// A Recorder is safe for concurrent use.
type Recorder struct {
	Inputs Inputs

	// digests maps each Read to the digest of its result.
	digests sync.Map
	// exactReads is the set of reads whose digest was computed from the same bytes that the run received.
	// Other file digests come from a separate access, and the file may have changed in between.
	exactReads sync.Map
}

// Answers returns the recorded reads with their digests. It returns false if they must not be stored:
// a read cannot be repeated, an address may contain credentials, or a file changed during the run.
func (r *Recorder) Answers(ctx context.Context) (answers []Answer, reusable bool) {
	var toVerify []Answer
	for read, sum := range r.digests.Range {
		answer := Answer{Read: read.(Read), Digest: sum.(string)}
		if answer.Digest == unrepeatable || mayContainCredentials(answer.Read) {
			return nil, false
		}

		answers = append(answers, answer)
		if _, isExact := r.exactReads.Load(read); !isExact {
			toVerify = append(toVerify, answer)
		}
	}

	return answers, r.Inputs.localInputsUnchanged(ctx, toVerify)
}

// mayContainCredentials reports whether a remote address has a password, or a query that could hold a token.
func mayContainCredentials(read Read) bool {
	if !read.mayUseNetwork() {
		return false
	}

	addresses := read.In + " " + read.Query.Repository
	return strings.Contains(addresses, "?") || finding.WithoutCredentials(addresses) != addresses
}

// Lookup reads an environment variable and records the result.
func (r *Recorder) Lookup(name string) (string, bool) {
	value, isSet := r.Inputs.Lookup(name)
	r.record(Read{Op: opVariable, Name: name}, digest([]byte(value), isSet))
	return value, isSet
}

// Ignored returns and records the paths that Git ignores in a checkout.
func (r *Recorder) Ignored(dir string) []string {
	names := r.Inputs.Ignored(dir)
	r.record(Read{Op: opIgnored, In: dir}, namesDigest(names))
	return names
}

// Find pulls a chart and records the result.
func (r *Recorder) Find(ctx context.Context, query chart.Query) (*chart.Chart, error) {
	found, err := r.Inputs.Puller.Find(ctx, query)
	r.record(Read{Op: opChart, Query: query}, chartDigest(found, err))
	return found, err
}

// File downloads a remote file and records the result.
func (r *Recorder) File(ctx context.Context, address string, fixed bool) ([]byte, error) {
	content, err := r.Inputs.Puller.File(ctx, address, fixed)
	r.record(Read{Op: opFile, In: address, Flag: fixed}, digest(content, err))
	return content, err
}

// Clone reads a ref of another repository. If it succeeds, the run's output cannot be reused.
func (r *Recorder) Clone(url, ref string) (files fs.FS, stale bool, err error) {
	files, stale, err = r.Inputs.Git.Clone(url, ref)
	r.record(Read{Op: opClone, In: url, Name: ref}, gitDigest(err))
	return files, stale, err
}

// Revision reads a ref of a local checkout. If it succeeds, the run's output cannot be reused.
func (r *Recorder) Revision(dir, ref string) (fs.FS, error) {
	files, err := r.Inputs.Git.Revision(dir, ref)
	r.record(Read{Op: opRevision, In: dir, Name: ref}, gitDigest(err))
	return files, err
}

// Dir wraps files so that every access is recorded. The files must be the result of Inputs.Dir(dir, confined).
func (r *Recorder) Dir(files fs.FS, dir string, confined bool) fs.FS {
	return &recordingFS{recorder: r, files: files, dir: dir, confined: confined}
}

// record stores the digest of a read. A read with two different results in one run is marked as unrepeatable.
func (r *Recorder) record(read Read, sum string) {
	firstSum, _ := r.digests.LoadOrStore(read, sum)
	if firstSum != sum {
		r.digests.Store(read, unrepeatable)
	}
}

func (r *Recorder) hasRecorded(read Read) bool {
	_, recorded := r.digests.Load(read)
	return recorded
}

// recordingFS is a file system that reports every access to a Recorder.
type recordingFS struct {
	recorder *Recorder
	files    fs.FS
	dir      string
	confined bool
}

func (f *recordingFS) Open(name string) (fs.File, error) {
	f.recordOnce(opOpen, name)
	return f.files.Open(name) //nolint:wrapcheck // The wrapper must not change errors.
}

// ReadFile reads a regular file only once, and uses the content both for the caller and for the digest.
func (f *recordingFS) ReadFile(name string) ([]byte, error) {
	info, err := fs.Stat(f.files, name)
	if err != nil || !canDigestContent(info) {
		f.recordOnce(opOpen, name)
		return fs.ReadFile(f.files, name) //nolint:wrapcheck // The wrapper must not change errors.
	}

	read := f.newRead(opOpen, name)
	content, err := fs.ReadFile(f.files, name)
	if !f.recorder.hasRecorded(read) {
		f.recorder.exactReads.Store(read, true)
	}
	f.recorder.record(read, digest(content, err))

	return content, err //nolint:wrapcheck // The wrapper must not change errors.
}

func (f *recordingFS) ReadDir(name string) ([]fs.DirEntry, error) {
	f.recordOnce(opOpen, name)
	return fs.ReadDir(f.files, name) //nolint:wrapcheck // The wrapper must not change errors.
}

func (f *recordingFS) Stat(name string) (fs.FileInfo, error) {
	f.recordOnce(opStat, name)
	return fs.Stat(f.files, name) //nolint:wrapcheck // The wrapper must not change errors.
}

func (f *recordingFS) Lstat(name string) (fs.FileInfo, error) {
	f.recordOnce(opStat, name)
	return fs.Lstat(f.files, name) //nolint:wrapcheck // The wrapper must not change errors.
}

func (f *recordingFS) ReadLink(name string) (string, error) {
	f.recordOnce(opStat, name)
	return fs.ReadLink(f.files, name) //nolint:wrapcheck // The wrapper must not change errors.
}

// recordOnce records the state of a path before an operation is first used on it.
func (f *recordingFS) recordOnce(op operation, name string) {
	read := f.newRead(op, name)
	if !f.recorder.hasRecorded(read) {
		f.recorder.record(read, fileDigest(f.files, read))
	}
}

func (f *recordingFS) newRead(op operation, name string) Read {
	return Read{Op: op, In: f.dir, Name: name, Flag: f.confined}
}
