package repo

import (
	"bytes"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// LinksThatStopArgoCD returns the symbolic links in the loaded folders that are absolute or lead out of the
// repository. Argo CD refuses a repository with such an out-of-bounds link.
// It returns nil if any file configures Argo CD to allow these links.
func (r *Snapshot) LinksThatStopArgoCD() []string {
	links := r.findOutOfBoundsLinks()
	if len(links) == 0 || r.allowsOutOfBoundsLinks() {
		return nil
	}

	return links
}

// LinkTarget returns the target of a symbolic link as it is written, or "" if the path is not a link.
func (r *Snapshot) LinkTarget(name string) string {
	visible, ok := r.Files.(visibleFS)
	if !ok {
		return ""
	}

	target, _ := fs.ReadLink(visible.FS, name) // An error means that the path is not a link.

	return filepath.ToSlash(target)
}

// findOutOfBoundsLinks returns each such link once, even if the loaded folders overlap.
func (r *Snapshot) findOutOfBoundsLinks() []string {
	var links []string
	for _, dir := range r.loadedDirs {
		// The walk skips unreadable folders, so it cannot fail.
		_ = fs.WalkDir(r.Files, dir, func(name string, entry fs.DirEntry, err error) error {
			isLink := err == nil && entry.Type()&fs.ModeSymlink != 0
			if isLink && r.isOutOfBounds(name) && !slices.Contains(links, name) {
				links = append(links, name)
			}

			return nil
		})
	}

	return links
}

// isOutOfBounds reports whether a link leaves the repository. Like Argo CD, it goes by the text of the target, so a
// link that leads out and back in counts too.
func (r *Snapshot) isOutOfBounds(link string) bool {
	target := r.LinkTarget(link)
	fromRoot := path.Join(path.Dir(link), target)

	return path.IsAbs(target) || fromRoot == ".." || strings.HasPrefix(fromRoot, "../")
}

// allowsOutOfBoundsLinks reports whether any YAML file of the repository turns off Argo CD's check of links.
func (r *Snapshot) allowsOutOfBoundsLinks() bool {
	allowed := false
	r.forEachYAMLFile(func(_ string, text []byte) {
		for line := range bytes.Lines(text) {
			if enablesOutOfBoundsLinks(line) {
				allowed = true
			}
		}
	})

	return allowed
}

// enablesOutOfBoundsLinks recognizes the repo server's flag, or a line such as reposerver.allow.oob.symlinks: "true".
func enablesOutOfBoundsLinks(line []byte) bool {
	contains := func(text string) bool { return bytes.Contains(line, []byte(text)) }
	if !contains("reposerver.allow.oob.symlinks") && !contains("--allow-oob-symlinks") {
		return false
	}

	// Argo CD's own manifests name the parameter as the key of a configMapKeyRef, whether or not it is set.
	return !contains("key:") && !contains("false")
}
