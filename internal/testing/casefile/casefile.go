// Package casefile reads the small repositories of test/cases, whose README.md describes the format. A case is the
// archive NAME.txtar or the folder NAME, and its path is written without the extension.
package casefile

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/txtar"
)

const (
	extension = ".txtar"
	// noFinalNewline follows the name of a file that does not have the newline with which txtar ends every file.
	noFinalNewline = " (no final newline)"
)

// List returns the sorted paths of the cases in the folders that match a pattern.
func List(pattern string) ([]string, error) {
	entries, err := filepath.Glob(filepath.Join(pattern, "*"))
	if err != nil {
		return nil, fmt.Errorf("list the cases of %s: %w", pattern, err)
	}

	var paths []string
	for _, entry := range entries {
		if path, archived := strings.CutSuffix(entry, extension); archived || isFolder(path) {
			paths = append(paths, path)
		}
	}

	slices.Sort(paths)
	return slices.Compact(paths), nil
}

// Open returns the files of a case, with its case.json.
func Open(path string) (fs.FS, error) {
	archive, err := txtar.ParseFile(path + extension)
	switch {
	case errors.Is(err, fs.ErrNotExist) && isFolder(path):
		return os.DirFS(path), nil
	case err != nil:
		return nil, fmt.Errorf("open the case %s: %w", path, err)
	case isFolder(path):
		return nil, fmt.Errorf("the case %s is both an archive and a folder; keep one", path)
	}

	for i, file := range archive.Files {
		if name, marked := strings.CutSuffix(file.Name, noFinalNewline); marked {
			archive.Files[i] = txtar.File{Name: name, Data: bytes.TrimSuffix(file.Data, []byte("\n"))}
		}
	}

	files, err := txtar.FS(archive)
	if err != nil {
		return nil, fmt.Errorf("open the case %s: %w", path, err)
	}
	return files, nil
}

// Unpack writes the files of a case into a folder, which it creates if necessary. It overwrites no file.
func Unpack(path, folder string) error {
	files, err := Open(path)
	if err != nil {
		return err
	}
	if err := os.CopyFS(folder, files); err != nil {
		return fmt.Errorf("unpack the case %s: %w", path, err)
	}
	return nil
}

func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
