package repo

import (
	"bytes"
	"cmp"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Location says where a repository is.
type Location struct {
	// Root is its directory, and WorkingDir the one that relative paths start from.
	Root, WorkingDir string
	// FullPaths makes the output name files by their whole path instead of relative to WorkingDir.
	FullPaths bool
	// IncludesOutside gives a name to every path, for a snapshot of single files that may lie anywhere.
	IncludesOutside bool
}

// Find returns the repository that the first of the paths lies in. Outside of any, the working directory counts as one.
func Find(paths []string, workingDir string, dirFS func(dir string) fs.FS) Location {
	l := Location{Root: cmp.Or(workingDir, "."), WorkingDir: workingDir}
	start := l.Root
	if i := slices.IndexFunc(paths, func(p string) bool { return p != "-" }); i >= 0 {
		start, l.FullPaths = l.absolute(paths[i]), filepath.IsAbs(paths[i])
	}

	for dir := start; ; dir = filepath.Dir(dir) {
		if _, err := fs.Stat(dirFS(dir), gitFolder); err == nil {
			l.Root = dir
			return l
		}
		if dir == filepath.Dir(dir) {
			break
		}
	}

	if _, below := l.Inside(start); !below {
		l.Root = start
	}

	return l
}

// absolute returns a path from the root of the file system, where the working directory is known.
func (l Location) absolute(p string) string {
	if filepath.IsAbs(p) {
		return filepath.Clean(p)
	}
	return filepath.Join(l.WorkingDir, p)
}

// Inside returns a path of the command line or the output as a name in the repository, and false for one outside of it.
func (l Location) Inside(p string) (string, bool) {
	relative, err := filepath.Rel(l.Root, l.absolute(p))
	if l.IncludesOutside && !filepath.IsLocal(relative) {
		return outsideName(l.absolute(p)), true
	}
	return filepath.ToSlash(relative), err == nil && filepath.IsLocal(relative)
}

// DisplayPath returns a file of the repository as the output names it.
func (l Location) DisplayPath(file string) string {
	if strings.Contains(file, "://") {
		return finding.WithoutCredentials(file)
	}
	full := filepath.Join(l.Root, filepath.FromSlash(file))
	if l.IncludesOutside {
		if absolute, outside := outsidePath(file); outside {
			return l.displayOutside(absolute)
		}
	}
	if relative, err := filepath.Rel(l.WorkingDir, full); !l.FullPaths && l.WorkingDir != "" && err == nil {
		full = relative
	}
	return filepath.ToSlash(full)
}

// findGroup reads the resources of an API group from all files.
func (r *Snapshot) findGroup(group string) []*Document {
	wanted := func(text []byte) bool { // Flux's own CRDs name the group too, and are large.
		return bytes.Contains(text, []byte(group)) &&
			!bytes.Contains(text, []byte("\nkind: CustomResourceDefinition\n"))
	}
	var out []*Document
	r.eachYAML(func(name string, text []byte) {
		if !bytes.Contains(build.UTF8(text), []byte(group)) {
			return
		}
		for _, d := range documents(source{name: r.DisplayPath(name), text: text, wanted: wanted, cache: r.Memo()}) {
			if GroupOf(d.GetAPIVersion()) == group {
				out = append(out, d)
			}
		}
	})
	return out
}

// eachYAML visits the YAML files of the whole repository, except hidden and excluded folders and what cannot be read.
func (r *Snapshot) eachYAML(visit func(name string, text []byte)) { r.eachFile(visit, ".yaml", ".yml") }

func (r *Snapshot) eachFile(visit func(name string, text []byte), extensions ...string) {
	_ = fs.WalkDir(r.Files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return nil //nolint:nilerr // what cannot be read holds no resource
		case entry.IsDir() && name != "." && (strings.HasPrefix(entry.Name(), ".") || r.excludes(name)):
			return fs.SkipDir
		case entry.IsDir() || !slices.Contains(extensions, path.Ext(name)):
			return nil
		}
		if text, err := fs.ReadFile(r.Files, name); err == nil {
			visit(name, text)
		}
		return nil
	})
}

// chartSource returns a source of charts, nil for none. A file may leave the namespace to an overlay.
func (r *Snapshot) chartSource(kind, namespace, name string) map[string]any {
	for _, in := range []string{namespace, ""} {
		for _, d := range r.sources() {
			if d.GetKind() == kind && d.GetName() == name && d.GetNamespace() == in {
				return d.Object
			}
		}
	}
	return nil
}

// position returns where a field of a file of the repository was written.
func (r *Snapshot) position(file, field string) (Position, bool) {
	found := slices.Clone(r.documentsOf(file))
	if len(found) == 0 {
		return Position{}, false
	}
	if i := slices.IndexFunc(found, func(d *Document) bool { return d.Problem != nil }); i >= 0 && field == "" {
		return found[i].Problem.Position, true
	}
	if field != "" && !strings.Contains("/"+file, "/templates/") {
		slices.Reverse(found) // In a values file the last document wins.
	}

	// A template may have several resources: the field is that of the one which has most of it.
	deepest := slices.MaxFunc(found, func(a, b *Document) int {
		return len(values.PathOf(a.Object, field)) - len(values.PathOf(b.Object, field))
	})
	return deepest.Position(field), true
}

func isDir(dir fs.FS) bool {
	if dir == nil {
		return false
	}
	info, err := fs.Stat(dir, ".")
	return err == nil && info.IsDir()
}

// documentsOf parses a values file or a template once.
func (r *Snapshot) documentsOf(file string) []*Document {
	known, _ := r.located.Load(file)
	if found, ok := known.([]*Document); ok {
		return found
	}

	text, err := fs.ReadFile(r.Files, file)
	if err != nil {
		return nil
	}

	found := documents(source{name: r.DisplayPath(file), text: text, cache: r.Memo()})
	if slices.ContainsFunc(found, func(d *Document) bool { return d.Problem != nil }) {
		found = documents(source{name: r.DisplayPath(file), text: values.Untemplated(text)})
	}

	r.located.Store(file, found)
	return found
}
