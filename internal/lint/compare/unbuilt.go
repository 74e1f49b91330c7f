package compare

import (
	"path"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Unbuilt is a build that fails or is skipped in the base, and that the change may affect. What the cluster has from it is not known.
type Unbuilt struct {
	// Entry is that of the base, whose document has the problem.
	Entry *lint.Entry
	// Still says that the new revision has the same problem.
	Still bool
}

// UnbuiltInBase returns the builds that the change repairs or deletes, and those that it edits and leaves broken.
func (c *Comparison) UnbuiltInBase() []Unbuilt {
	type failure struct{ build, file string }
	inHead, seen := map[failure]bool{}, map[failure]bool{}
	for _, d := range c.Head.Snapshot.Documents {
		if d.FailedBuild != "" {
			inHead[failure{d.FailedBuild, d.Problem.File}] = true
		}
	}
	var out []Unbuilt
	for _, e := range c.Base.Entries {
		d := e.Document
		if d.FailedBuild == "" {
			continue
		}
		key := failure{d.FailedBuild, d.Problem.File}
		if !seen[key] && c.affects(d, inHead[key]) {
			out = append(out, Unbuilt{e, inHead[key]})
		}
		seen[key] = true
	}
	return out
}

// affects reports whether the change may delete something that a failed build of the base does not show.
func (c *Comparison) affects(failed *repo.Document, still bool) bool {
	if still && failed.Problem.Severity != finding.Error {
		return false // It is counted as not checked in the base either.
	}
	// An overlay with a missing file is built without it.
	var builders []*Node
	partial := false
	for _, n := range c.Base.Nodes {
		startsThere := tools.IsOwner(n.Kind) && n.sourcePath() == failed.FailedBuild
		if startsThere || n.Builds(failed.FailedBuild) {
			builders = append(builders, n)
		} else if !namesOwner(failed.FailedBuild) && n.builtFrom(failed.Problem.File) {
			partial, builders = true, append(builders, n.Owner)
		}
	}
	builders = slices.DeleteFunc(builders, func(n *Node) bool { return n == nil })
	if still {
		return !partial && slices.ContainsFunc(c.Base.foldersOf(failed, builders), c.editsFolder)
	}
	repaired, _ := c.Head.builds()
	return repaired[failed.FailedBuild] || slices.ContainsFunc(builders, func(n *Node) bool { return n.Counterpart != nil || n.Deletion() != nil })
}

// foldersOf returns the folders that a failed build is known to read: where it fails, and where it starts.
func (s *Side) foldersOf(failed *repo.Document, builders []*Node) []string {
	file, _ := s.Snapshot.Inside(failed.Problem.File)
	folders := make([]string, 1, 1+len(builders))
	folders[0] = path.Dir(file)
	for _, n := range builders {
		if n.Entry.Document.Position("").File == failed.Problem.File {
			folders[0] = "." // The problem stands at the resource, among others.
		}
		folders = append(folders, n.sourcePath())
	}
	return folders
}

// editsFolder is false for the root of the repository, which every change edits.
func (c *Comparison) editsFolder(folder string) bool {
	return folder != "." && !reflect.DeepEqual(folderContents(c.Base.Snapshot.Files, folder), folderContents(c.Head.Snapshot.Files, folder))
}
