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

// archiveVersion matches the version at the end of a chart archive's name, such as 1.0.0 in redis-1.0.0.
var archiveVersion = regexp.MustCompile(`\d+\.\d+\.\d+.*`)

// OpenBase opens the merge base of a revision and HEAD, to compare it with the work tree of the checkout at dir.
//
// A work tree differs from a commit in ways that are not part of any change. To hide those differences, the base
// takes converted line endings, unchanged decrypted files and untracked chart archives from the work tree.
// It also leaves out the files that a sparse checkout leaves out.
func OpenBase(ctx context.Context, dir, revision string, workTree fs.FS) (*FS, error) {
	commit, err := MergeBase(ctx, dir, revision)
	if err != nil {
		return nil, err
	}

	base, err := Open(ctx, dir, commit)
	if err != nil {
		return nil, err
	}
	base.dir = dir
	base.branch = branchName(ctx, dir, revision)

	if err := base.alignWithWorkTree(ctx, workTree); err != nil {
		return nil, errors.Join(err, base.Close())
	}

	return base, nil
}

// Branch returns the branch that was given to OpenBase, without its remote. It is empty for a tag or a commit.
func (f *FS) Branch() string {
	return f.branch
}

// alignWithWorkTree makes the files of the commit look as they would if the commit were checked out in workTree.
func (f *FS) alignWithWorkTree(ctx context.Context, workTree fs.FS) error {
	staged, err := readIndex(ctx, f.dir, workTree)
	if err != nil {
		return err
	}
	f.removeSparseFiles(staged.omitted)
	f.recordSubmoduleGaps(ctx, staged.submodules)

	filtered, err := listUntouchedFiltered(ctx, f.dir, workTree)
	if err != nil {
		return err
	}

	f.checkout = checkout{
		files:      workTree,
		filtered:   filtered,
		executable: staged.executable,
		untouched: sync.OnceValue(func() map[string]string {
			// The list only saves time. If Git fails, the files are read and compared instead.
			objectIDs, _ := listUntouched(ctx, f.dir, workTree, ":(exclude)*.yaml", ":(exclude)*.yml")
			return objectIDs
		}),
	}

	for name, entry := range f.nodes {
		// No filter is run, so only the work tree has the plain text of a file that git-crypt encrypts.
		if objectID, found := filtered[name]; found && objectID == entry.objectID {
			entry.read = f.checkout.fileReader(name)
		}
		if entry.mode.IsRegular() {
			readCommitted := f.withLFS(ctx, name, entry.read)
			entry.read = func() ([]byte, error) { return f.readAsCheckedOut(name, entry, readCommitted) }
		}
	}

	return f.addUntrackedArchives(ctx)
}

// readAsCheckedOut returns the content of a regular file of the commit. If the work tree has the same content, with
// or without converted line endings, it returns the copy in the work tree.
func (f *FS) readAsCheckedOut(name string, entry *node, readCommitted readFunc) ([]byte, error) {
	info, err := fs.Stat(f.checkout.files, name)
	if err != nil || !info.Mode().IsRegular() {
		return readCommitted()
	}

	// Most files are unchanged and need no request to Git. An LFS pointer must still be resolved.
	if info.Size() == entry.size {
		local, _ := fs.ReadFile(f.checkout.files, name) // If this fails, Git has the content.
		if local != nil && hasObjectID(local, entry.objectID) && !isLFSPointer(local) {
			return local, nil
		}
	}

	committed, err := readCommitted()
	if err != nil {
		return nil, err
	}

	// A conversion to CRLF adds one byte per line.
	lines := bytes.Count(committed, []byte("\n"))
	if lines > 0 && info.Size() == int64(len(committed)+lines) {
		local, _ := fs.ReadFile(f.checkout.files, name) // If this fails, the contents differ.
		if bytes.Equal(convertToLF(local), committed) {
			return local, nil
		}
	}

	return committed, nil
}

// addUntrackedArchives adds the chart archives that "helm dependency build" has downloaded into the work tree.
func (f *FS) addUntrackedArchives(ctx context.Context) error {
	untracked, err := runGit(ctx, f.dir, "ls-files", "-z", "--others", "--", "*.tgz")
	if err != nil {
		return err
	}

	for name := range strings.SplitSeq(untracked, "\x00") {
		if info, err := fs.Stat(f.checkout.files, name); err == nil && f.wouldDownload(name) {
			f.addNode(name, &node{size: info.Size(), read: f.checkout.fileReader(name)})
		}
	}

	return nil
}

// wouldDownload reports whether Helm would download an archive of the work tree for this commit too.
// It is false for web/charts/redis-2.0.0.tgz if the change upgrades that dependency from 1.0.0.
func (f *FS) wouldDownload(archive string) bool {
	chartDir := path.Dir(path.Dir(archive))
	baseMetadata := readChartMetadata(f, chartDir)
	if baseMetadata == readChartMetadata(f.checkout.files, chartDir) {
		return true
	}

	version := archiveVersion.FindString(strings.TrimSuffix(path.Base(archive), ".tgz"))

	return version != "" && strings.Contains(baseMetadata, version)
}

// readChartMetadata returns the text of the files that declare a chart's dependencies. Missing files count as empty.
func readChartMetadata(files fs.FS, chartDir string) string {
	metadata, _ := fs.ReadFile(files, path.Join(chartDir, "Chart.yaml"))
	lock, _ := fs.ReadFile(files, path.Join(chartDir, "Chart.lock"))

	return string(metadata) + string(lock)
}
