package workspace

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"path"
	"path/filepath"
	"strings"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func isURL(argument string) bool { return strings.Contains(argument, "://") }

// shownAs returns an argument that names a file as the output shows it. A URL loses its credentials and its query.
func shownAs(argument string) string {
	if argument == "-" {
		return repo.StandardInput
	}
	argument = withoutDecryption(argument)
	if !isURL(argument) {
		return argument
	}
	address, err := url.Parse(argument)
	if err != nil {
		return "URL"
	}
	return path.Join(address.Host, address.Path)
}

// nameOf returns the name that the file of an argument has in a snapshot.
func (r *HelmRun) nameOf(argument string) string {
	name, _ := r.location.Inside(shownAs(argument))
	return name
}

// inRepository returns the name of a path in the repository, and false for any other argument.
func (r *HelmRun) inRepository(argument string) (string, bool) {
	name, inside := repo.Location{Root: r.location.Root, WorkingDir: r.location.WorkingDir}.Inside(argument)
	return name, inside && argument != "-" && !isURL(argument)
}

// read returns the content of a file, of a URL, or of standard input for "-".
func (r *HelmRun) read(argument string) ([]byte, error) {
	if text, known := r.texts[argument]; known {
		return text, nil
	}

	text, err := r.readOnce(argument)
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = failed.Err // Its path is only the last element.
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", shownAs(argument), err)
	}
	if len(text) > values.TextLimit {
		return nil, fmt.Errorf("%s %w", shownAs(argument), &values.SizeError{})
	}

	r.texts[argument] = text
	return text, nil
}

//nolint:wrapcheck // read names the file
func (r *HelmRun) readOnce(argument string) ([]byte, error) {
	if isURL(argument) {
		return r.Helm.File(argument)
	}

	from := r.w.Stdin
	if argument != "-" {
		full := r.w.absolute(argument)
		file, err := r.w.DirFS(filepath.Dir(full)).Open(filepath.Base(full))
		if err != nil {
			return nil, err
		}
		defer func() { _ = file.Close() }()
		from = file
	}

	return io.ReadAll(io.LimitReader(from, values.TextLimit+1))
}

// inMemory returns a file system with some files. Of two with one name, the later one counts.
func inMemory(files []chart.File) fs.FS {
	out := fstest.MapFS{}
	for _, file := range files {
		out[file.Name] = &fstest.MapFile{Data: file.Data}
	}
	return &out // File systems are keys of caches, which a map cannot be.
}
