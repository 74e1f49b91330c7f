package gitfs

import (
	"context"
	"iter"
	"path"
)

// BeforeEdits yields the first parent of each commit that edits a folder, the newest first, with
// its text of a file in that folder. It ends at a commit without the file, and where the history
// ends, as in a shallow clone. The FS must come from OpenBase.
func (f *FS) BeforeEdits(ctx context.Context, folder, file string) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		for commit := f.Commit; ; {
			edit, err := output(
				ctx,
				f.dir,
				"rev-list",
				"--first-parent",
				"--max-count=1",
				commit,
				"--",
				":(top,literal)"+folderPrefix(folder),
			)
			if err != nil || edit == "" {
				return
			}
			if commit, err = Resolve(ctx, f.dir, edit+"~1"); err != nil {
				return
			}
			text, err := output(ctx, f.dir, "cat-file", "blob", commit+":"+path.Join(folder, file))
			if err != nil || !yield(commit, []byte(text)) {
				return
			}
		}
	}
}

// folderPrefix is empty for the root of the repository.
func folderPrefix(folder string) string {
	folder = path.Clean(folder)
	if folder == "." {
		return ""
	}
	return folder + "/"
}
