package chart

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"io/fs"
	"path"

	"helm.sh/helm/v3/pkg/ignore"
)

// readFolder reads a chart folder as Helm does: what .helmignore names is left out, hidden files in templates too.
func readFolder(folder fs.FS, b *budget) ([]File, error) {
	rules, err := ignoreRules(folder, b.limits)
	if err != nil {
		return nil, err
	}
	r := folderReader{folder: folder, rules: rules, budget: b}
	if err := r.directory("."); err != nil {
		return nil, err
	}
	return sortFiles(r.files, b)
}

type folderReader struct {
	folder fs.FS
	rules  *ignore.Rules
	budget *budget
	files  []File
}

func (r *folderReader) directory(name string) error {
	entries, err := fs.ReadDir(r.folder, name)
	if err != nil {
		return problem(ErrUnreadable, "%q in it cannot be read: %v", name, err)
	}
	for _, entry := range entries {
		if err := r.entry(path.Join(name, entry.Name()), entry); err != nil {
			return err
		}
	}
	return nil
}

func (r *folderReader) entry(name string, entry fs.DirEntry) error {
	info, err := entry.Info()
	if err != nil {
		return problem(ErrUnreadable, "%q in it cannot be read: %v", name, err)
	}
	if info.Mode()&fs.ModeSymlink != 0 && r.budget.limits.FollowLinks && !r.rules.Ignore(name, info) {
		if info, err = fs.Stat(r.folder, name); err != nil {
			return problem(ErrNoFile, "the symbolic link %q in it is broken, circular or leads out of the repository", name)
		}
	}
	switch {
	case r.rules.Ignore(name, info):
		return nil
	case info.IsDir():
		// Directories count as well, so that links between them cannot make the walk endless.
		if err := cmp.Or(checkName(name, r.budget.limits.Name), r.budget.take(name, 0)); err != nil {
			return damaged(err)
		}
		return r.directory(name)
	}
	file, err := readFolderFile(r.folder, name, info, r.budget)
	r.files = append(r.files, file)
	return err
}

func readFolderFile(folder fs.FS, name string, info fs.FileInfo, b *budget) (File, error) {
	if err := checkName(name, b.limits.Name); err != nil {
		return File{}, err
	}
	if !info.Mode().IsRegular() {
		return File{}, problem(ErrNoFile, "it holds %q, which is a link or a device; only files and folders are allowed", name)
	}
	data, err := readLimited(folder, name, b.limits.File)
	if err != nil {
		return File{}, err
	}
	if err := b.take(name, int64(len(data))); err != nil {
		return File{}, err
	}
	return File{Name: name, Data: bytes.TrimPrefix(data, []byte(byteOrderMark))}, nil
}

// readLimited reads at most one byte more than the limit, so that the caller can tell a file that is too large.
func readLimited(from fs.FS, name string, limit int64) ([]byte, error) {
	f, err := from.Open(name)
	if err != nil {
		return nil, problem(ErrUnreadable, "%q cannot be opened: %v", name, err)
	}
	defer f.Close() //nolint:errcheck // opened for reading only
	data, err := io.ReadAll(io.LimitReader(f, limit+1))
	if err != nil {
		return nil, problem(ErrUnreadable, "%q cannot be read: %v", name, err)
	}
	return data, nil
}

func ignoreRules(folder fs.FS, limits Limits) (*ignore.Rules, error) {
	rules := ignore.Empty()
	_, err := fs.Stat(folder, ignore.HelmIgnore)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return nil, problem(ErrUnreadable, ".helmignore in it cannot be read: %v", err)
	default:
		text, err := readLimited(folder, ignore.HelmIgnore, limits.File)
		if err != nil {
			return nil, err
		}
		if rules, err = ignore.Parse(bytes.NewReader(text)); err != nil {
			return nil, problem(ErrUnreadable, ".helmignore in it is not understood: %v", err)
		}
	}
	rules.AddDefaults()
	return rules, nil
}
