package cli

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

	"github.com/portcullis-operator/portcullis/internal/repo/build"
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
}

// read reads the files in the given paths, in their order and each once. In the folders of a repository, no link leads out of it. It skips
// hidden directories. Of a chart, whose templates are not manifests, it reads Chart.yaml.
func (c *command) read(paths []string, within *repository) ([]source, error) {
	var sources []source
	seen := map[string]bool{}
	add := func(s source) {
		if clean := filepath.Clean(s.name); !seen[clean] {
			seen[clean] = true
			sources = append(sources, s)
		}
	}
	for _, p := range paths {
		if p == "-" {
			text, err := io.ReadAll(c.Stdin)
			if err != nil {
				return nil, fmt.Errorf("read standard input: %w", err)
			}
			if len(bytes.TrimSpace(text)) == 0 {
				return nil, errNoInput
			}
			add(source{name: stdin, text: text})
			continue
		}
		if err := c.readPath(p, within, add); err != nil {
			return nil, err
		}
	}
	return sources, nil
}

// errNoInput keeps a pipe whose first program failed from passing.
var errNoInput = errors.New("standard input is empty")

func (c *command) readPath(p string, within *repository, add func(source)) error {
	dir := c.DirFS(p)
	if info, err := fs.Stat(dir, "."); err != nil || !info.IsDir() {
		text, err := fs.ReadFile(c.DirFS(filepath.Dir(p)), filepath.Base(p))
		if err != nil {
			return readError(p, err)
		}
		add(source{name: filepath.ToSlash(p), text: text})
		return nil
	}
	if within != nil {
		dir = within.folder(c.absolute(p), dir)
	}
	found := 0
	err := fs.WalkDir(dir, ".", func(name string, entry fs.DirEntry, err error) error {
		display := path.Join(filepath.ToSlash(p), name)
		if err != nil {
			return readError(display, err)
		}
		s := source{name: display, found: true}
		switch {
		case entry.IsDir() && isPassedOver(dir, name):
			return fs.SkipDir
		case entry.IsDir() && build.IsChart(dir, name):
			name, s.name, s.chart = path.Join(name, "Chart.yaml"), path.Join(display, "Chart.yaml"), true
		case entry.IsDir() || !slices.Contains([]string{".yaml", ".yml", ".json"}, path.Ext(name)):
			return nil
		}
		if s.text, err = c.readFile(dir, name, s.name); err != nil || s.text == nil {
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
		c.logf("warning: no *.yaml, *.yml or *.json files in %q", p)
	}
	return err //nolint:wrapcheck // it comes from the function above
}

// isPassedOver reports whether a folder below the one that was named holds no manifests: a hidden one, and the templates of a chart.
func isPassedOver(dir fs.FS, name string) bool {
	return name != "." && strings.HasPrefix(path.Base(name), ".") || name == "templates" && build.IsChart(dir, ".")
}

// readFile returns the text of a file, nil for one that is no text of a usual size.
func (c *command) readFile(dir fs.FS, name, display string) ([]byte, error) {
	info, err := fs.Stat(dir, name)
	if err != nil {
		c.logf("skipped %q: it leads to no file of the repository", display)
		return nil, nil //nolint:nilerr // a link may lead anywhere
	}
	if !info.Mode().IsRegular() || info.Size() > maxFileSize {
		c.logf("skipped %q: it is no file of at most %d MiB", display, maxFileSize>>20)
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
		return fmt.Errorf("the path %q does not exist", p)
	}
	return fmt.Errorf("read %q: %w", p, err)
}
