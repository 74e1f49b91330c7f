package remote

import (
	"io/fs"
	"path"
	"strings"

	"github.com/fluxcd/pkg/sourceignore"
	"github.com/fluxcd/pkg/sourceignore/gitignore"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// IgnoredByGit reports whether the .gitignore files of a revision match a path that the revision does not have.
// Such a path may be missing on purpose, because a script writes it. For example, "*.env" matches apps/a.env.
func IgnoredByGit(files fs.FS, name string) bool {
	segments := strings.Split(name, "/")

	var patterns []gitignore.Pattern
	for i := range segments {
		patterns = append(patterns, readGitignore(files, segments[:i])...)

		// The path does not exist, so only its extension suggests whether it is a file or a folder.
		isLast := i == len(segments)-1
		isFolder := !isLast || path.Ext(name) == ""

		// Git does not look into an ignored folder, so no deeper pattern can include the path again.
		if gitignore.NewMatcher(patterns).Match(segments[:i+1], isFolder) {
			return true
		}
	}

	return false
}

// readGitignore returns the patterns of the .gitignore file in a folder, if it has one.
func readGitignore(files fs.FS, folderSegments []string) []gitignore.Pattern {
	folder := path.Join(folderSegments...)
	text := readText(files, path.Join(folder, ".gitignore"))
	text = strings.TrimPrefix(text, values.ByteOrderMark)

	return sourceignore.ReadPatterns(strings.NewReader(text), folderSegments)
}
