package gitfs

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"path"
	"regexp"
	"strings"
)

// OpenBase reads the merge base of a revision and HEAD as it would look in the checkout at dir, whose files are work. Line endings that Git
// converted, unchanged files that a filter decrypts and untracked chart archives are taken from the checkout, and what a sparse checkout
// leaves out is left out, because they are not part of the change.
func OpenBase(ctx context.Context, dir, revision string, work fs.FS) (*FS, error) {
	commit, err := MergeBase(ctx, dir, revision)
	if err != nil {
		return nil, err
	}
	f, err := Open(ctx, dir, commit)
	if err != nil {
		return nil, err
	}
	staged, err := readIndex(ctx, dir, work)
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	f.branch = branchOf(ctx, dir, revision)
	f.omit(staged.omitted)
	f.findSubmoduleGaps(ctx, dir, staged.submodules)
	filtered, err := unchangedFiltered(ctx, dir, work)
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	for name, n := range f.nodes {
		if object, found := filtered[name]; found && object == n.object {
			n.read = func() ([]byte, error) { return fs.ReadFile(work, name) }
		}
		if n.mode.IsRegular() {
			n.read = withLineEndings(f.withLFS(ctx, n.read, dir, work, name), work, name)
		}
	}
	untracked, err := output(ctx, dir, "ls-files", "-z", "--others", "--", "*.tgz")
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	for name := range strings.SplitSeq(untracked, "\x00") {
		if info, err := fs.Stat(work, name); err == nil && f.wouldHave(name, work) {
			f.add(name, &node{size: info.Size(), read: func() ([]byte, error) { return fs.ReadFile(work, name) }})
		}
	}
	return f, nil
}

// Branch returns the branch that the revision given to OpenBase names, without its remote. It is empty for a tag or a commit.
func (f *FS) Branch() string { return f.branch }

func withLineEndings(read func() ([]byte, error), work fs.FS, name string) func() ([]byte, error) {
	return func() ([]byte, error) {
		data, err := read()
		if err != nil {
			return nil, err
		}
		lines := bytes.Count(data, []byte("\n"))
		if info, err := fs.Stat(work, name); err == nil && lines > 0 && info.Size() == int64(len(data)+lines) {
			if own, err := fs.ReadFile(work, name); err == nil && bytes.Equal(bytes.ReplaceAll(own, []byte("\r\n"), []byte("\n")), data) {
				return own, nil
			}
		}
		return data, nil
	}
}

// wouldHave is false for an archive that "helm dependency build" downloaded for a version that this commit does not ask for.
func (f *FS) wouldHave(archive string, work fs.FS) bool {
	chart := path.Dir(path.Dir(archive))
	declared := func(files fs.FS) string {
		metadata, _ := fs.ReadFile(files, path.Join(chart, "Chart.yaml"))
		lock, _ := fs.ReadFile(files, path.Join(chart, "Chart.lock"))
		return string(metadata) + string(lock)
	}
	before := declared(f)
	version := regexp.MustCompile(`\d+\.\d+\.\d+.*`).FindString(strings.TrimSuffix(path.Base(archive), ".tgz"))
	return before == declared(work) || version != "" && strings.Contains(before, version)
}
