package workspace

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"path"
	"strings"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func isURL(argument string) bool { return strings.Contains(argument, "://") }

// displayName returns the name under which the output shows a file argument of Helm, such as a value of --values.
// A URL is shown without its credentials and its query, which may be secret.
func displayName(argument string) string {
	if argument == "-" {
		return repo.StandardInput
	}

	argument = withoutSecretsScheme(argument)
	if !isURL(argument) {
		return argument
	}

	address, err := url.Parse(argument)
	if err != nil {
		return "URL"
	}
	return path.Join(address.Host, address.Path)
}

// snapshotName returns the name of a file argument in the repo.Snapshot of the release. Every argument has one, even
// a file outside the repository.
func (r *HelmRun) snapshotName(argument string) string {
	name, _ := r.location.Inside(displayName(argument))
	return name
}

// inRepository converts an argument into a path from the repository's root. inside is false for a file elsewhere, a
// URL and standard input.
func (r *HelmRun) inRepository(argument string) (name string, inside bool) {
	repository := repo.Location{Root: r.location.Root, WorkingDir: r.location.WorkingDir}
	name, inside = repository.Inside(argument)

	isFile := argument != "-" && !isURL(argument)
	return name, inside && isFile
}

// read returns the content of a file, of a URL, or of standard input for "-".
func (r *HelmRun) read(argument string) ([]byte, error) {
	if text, known := r.fileContents[argument]; known {
		return text, nil
	}

	text, err := r.readUncached(argument)
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		err = pathErr.Err // The error has only the base name of the file.
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", displayName(argument), err)
	}
	if len(text) > values.TextLimit {
		return nil, fmt.Errorf("%s %w", displayName(argument), &values.SizeError{})
	}

	r.fileContents[argument] = text
	return text, nil
}

func (r *HelmRun) readUncached(argument string) ([]byte, error) {
	if isURL(argument) {
		return r.Helm.File(argument)
	}

	return r.workspace.readArgument(argument, values.TextLimit+1)
}

// inMemory returns a file system that holds the files. If two have the same name, the later file wins.
func inMemory(files []chart.File) fs.FS {
	contents := fstest.MapFS{}
	for _, file := range files {
		contents[file.Name] = &fstest.MapFile{Data: file.Data}
	}
	return &contents // Caches use a file system as a key, and only a pointer to a map can be one.
}
