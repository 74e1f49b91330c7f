package remote

import (
	"io/fs"
	"path"
	"strings"

	"github.com/fluxcd/pkg/sourceignore"
	"github.com/fluxcd/pkg/sourceignore/gitignore"
)

// IgnoredByGit reports whether the .gitignore files of a revision match a path that it does not
// have. A script may write that path, as a file or as a folder.
func IgnoredByGit(files fs.FS, name string) bool {
	var patterns []gitignore.Pattern
	parts := strings.Split(name, "/")
	for i := range parts {
		text := readText(files, path.Join(path.Join(parts[:i]...), ".gitignore"))
		text = strings.TrimPrefix(text, "\ufeff") // Git skips a byte-order mark.
		patterns = append(patterns, sourceignore.ReadPatterns(strings.NewReader(text), parts[:i])...)
		isFolder := i+1 < len(parts) || path.Ext(name) == ""
		// Git does not look into a folder that it ignores, so no later pattern takes a file back.
		if gitignore.NewMatcher(patterns).Match(parts[:i+1], isFolder) {
			return true
		}
	}
	return false
}
