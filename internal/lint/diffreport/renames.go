package diffreport

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// changeRenamed stands for a removed and an added object that differ only in their names.
const changeRenamed = "renamed"

// withRenamesFolded returns a copy of a diff that has one line for each hook or Job that only gets a new name.
// The JSON format keeps both objects, which is what a program finds in the cluster.
func withRenamesFolded(change *compare.Diff) *compare.Diff {
	folded := *change
	folded.Releases = slices.Clone(change.Releases)

	for i, release := range folded.Releases {
		var objects []compare.Object
		for _, object := range release.Objects {
			switch {
			case object.RenamedTo != "":
				object.Change = changeRenamed
				object.Name += " -> " + object.RenamedTo
				object.Fields = nil
				objects = append(objects, object)
			case object.RenamedFrom == "":
				objects = append(objects, object)
			}
		}
		folded.Releases[i].Objects = objects
	}

	return &folded
}
