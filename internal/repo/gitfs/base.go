package gitfs

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"path"
	"regexp"
	"strings"
	"sync"
)

// OpenBase reads the merge base of a revision and HEAD as it would look in the checkout at dir,
// whose files are work. Line endings that Git converted, unchanged files that a filter decrypts and
// untracked chart archives are taken from the checkout, and what a sparse checkout leaves out is
// left out, because they are not part of the change.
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

	f.dir = dir
	f.branch = branchOf(ctx, dir, revision)
	f.omit(staged.omitted)
	f.findSubmoduleGaps(ctx, dir, staged.submodules)
	filtered, err := unchangedFiltered(ctx, dir, work)
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}

	f.checkout = checkout{
		files:      work,
		filtered:   filtered,
		executable: staged.executable,
		staged: sync.OnceValue(func() map[string]string {
			objects, _ := asStaged(
				ctx,
				dir,
				work,
				":(exclude)*.yaml",
				":(exclude)*.yml",
			) // Without it, the files are read.
			return objects
		}),
	}
	for name, n := range f.nodes {
		if object, found := filtered[name]; found && object == n.object {
			n.read = func() ([]byte, error) { return fs.ReadFile(work, name) }
		}
		if n.mode.IsRegular() {
			n.read = fromCheckout(n, f.withLFS(ctx, n.read, dir, work, name), work, name)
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

// Branch returns the branch that the revision given to OpenBase names, without its remote. It is
// empty for a tag or a commit.
func (f *FS) Branch() string { return f.branch }

// fromCheckout spares Git the files that the checkout has unchanged, and takes converted line endings from there.
func fromCheckout(n *node, read func() ([]byte, error), work fs.FS, name string) func() ([]byte, error) {
	return func() ([]byte, error) {
		ownOfSize := func(int64) []byte { return nil }
		if info, err := fs.Stat(work, name); err == nil && info.Mode().IsRegular() {
			ownOfSize = func(size int64) (own []byte) {
				if info.Size() == size {
					own, _ = fs.ReadFile(work, name) // Git has what cannot be read here.
				}
				return own
			}
		}
		if own := ownOfSize(n.size); own != nil && isBlob(own, n.object) && pointedTo(own) == "" {
			return own, nil
		}

		data, err := read()
		if err != nil {
			return nil, err
		}
		if lines := bytes.Count(data, []byte("\n")); lines > 0 {
			if own := ownOfSize(
				int64(len(data) + lines),
			); bytes.Equal(
				bytes.ReplaceAll(own, []byte("\r\n"), []byte("\n")),
				data,
			) {
				return own, nil
			}
		}

		return data, nil
	}
}

// wouldHave is false for an archive that "helm dependency build" downloaded for a version that this
// commit does not ask for.
func (f *FS) wouldHave(archive string, work fs.FS) bool {
	chart := path.Dir(path.Dir(archive))
	declared := func(files fs.FS) string {
		metadata, _ := fs.ReadFile(files, path.Join(chart, "Chart.yaml"))
		lock, _ := fs.ReadFile(files, path.Join(chart, "Chart.lock"))
		return string(metadata) + string(lock)
	}
	before := declared(f)
	version := regexp.MustCompile(`\d+\.\d+\.\d+.*`).FindString(strings.TrimSuffix(path.Base(archive), ".tgz"))
	return before == declared(work) || (version != "" && strings.Contains(before, version))
}
