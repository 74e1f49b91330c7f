package repo

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// RootFile is a file or an overlay that nothing applies, and that has Applications or ApplicationSets.
type RootFile struct {
	// Name is that of the file, or of the overlay's kustomization file.
	Name    string
	Cluster string
	// Files are the file itself, or those that the overlay reads in its folder.
	Files []string

	objects []*Document
	// isParent says that it leads to further Applications.
	hasOwner, isOverlay, isParent bool
}

// RepeatedRoots returns the roots of Argo CD that only repeat others, and that nothing shows to be for another cluster.
func (r *Snapshot) RepeatedRoots() []RootFile {
	roots := r.rootFiles()
	rank := func(root RootFile) int {
		switch {
		case !r.mayBeCopy(root):
			return 0
		case convention.IsCopy(root.Name):
			return 3
		case convention.Bootstraps.In(root.Name):
			return 1
		}
		return 2
	}
	slices.SortStableFunc(roots, func(a, b RootFile) int {
		return cmp.Or(rank(a)-rank(b), len(b.objects)-len(a.objects))
	})
	var applied RootFile
	for _, d := range r.Documents {
		if d.AppliedBy() != nil && argocd.IsOwner(deploy.KindOf(&d.Unstructured)) {
			applied.objects = append(applied.objects, d)
		}
	}

	var copies, originals []RootFile
	for _, root := range roots {
		// If both are named so, "backup" is the name of an application.
		isOriginal := func(other RootFile) bool { return !convention.IsCopy(other.Name) && root.repeats(other) }
		repeats := func() bool {
			return slices.ContainsFunc(originals, isOriginal) || (convention.IsCopy(root.Name) && root.repeats(applied))
		}
		if r.mayBeCopy(root) && repeats() {
			copies = append(copies, root)
		} else {
			originals = append(originals, root)
		}
	}

	// A cluster with roots of its own is another one.
	return slices.DeleteFunc(copies, func(root RootFile) bool {
		hasOriginal := slices.ContainsFunc(originals, func(other RootFile) bool {
			return other.Cluster == root.Cluster && root.repeats(other)
		})
		hasOthers := slices.ContainsFunc(originals, func(other RootFile) bool { return other.Cluster == root.Cluster })
		return hasOthers && !hasOriginal && !convention.IsCopy(root.Name)
	})
}

// rootFiles returns them in the order of their names.
func (r *Snapshot) rootFiles() []RootFile {
	found := map[string]RootFile{}
	parents := map[string]bool{}
	for _, d := range r.Documents {
		isOwner := argocd.IsOwner(deploy.KindOf(&d.Unstructured))
		if by := d.AppliedBy(); by != nil {
			if isOwner || by.AppliedBy != nil {
				parents[by.EntryPoint()] = true
			}
			continue
		}

		name, inside := r.Inside(d.File)
		files := []string{name}
		if d.Built != nil && len(d.Built.Inputs) > 0 {
			name = d.Built.Inputs[0]
			inside = true
			files = d.Built.Inputs
		}
		if !inside {
			continue
		}

		root := found[name]
		root.Name, root.Cluster, root.Files, root.objects = name, d.Cluster, files, append(root.objects, d)
		root.hasOwner, root.isOverlay = root.hasOwner || isOwner, d.Built != nil && d.Built.Folder() != ""
		found[name] = root
	}

	maps.DeleteFunc(found, func(_ string, root RootFile) bool { return !root.hasOwner })
	out := make([]RootFile, 0, len(found))
	for _, name := range slices.Sorted(maps.Keys(found)) {
		root := found[name]
		root.isParent = parents[name]
		root.Files = slices.DeleteFunc(slices.Clone(root.Files), func(file string) bool {
			return !isWithin(file, path.Dir(name))
		})
		out = append(out, root)
	}

	return out
}

// mayBeCopy is false for what people repeat on purpose, for each of their clusters: Applications of
// workloads, overlays, and anything in the folder of an environment.
func (r *Snapshot) mayBeCopy(root RootFile) bool {
	if r.declares(root) {
		return false
	}
	isEnvironment := len(convention.EnvironmentsOf([]string{strings.TrimSuffix(root.Name, path.Ext(root.Name))})) > 0
	return !isEnvironment && (convention.IsCopy(root.Name) || (root.isParent && !root.isOverlay))
}

func (r *Snapshot) declares(root RootFile) bool {
	for _, cluster := range r.options.Clusters {
		if slices.ContainsFunc(cluster.Paths, func(entry string) bool {
			return isWithin(root.Name, path.Clean(entry))
		}) {
			return true
		}
	}
	return false
}

// repeats reports whether another root has all objects of this one.
func (f RootFile) repeats(other RootFile) bool {
	for _, d := range f.objects {
		isEqual := func(o *Document) bool {
			return o.GetName() == d.GetName() && memo.Sum(o.Object) == memo.Sum(d.Object)
		}
		if d.Problem != nil || !slices.ContainsFunc(other.objects, isEqual) {
			return false
		}
	}
	return true
}

func isWithin(name, dir string) bool { return dir == "." || strings.HasPrefix(name+"/", dir+"/") }
