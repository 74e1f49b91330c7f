package repo

import (
	"bytes"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// LinksThatStopArgoCD returns the symbolic links in the loaded folders that are absolute or lead
// out of the repository, unless a file lets Argo CD accept those.
func (r *Snapshot) LinksThatStopArgoCD() []string {
	var links []string
	for _, dir := range r.dirs {
		_ = fs.WalkDir(r.Files, dir, func(name string, entry fs.DirEntry, err error) error {
			if err == nil && entry.Type()&fs.ModeSymlink != 0 && r.leavesRepository(name) &&
				!slices.Contains(links, name) {
				links = append(links, name)
			}
			return nil
		})
	}

	if len(links) == 0 {
		return nil
	}

	settings := []string{"reposerver.allow.oob.symlinks", "--allow-oob-symlinks"}
	r.eachYAML(func(_ string, text []byte) {
		for line := range bytes.Lines(text) {
			// Argo CD's own manifests pass the parameter on to the variable, whatever it is.
			isSetting := slices.ContainsFunc(settings, func(setting string) bool {
				return bytes.Contains(line, []byte(setting))
			})
			if isSetting && !bytes.Contains(line, []byte("key:")) && !bytes.Contains(line, []byte("false")) {
				links = nil
			}
		}
	})
	return links
}

// leavesRepository goes by the text of a link, as Argo CD does: a way out and back in counts too.
func (r *Snapshot) leavesRepository(link string) bool {
	files := r.Files
	if visible, ok := files.(withoutGit); ok {
		files = visible.FS
	}
	target, err := fs.ReadLink(files, link)
	if err != nil {
		return false
	}
	target = filepath.ToSlash(target)
	full := path.Join(path.Dir(link), target)
	return path.IsAbs(target) || full == ".." || strings.HasPrefix(full, "../")
}

// ReadByArgoCD reports whether the spec of an Application or ApplicationSet names a path in the files of the snapshot.
func (r *Snapshot) ReadByArgoCD(spec any) bool {
	return slices.ContainsFunc(argoUses(spec), func(use remote.Use) bool {
		return r.options.Repositories.MayBe(use.URL)
	})
}
