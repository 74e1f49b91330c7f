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

// gitChart returns the Source for a chart in a folder of a Git repository. tree and openErr are the results of opening
// that repository. If the folder cannot be read, the Source has no Files and its Unresolved field gives the reason.
func gitChart(tree remote.Tree, openErr error, folder string) Source {
	source := Source{Name: path.Base(folder), Path: folder}

	switch {
	case errors.Is(openErr, remote.ErrNoFiles), errors.Is(openErr, argosource.ErrUndecided):
		source.Unresolved = openErr.Error()
	case openErr != nil:
		source.Unresolved = openErr.Error()
		source.Cause = remote.Cause
		source.Remedy = remote.Remedy(openErr)
		source.unavailable = mayBeWorkTree(openErr)
		source.ByName = source.unavailable && errors.Is(openErr, remote.ErrNotCloned)
	case isNotCheckedOut(tree, folder):
		source.Unresolved = "folder " + tree.Label(folder) + " not found"
		source.Cause = remote.CauseNotCheckedOut
		source.Remedy = remote.RemedyCheckOut
	default:
		source.Files = tree.Files
		if tree.Key != "" { // Only files outside the work tree need a label.
			source.Label = tree.Label
		}
	}

	return source
}

// isNotCheckedOut reports whether a folder is absent locally although the repository may have it.
func isNotCheckedOut(tree remote.Tree, folder string) bool {
	mayExistRemotely := !exists(tree.Files, folder) && !tree.Lacks(folder)
	return mayExistRemotely || remote.EmptySubmodule(tree.Files, folder) != ""
}

// mayBeWorkTree reports whether a repository failed to open and may be the work tree under another URL.
// Local edits may then affect a release that could not be checked. They cannot affect a pinned revision.
func mayBeWorkTree(openErr error) bool {
	return openErr != nil && !errors.Is(openErr, remote.ErrPinned)
}

// workTree returns the files of the repository that is being checked. It returns nil in the webhook.
func workTree(facts Facts) fs.FS {
	tree, _ := facts.Repository("", "") // The tree is empty after an error.
	return tree.Files
}

// label returns the name under which findings show a file of the source.
func (s Source) label(file string) string {
	if s.Label == nil {
		return file
	}
	return s.Label(file)
}

// unread returns the chart folder and the values files of a source whose repository is not available.
func (s Source) unread() []string {
	if !s.unavailable {
		return nil
	}

	paths := []string{s.Path}
	for _, name := range s.ValuesFiles {
		paths = append(paths, relative(name))
	}
	return paths
}

// unread returns the paths that an Application's source may read from the work tree, but that could not be opened.
// A path with a placeholder (a mark) for an ApplicationSet parameter is replaced by the edited paths that match it.
func (a application) unread(source argosource.Source) []string {
	checkout, _ := a.facts.Repository("", "") // The tree is empty after an error.

	var paths []string
	for _, name := range a.unreadValueFiles(source) {
		if a.hasMark(name) {
			paths = append(paths, argosource.EditedValueFiles(checkout.Change, name)...)
		} else {
			paths = append(paths, name)
		}
	}

	if !mayBeWorkTree(source.Err) {
		return paths
	}

	if a.hasMark(source.Dir) {
		paths = append(paths, argosource.EditedCharts(checkout.Change, source.Dir)...)
		paths = append(paths, argosource.EditedOverrides(checkout.Change, source.Dir)...)
	} else if errors.Is(source.Err, argosource.ErrUndecided) {
		paths = append(paths, source.Dir)
	}

	return paths
}

// unreadValueFiles returns the values files of a source that are in unavailable repositories.
// Each path is relative to the root of its repository.
func (a application) unreadValueFiles(source argosource.Source) []string {
	var paths []string
	for _, name := range valueFileNames(source) {
		// A name such as $values/web.yaml is in the repository of the source with "ref: values".
		firstSegment, rest, _ := strings.Cut(name, "/")
		refIndex := slices.IndexFunc(a.sources, func(other argosource.Source) bool {
			return "$"+fields(other.Spec).text("ref") == firstSegment
		})
		if refIndex >= 0 {
			if _, err := a.sources[refIndex].Repository(a.facts.Repository); mayBeWorkTree(err) {
				paths = append(paths, relative(source.Expand(a.resource.Object, rest)))
			}
			continue
		}

		if !mayBeWorkTree(source.Err) {
			continue
		}

		expanded := source.Expand(a.resource.Object, name)
		if path.IsAbs(expanded) {
			paths = append(paths, relative(expanded))
		} else {
			paths = append(paths, path.Join(source.Dir, expanded))
		}
	}

	return paths
}

// valueFileNames returns the paths in helm.valueFiles and helm.fileParameters, without expanding their variables.
// A helm-secrets URL such as secrets://web.yaml is reduced to its path.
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
