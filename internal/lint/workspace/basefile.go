package workspace

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/lint/exported"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// maxBaseFileSize is far more than a cluster returns for the resources of one file.
const maxBaseFileSize = 64 << 20

// isBaseFile reports whether --base names standard input or an existing file, which may be a pipe.
func (w *Workspace) isBaseFile() bool {
	full := w.absolute(w.Base)
	info, err := fs.Stat(w.DirFS(filepath.Dir(full)), filepath.Base(full))
	return w.Base == "-" || err == nil && !info.IsDir()
}

// openBaseFile handles "--base old.yaml new.yaml". The base is the work tree with the old content in place of the new.
func (w *Workspace) openBaseFile(paths []string) (fs.FS, error) {
	if len(paths) != 1 || w.isDir(paths[0]) {
		return nil, fmt.Errorf(
			"%s is compared with one file, so name exactly one: the edited file",
			displayName(w.Base),
		)
	}

	text, err := w.readBaseFile()
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", displayName(w.Base), err)
	}
	resources, err := parseBaseFile(text, displayName(w.Base))
	if err != nil {
		return nil, err
	}

	if slices.ContainsFunc(resources, exported.Is) {
		if text, err = w.asApplied(resources, paths[0]); err != nil {
			return nil, err
		}
	}

	// Outside of a repository and of the working directory, the root would be the file itself.
	if edited := w.absolute(paths[0]); w.locate(paths).Root == edited {
		w.rootDir = filepath.Dir(edited)
	}

	location := w.locate(paths)
	name, _ := location.Inside(paths[0])
	replacement := inMemory([]chart.File{{Name: name, Data: text}})
	return &replacedFile{tree: w.openRoot(location.Root), name: name, replacement: replacement}, nil
}

func (w *Workspace) readBaseFile() ([]byte, error) {
	text, err := w.readArgument(w.Base, maxBaseFileSize+1)
	switch {
	case err != nil:
		return nil, err
	case len(text) > maxBaseFileSize:
		return nil, fmt.Errorf("it is larger than %d MiB", maxBaseFileSize>>20)
	case len(bytes.TrimSpace(text)) == 0:
		return nil, errors.New("it is empty; check that the command which writes it succeeds")
	}
	return text, nil
}

// readArgument reads up to limit bytes of a file of the command line, or of standard input for "-".
//
//nolint:wrapcheck // The callers name the file.
func (w *Workspace) readArgument(argument string, limit int64) ([]byte, error) {
	source := w.Stdin
	if argument != "-" {
		full := w.absolute(argument)
		file, err := w.DirFS(filepath.Dir(full)).Open(filepath.Base(full))
		if err != nil {
			return nil, err
		}
		defer func() { _ = file.Close() }()
		source = file
	}

	return io.ReadAll(io.LimitReader(source, limit))
}

// parseBaseFile returns the documents of a base. A base without any would make every resource look new.
func parseBaseFile(text []byte, name string) ([]*unstructured.Unstructured, error) {
	documents, err := repo.Read([]string{"-"}, repo.Options{Stdin: bytes.NewReader(text)})
	if err != nil {
		return nil, err
	}

	var resources []*unstructured.Unstructured
	for _, document := range documents {
		if problem := document.Problem; problem != nil {
			return nil, fmt.Errorf("%s:%d: %s", name, problem.Position.Line, problem.Text())
		}
		if len(document.Object) > 0 {
			resources = append(resources, &document.Unstructured)
		}
	}

	if len(resources) == 0 {
		return nil, fmt.Errorf("%s has no resource; pass the output of kubectl get with -o yaml", name)
	}
	return resources, nil
}
