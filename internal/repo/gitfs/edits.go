package gitfs

import (
	"context"
	"iter"
	"path"
)

// BeforeEdits walks back through the history of a folder, for example to find the earlier states of a chart that
// have the same version in Chart.yaml. For each commit that edits the folder, newest first, it yields the ID of the
// first parent and the content of folder/file in that parent.
//
// The walk stops at a parent without the file, or where the history ends, as it does in a shallow clone.
// The FS must come from OpenBase.
func (f *FS) BeforeEdits(ctx context.Context, folder, file string) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		commit := f.Commit
		for {
			parent, found := f.findParentOfLastEdit(ctx, commit, folder)
			if !found {
				return
			}

			text, err := runGit(ctx, f.dir, "cat-file", "blob", parent+":"+path.Join(folder, file))
			if err != nil {
				return
			}
			if !yield(parent, []byte(text)) {
				return
			}

			commit = parent
		}
	}
}

// findParentOfLastEdit finds the newest commit at or before start that edits a folder, and returns its first parent.
// A failure of Git counts as the end of the history.
func (f *FS) findParentOfLastEdit(ctx context.Context, start, folder string) (parent string, found bool) {
	pathspec := folderPathspec(folder)
	lastEdit, err := runGit(ctx, f.dir, "rev-list", "--first-parent", "--max-count=1", start, "--", pathspec)
	if err != nil || lastEdit == "" {
		return "", false
	}

	parent, err = Resolve(ctx, f.dir, lastEdit+"~1")

	return parent, err == nil
}

// folderPathspec returns the Git pathspec that matches all files below a folder.
func folderPathspec(folder string) string {
	// The path starts at the root of the repository, and characters such as "*" have no special meaning.
	const literalFromRoot = ":(top,literal)"

	folder = path.Clean(folder)
	if folder == "." {
		return literalFromRoot
	}

	return literalFromRoot + folder + "/"
}
