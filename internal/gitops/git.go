package gitops

import (
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// workTree returns the files of the repository that is being checked, nil in the webhook.
func workTree(facts Facts) fs.FS {
	tree, _ := facts.Repository("", "") // The tree is empty after an error.
	return tree.Files
}

// gitChart returns the chart in a folder of a Git repository, given the result of opening that.
func gitChart(tree remote.Tree, err error, folder string) Source {
	source := Source{Name: path.Base(folder), Path: folder}
	switch {
	case errors.Is(err, remote.ErrNoFiles) || errors.Is(err, argosource.ErrUndecided):
		source.Unresolved = err.Error()
	case err != nil:
		source.Unresolved, source.Cause, source.Remedy = err.Error(), remote.Cause, remote.Remedy(err)
		source.unavailable = !errors.Is(err, remote.ErrPinned)
		source.ByName = errors.Is(err, remote.ErrNotCloned) && !errors.Is(err, remote.ErrPinned)
	case (!exists(tree.Files, folder) && !tree.Lacks(folder)) || remote.EmptySubmodule(tree.Files, folder) != "":
		source.Unresolved = "folder " + tree.Label(folder) + " not found"
		source.Cause = remote.CauseNotCheckedOut
		source.Remedy = remote.RemedyCheckOut
	default:
		source.Files = tree.Files
		if tree.Key != "" {
			source.Label = tree.Label
		}
	}

	return source
}

// unread returns the paths of a source that is not available.
func (s Source) unread() []string {
	if !s.unavailable {
		return nil
	}
	out := []string{s.Path}
	for _, name := range s.ValuesFiles {
		out = append(out, relative(name))
	}
	return out
}

// unread returns the paths that a source may read from the checkout although they could not be
// opened. Of those with a placeholder, it returns the edited ones that match.
func (a application) unread(source argosource.Source) []string {
	own, _ := a.facts.Repository("", "") // The tree is empty after an error.
	var out []string
	for _, name := range a.unreadFiles(source) {
		if a.hasMark(name) {
			out = append(out, argosource.EditedValueFiles(own.Change, name)...)
		} else {
			out = append(out, name)
		}
	}

	switch {
	case source.Err == nil || errors.Is(source.Err, remote.ErrPinned):
	case a.hasMark(source.Dir):
		out = append(out, argosource.EditedCharts(own.Change, source.Dir)...)
		out = append(out, argosource.EditedOverrides(own.Change, source.Dir)...)
	case errors.Is(source.Err, argosource.ErrUndecided):
		out = append(out, source.Dir)
	}

	return out
}

// valueFileNames returns the files that a source takes values from, as they are written and without
// the scheme of helm-secrets.
func valueFileNames(source argosource.Source) []string {
	helm := fields(source.Spec).sub("helm")
	names := helm.texts("valueFiles")
	for _, parameter := range helm.maps("fileParameters") {
		names = append(names, parameter.text("path"))
	}
	for i, name := range names {
		if file, _, ok := secretsFile(name); ok {
			names[i] = file
		}
	}
	return names
}

// unreadFiles returns the values files of a source that lie in a repository which is not available.
func (a application) unreadFiles(source argosource.Source) []string {
	unavailable := func(err error) bool { return err != nil && !errors.Is(err, remote.ErrPinned) }
	var out []string
	for _, name := range valueFileNames(source) {
		ref, below, _ := strings.Cut(name, "/")
		name = source.Expand(a.resource.Object, name)
		i := slices.IndexFunc(a.sources, func(s argosource.Source) bool {
			return "$"+fields(s.Spec).text("ref") == ref
		})
		switch {
		case i >= 0:
			if _, err := a.sources[i].Repository(a.facts.Repository); unavailable(err) {
				out = append(out, relative(source.Expand(a.resource.Object, below)))
			}
		case !unavailable(source.Err):
		case path.IsAbs(name):
			out = append(out, relative(name))
		default:
			out = append(out, path.Join(source.Dir, name))
		}
	}

	return out
}

// label returns the name of one of the Files in findings.
func (s Source) label(file string) string {
	if s.Label == nil {
		return file
	}
	return s.Label(file)
}
