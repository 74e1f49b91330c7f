package repo

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// maxFileSize is more than any manifest has. A link may lead to a file without an end.
const maxFileSize = 64 << 20

// stdin is the file name of standard input in the output.
const stdin = "stdin"

// source is the content of a file.
type source struct {
	name string
	text []byte
	// found says that a directory was named, whose files may be anything.
	found bool
	// chart says that the file is the Chart.yaml of a folder whose other files are not read.
	chart bool
	// wanted, if not nil, chooses by their text the documents that are parsed.
	wanted func(text []byte) bool
	// cache shares the parsed documents. It may be nil.
	cache *memo.Cache
}

// read reads the files in the given paths, in their order and each once. In the folders of a repository, no link leads out of it. It skips
// hidden directories. Of a chart, whose templates are not manifests, it reads Chart.yaml.
func (r *Snapshot) read(paths []string) ([]source, error) {
	var sources []source
	seen := map[string]bool{}
	add := func(s source) {
		clean := filepath.Clean(s.name)
		if seen[clean] { // A named file takes its place in a later folder, so that the first of two objects is the same in every run.
			i := slices.IndexFunc(sources, func(other source) bool { return filepath.Clean(other.name) == clean })
			s = sources[i]
			sources = slices.Delete(sources, i, i+1)
		}
		seen[clean], sources = true, append(sources, s)
	}
	for _, p := range paths {
		if p == "-" {
			text, err := io.ReadAll(r.options.Stdin)
			if err != nil {
				return nil, fmt.Errorf("read standard input: %w", err)
			}
			if len(bytes.TrimSpace(text)) == 0 {
				return nil, errNoInput
			}
			add(source{name: stdin, text: text})
			continue
		}
		if err := r.readPath(p, add); err != nil {
			return nil, err
		}
	}
	return sources, nil
}

// errNoInput keeps a pipe whose first program failed from passing.
var errNoInput = errors.New("standard input is empty")

func (r *Snapshot) readPath(p string, add func(source)) error {
	dir := r.dir(p)
	if !isDir(dir) {
		text, err := r.readNamed(p)
		if err != nil {
			return readError(p, err)
		}
		add(source{name: filepath.ToSlash(p), text: text})
		return nil
	}
	found := 0
	err := fs.WalkDir(dir, ".", func(name string, entry fs.DirEntry, err error) error {
		display := path.Join(filepath.ToSlash(p), name)
		if err != nil {
			return readError(display, err)
		}
		s := source{name: display, found: true}
		switch full, inside := r.Inside(display); {
		case entry.IsDir() && (isPassedOver(dir, name) || inside && r.excludes(full)):
			return fs.SkipDir
		case entry.IsDir() && build.IsChart(dir, name):
			name, s.name, s.chart = path.Join(name, "Chart.yaml"), path.Join(display, "Chart.yaml"), true
		case inside && r.consumed[full] && !entry.IsDir():
			found++
			return nil
		case !entry.IsDir() && convention.IsHelmfile(name) && path.Ext(name) == ".gotmpl":
		case entry.IsDir() || !slices.Contains([]string{".yaml", ".yml", ".json"}, path.Ext(name)):
			return nil
		}
		if s.text, err = r.readFile(dir, name, s.name); err != nil || s.text == nil {
			return err
		}
		found++
		add(s)
		if s.chart && display != path.Clean(filepath.ToSlash(p)) { // A repository may be a chart, and have manifests as well.
			return fs.SkipDir
		}
		return nil
	})
	if err == nil && found == 0 {
		r.logf("warning: no *.yaml, *.yml or *.json files in %q", p)
	}
	return err //nolint:wrapcheck // it comes from the function above
}

// isPassedOver reports whether a folder below the one that was named holds no manifests: a hidden one, and the templates of a chart.
func isPassedOver(dir fs.FS, name string) bool {
	return name != "." && strings.HasPrefix(path.Base(name), ".") || name == "templates" && build.IsChart(dir, ".")
}

// readFile returns the text of a file, nil for one that is no text of a usual size.
func (r *Snapshot) readFile(dir fs.FS, name, display string) ([]byte, error) {
	info, err := fs.Stat(dir, name)
	if err != nil {
		r.logf("skipped %q: it leads to no file of the repository", display)
		return nil, nil //nolint:nilerr // a link may lead anywhere
	}
	if !info.Mode().IsRegular() || info.Size() > maxFileSize {
		r.logf("skipped %q: it is not a file of at most %d MiB", display, maxFileSize>>20)
		return nil, nil
	}
	text, err := fs.ReadFile(dir, name)
	if err != nil {
		return nil, readError(display, err)
	}
	return append([]byte{}, text...), nil
}

func readError(p string, err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return missingPathError(p)
	}
	return fmt.Errorf("read %q: %w", p, err)
}

// missingPathError is a named path that does not exist.
type missingPathError string

func (e missingPathError) Error() string { return fmt.Sprintf("the path %q does not exist", string(e)) }
func (missingPathError) Unwrap() error   { return fs.ErrNotExist }

// dir returns the files of a folder as the repository has them, and others as they are; nil where neither is possible.
func (r *Snapshot) dir(p string) fs.FS {
	if name, ok := r.Inside(p); ok && r.Files != nil {
		if files, err := fs.Sub(r.Files, name); err == nil {
			return files
		}
	}
	if r.options.Outside == nil {
		return nil
	}
	return r.options.Outside(p)
}

// readNamed reads a file of the command line, which may lie anywhere.
func (r *Snapshot) readNamed(p string) ([]byte, error) {
	files, name := r.Files, filepath.Base(p)
	if r.options.Outside != nil {
		files = r.options.Outside(filepath.Dir(p))
	} else {
		name, _ = r.Inside(p) // One outside is no valid name.
	}
	return fs.ReadFile(files, name) //nolint:wrapcheck // readError wraps it
}
