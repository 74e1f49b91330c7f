package repo

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// RootFile is an entry point of Argo CD: a file or an overlay that has Applications or ApplicationSets, and that
// nothing in the repository applies.
type RootFile struct {
	// Name is the path of the file, or of the overlay's kustomization file.
	Name string
	// Cluster is the name of the cluster that the root was assigned to.
	Cluster string
	// Files lists the file itself, or the files that the overlay reads inside its own folder.
	Files []string

	// docs are all documents of the file or overlay.
	docs []*Document
	// isOverlay is false for a plain file.
	isOverlay bool
	// isAppOfApps is true if the root leads to further Applications.
	isAppOfApps bool
}

// Among roots with the same objects, the root with the lowest rank counts as the original.
const (
	rankNeverCopy = iota
	rankBootstrap
	rankOrdinary
	rankNamedLikeCopy
)

// RepeatedRoots returns the roots that only duplicate other roots, such as backup/root.yaml next to
// bootstrap/root.yaml. It leaves out a duplicate that seems to be meant for another cluster.
func (r *Snapshot) RepeatedRoots() []RootFile {
	// Visit likely originals first. Within a rank, larger roots come first, since a copy may be partial.
	roots := r.findRootFiles()
	slices.SortStableFunc(roots, func(a, b RootFile) int {
		return cmp.Or(cmp.Compare(r.rankRoot(a), r.rankRoot(b)), cmp.Compare(len(b.docs), len(a.docs)))
	})

	childApplications := r.findChildApplications()

	var copies, originals []RootFile
	for _, root := range roots {
		if r.mayBeCopy(root) && root.duplicatesAny(originals, childApplications) {
			copies = append(copies, root)
		} else {
			originals = append(originals, root)
		}
	}

	return slices.DeleteFunc(copies, func(root RootFile) bool { return root.isForAnotherCluster(originals) })
}

// findRootFiles returns all roots, sorted by name.
func (r *Snapshot) findRootFiles() []RootFile {
	candidates := r.groupUnappliedDocuments()
	appsOfApps := r.findAppsOfApps()

	roots := make([]RootFile, 0, len(candidates))
	for _, name := range slices.Sorted(maps.Keys(candidates)) {
		root := candidates[name]
		if !slices.ContainsFunc(root.docs, (*Document).isApplicationOrSet) {
			continue
		}

		root.isAppOfApps = appsOfApps[name]
		root.Files = slices.DeleteFunc(slices.Clone(root.Files), func(file string) bool {
			return !isWithin(file, path.Dir(name))
		})
		roots = append(roots, root)
	}

	return roots
}

// groupUnappliedDocuments groups the documents that nothing applies by their file or overlay.
func (r *Snapshot) groupUnappliedDocuments() map[string]RootFile {
	groups := map[string]RootFile{}
	for _, doc := range r.Documents {
		if doc.AppliedBy() != nil {
			continue
		}

		name, inside := r.declaringFile(doc)
		if !inside {
			continue
		}

		files := []string{name}
		if doc.Built != nil && len(doc.Built.Inputs) > 0 {
			files = doc.Built.Inputs
		}

		groups[name] = RootFile{
			Name:      name,
			Cluster:   doc.Cluster,
			Files:     files,
			docs:      append(groups[name].docs, doc),
			isOverlay: doc.Built != nil && doc.Built.Folder() != "",
		}
	}

	return groups
}

// findAppsOfApps returns the paths of the roots that apply or generate further Applications.
func (r *Snapshot) findAppsOfApps() map[string]bool {
	paths := map[string]bool{}
	for _, doc := range r.Documents {
		owner := doc.AppliedBy()
		if owner == nil {
			continue
		}
		if doc.isApplicationOrSet() || owner.AppliedBy != nil {
			paths[owner.EntryPoint()] = true
		}
	}

	return paths
}

// findChildApplications returns the Applications and ApplicationSets that another resource applies.
func (r *Snapshot) findChildApplications() []*Document {
	var children []*Document
	for _, doc := range r.Documents {
		if doc.AppliedBy() != nil && doc.isApplicationOrSet() {
			children = append(children, doc)
		}
	}

	return children
}

func (r *Snapshot) rankRoot(root RootFile) int {
	switch {
	case !r.mayBeCopy(root):
		return rankNeverCopy
	case convention.IsCopy(root.Name):
		return rankNamedLikeCopy
	case convention.Bootstraps.In(root.Name):
		return rankBootstrap
	default:
		return rankOrdinary
	}
}

// mayBeCopy is false for the roots that people repeat on purpose, once for each of their clusters.
func (r *Snapshot) mayBeCopy(root RootFile) bool {
	if r.isInDeclaredCluster(root.Name) {
		return false
	}

	// Both prod/root.yaml and root-prod.yaml belong to an environment.
	withoutExtension := strings.TrimSuffix(root.Name, path.Ext(root.Name))
	if len(convention.EnvironmentsOf([]string{withoutExtension})) > 0 {
		return false
	}

	// Overlays and the Applications of workloads only count as copies if their name says so.
	isPlainAppOfApps := root.isAppOfApps && !root.isOverlay

	return isPlainAppOfApps || convention.IsCopy(root.Name)
}

// isInDeclaredCluster reports whether a file is within a path that the user has listed for a cluster.
func (r *Snapshot) isInDeclaredCluster(file string) bool {
	for _, cluster := range r.options.Clusters {
		for _, clusterPath := range cluster.Paths {
			if isWithin(file, path.Clean(clusterPath)) {
				return true
			}
		}
	}

	return false
}

// duplicatesAny reports whether one of the originals has all objects of the root.
// A root that is named like a copy may also duplicate child Applications.
func (f RootFile) duplicatesAny(originals []RootFile, childApplications []*Document) bool {
	for _, original := range originals {
		// If the original is named like a copy too, a word such as "backup" is the name of an application.
		if !convention.IsCopy(original.Name) && f.isSubsetOf(original.docs) {
			return true
		}
	}

	return convention.IsCopy(f.Name) && f.isSubsetOf(childApplications)
}

// isForAnotherCluster reports whether a duplicate belongs to a real second cluster: a cluster that has roots of its
// own, none of which is the duplicate's original. It is false for a root that is named like a copy.
func (f RootFile) isForAnotherCluster(originals []RootFile) bool {
	if convention.IsCopy(f.Name) {
		return false
	}

	hasOwnRoots := false
	for _, original := range originals {
		if original.Cluster != f.Cluster {
			continue
		}
		if f.isSubsetOf(original.docs) {
			return false
		}

		hasOwnRoots = true
	}

	return hasOwnRoots
}

// isSubsetOf reports whether every document of the root is readable and has an equal object among others.
func (f RootFile) isSubsetOf(others []*Document) bool {
	for _, doc := range f.docs {
		// Comparing the names first avoids most of the hashing.
		isEqual := func(other *Document) bool {
			return other.GetName() == doc.GetName() && memo.Sum(other.Object) == memo.Sum(doc.Object)
		}
		if doc.Problem != nil || !slices.ContainsFunc(others, isEqual) {
			return false
		}
	}

	return true
}

// isWithin reports whether a path is dir itself or lies below dir.
func isWithin(name, dir string) bool {
	return dir == "." || strings.HasPrefix(name+"/", dir+"/")
}
