package repo

import (
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// AppliedBy returns the owner of the document: the Flux Kustomization, ResourceSet or Argo CD Application that
// applies it. It returns nil if no owner is known.
func (d *Document) AppliedBy() *build.Resource {
	if d.Built != nil {
		return d.Built.AppliedBy
	}

	return d.appliedBy
}

// StartsFrom reports whether the document, or any owner above it, comes from the named folder. This lets ignore
// rules and --cluster select a cluster by a folder, which stays valid if the clusters are later grouped differently.
// If several Applications build one folder, a name such as "apps/web (web-prod)" selects the Application web-prod.
func (d *Document) StartsFrom(name string) bool {
	for resource := d.resourceOrOwner(); resource != nil; resource = resource.AppliedBy {
		folders := []string{resource.Folder()}
		wanted := name

		if owner := resource.AppliedBy; owner != nil {
			wanted = strings.TrimSuffix(name, " ("+owner.Unstructured().GetName()+")")
		} else if len(resource.Inputs) == 1 {
			// The outermost resource may be a plain file, and is then named by the folder of that file.
			folders = append(folders, path.Dir(resource.Inputs[0]))
		}

		if slices.ContainsFunc(folders, func(folder string) bool { return d.isFolderNamed(folder, wanted) }) {
			return true
		}
	}

	return false
}

// MayGenerate reports whether an ApplicationSet with unknown parameters may generate an Application for a folder.
func (r *Snapshot) MayGenerate(dir string) bool {
	return r.built.MayGenerate(dir)
}

// MayBeGenerated reports whether MayGenerate is true for any folder above a file, except the repository's root.
func (r *Snapshot) MayBeGenerated(file string) bool {
	for dir := path.Dir(file); dir != "." && dir != "/"; dir = path.Dir(dir) {
		if r.built.MayGenerate(dir) {
			return true
		}
	}

	return false
}

// ApplicationNotIncluding returns an Application that skips a file because its directory.include does not match
// the file. It returns nil if there is none.
func (r *Snapshot) ApplicationNotIncluding(name string) *build.Resource {
	return r.built.NotIncluded[name]
}

// ApplicationWithoutRecurse returns an Application that skips a file because directory.recurse is off, and the
// folder of its source. The Application is nil if there is none.
func (r *Snapshot) ApplicationWithoutRecurse(name string) (application *build.Resource, dir string) {
	return r.built.ApplicationWithoutRecurse(name)
}

// ClusterGuesses returns the paths of the Applications that were put into separate clusters, but may share one.
func (r *Snapshot) ClusterGuesses() build.ClusterGuesses {
	return r.built.Guesses
}

// resourceOrOwner returns the start of the document's chain of owners: its own resource if it was built, and its
// owner otherwise. It returns nil for a plain file that nothing applies.
func (d *Document) resourceOrOwner() *build.Resource {
	if d.Built != nil {
		return d.Built
	}

	return d.appliedBy
}

// isFolderNamed reports whether name is the path of a folder, or the name of a cluster that starts from the folder.
func (d *Document) isFolderNamed(folder, name string) bool {
	if folder == name {
		return true
	}

	return folder != "" && d.snapshot != nil && d.snapshot.built.ClusterNameOf(folder) == name
}
