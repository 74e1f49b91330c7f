package repo

import (
	"io/fs"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// CopiedRoots finds files that only duplicate root Applications, such as root-old.yaml next to root.yaml.
// A root is an Argo CD Application or ApplicationSet that nothing in the repository applies, so adding or deleting
// a copy of it changes nothing in a cluster.
//
// It returns the sorted copies that are missing from the other revision, and whose originals are in both revisions.
func (r *Snapshot) CopiedRoots(other *Snapshot) []string {
	originals := map[memo.Digest]bool{}
	candidates := map[string][]memo.Digest{}
	hasOtherContent := map[string]bool{}

	for _, doc := range r.Documents {
		file, inside := r.declaringFile(doc)
		isApplication := doc.isApplicationOrSet()

		// A file that is built or applied, or that holds other kinds, is more than a copy.
		if !isApplication || doc.Built != nil || doc.AppliedBy() != nil {
			hasOtherContent[file] = true
		}
		if !inside || !isApplication {
			continue
		}

		digest := memo.Sum(doc.Object)
		if other.hasPath(file) {
			originals[digest] = true
		} else {
			candidates[file] = append(candidates[file], digest)
		}
	}

	hasNoOriginal := func(digest memo.Digest) bool { return !originals[digest] }

	var copies []string
	for file, digests := range candidates {
		if !hasOtherContent[file] && !slices.ContainsFunc(digests, hasNoOriginal) {
			copies = append(copies, file)
		}
	}
	slices.Sort(copies)

	return copies
}

// declaringFile returns the path of a document's file, and whether that file is inside the repository.
// For a built document it returns the first input of the build, such as the overlay's kustomization file.
func (r *Snapshot) declaringFile(doc *Document) (name string, inside bool) {
	if doc.Built != nil && len(doc.Built.Inputs) > 0 {
		return doc.Built.Inputs[0], true
	}

	return r.Inside(doc.File)
}

// hasPath reports whether a file or folder exists in the snapshot's revision.
func (r *Snapshot) hasPath(name string) bool {
	_, err := fs.Stat(r.Files, name)

	return err == nil
}

// isApplicationOrSet reports whether the document is an Argo CD Application or ApplicationSet.
func (d *Document) isApplicationOrSet() bool {
	return argocd.IsOwner(deploy.KindOf(&d.Unstructured))
}
