package gitops

import (
	"errors"
	"io/fs"
	"path"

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
		source.ByName = errors.Is(err, remote.ErrNotCloned) && !errors.Is(err, remote.ErrPinned)
	case !exists(tree.Files, folder) && !tree.Lacks(folder) || remote.EmptySubmodule(tree.Files, folder) != "":
		source.Unresolved, source.Cause, source.Remedy = "folder "+tree.Label(folder)+" not found", remote.CauseNotCheckedOut, remote.RemedyCheckOut
	default:
		source.Files = tree.Files
		if tree.Key != "" {
			source.Label = tree.Label
		}
	}
	return source
}

// label returns the name of one of the Files in findings.
func (s Source) label(file string) string {
	if s.Label == nil {
		return file
	}
	return s.Label(file)
}
