package repo

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo/argoinstall"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// buildOverlays builds the Kustomize overlays and the Flux Kustomizations below the paths that are
// directories. Of a path that is a kustomization file, it returns what has its charts.
func (r *Snapshot) buildOverlays(ctx context.Context, paths []string, files func() []argoFile) (*build.Result, error) {
	var dirs, single []string
	for _, p := range paths {
		name, ok := r.Inside(p)
		switch {
		case p == "-" || !ok || r.excludes(name):
		case isDir(r.dir(p)):
			dirs = append(dirs, name)
		default:
			single = append(single, name)
		}
	}

	r.dirs = dirs
	kustomize4 := sync.OnceValue(func() bool { return r.hasKustomize4(files()) })
	installed := sync.OnceValue(func() argoinstall.Kustomize { return r.kustomize(files) })
	kustomize57 := func(root string) (chosen, possible bool) {
		return installed() == argoinstall.Kustomize57 ||
			slices.Contains(r.options.kustomize57, root), installed() != argoinstall.Kustomize58
	}
	built, err := build.Build(ctx, r.Files, dirs, build.Options{
		Repositories: r.options.Repositories,
		Fetch:        r.options.Fetch,
		Clusters:     r.options.Clusters,
		Exclude:      r.options.Exclude,
		Files:        single,
		Cache:        r.options.Cache,
		ArgoCD:       r.controller,
		Rendered:     r.options.rendered,
		FormerRoots:  r.options.formerRoots,
		Charts:       r.options.charts,
		Kustomize57:  kustomize57,
		Kustomize4:   kustomize4,
	})
	if err != nil {
		return nil, fmt.Errorf("build the overlays: %w", err)
	}

	for _, name := range single {
		if charted, ok := build.ReadKustomizationWithCharts(r.Files, name, build.Options{
			Kustomize57: kustomize57,
			Kustomize4:  kustomize4,
		}); ok && !built.Consumed[name] {
			built.Resources = append(built.Resources, charted)
			built.Consumed[name] = true
		}
	}

	if ignored := slices.Sorted(maps.Keys(built.Ignored)); len(ignored) > 0 {
		r.logf(
			"skipped what .sourceignore or spec.ignore keeps from Flux: %q (%d in all)",
			r.DisplayPath(ignored[0]),
			len(ignored),
		)
	}

	return built, nil
}

// Gaps returns the parts of each cluster that were not built.
func (r *Snapshot) Gaps() []build.Gap { return r.built.Gaps }

// FilesOfOverlays returns all that the overlays at or below a path read.
func (r *Snapshot) FilesOfOverlays(name string) map[string]bool { return r.built.FilesOfOverlays(name) }

// MayGenerate reports whether an ApplicationSet may apply a folder, from parameters that are not known.
func (r *Snapshot) MayGenerate(dir string) bool { return r.built.MayGenerate(dir) }

// MayBeGenerated reports whether an ApplicationSet may apply a folder that holds a file, from
// parameters that are not known.
func (r *Snapshot) MayBeGenerated(file string) bool {
	for dir := path.Dir(file); dir != "." && dir != "/"; dir = path.Dir(dir) {
		if r.built.MayGenerate(dir) {
			return true
		}
	}
	return false
}

// ApplicationNotIncluding returns an Application whose directory.include leaves out a file of its folder, or nil.
func (r *Snapshot) ApplicationNotIncluding(name string) *build.Resource {
	return r.built.NotIncluded[name]
}

// ApplicationWithoutRecurse returns an Application that would read a file with directory.recurse, and its folder. It
// returns nil otherwise.
func (r *Snapshot) ApplicationWithoutRecurse(name string) (application *build.Resource, dir string) {
	return r.built.ApplicationWithoutRecurse(name)
}

// ClusterGuesses returns the Applications that may be in one cluster, and are not taken for that.
func (r *Snapshot) ClusterGuesses() build.ClusterGuesses { return r.built.Guesses }

// UnappliedFailures returns the overlays with an error that nothing applies, in a repository that
// applies something else. One at the top is named by its kustomization file, since its folder holds
// everything.
func (r *Snapshot) UnappliedFailures() []string {
	// clusters are those whose first overlay is applied: a root of Flux that does not build has no owner.
	clusters := map[string]bool{}
	managed := false
	for _, d := range r.Documents {
		if by := d.AppliedBy(); by != nil {
			managed, clusters[d.Cluster] = true, clusters[d.Cluster] || !argocd.IsOwner(deploy.KindIn(by.Object))
		}
	}

	if !managed {
		return nil
	}

	for _, declared := range r.options.Clusters {
		clusters[declared.Name] = true
	}

	delete(clusters, "")
	var out []string
	for _, p := range r.built.Problems {
		applied := func(g build.Gap) bool {
			if g.Name != p.Name {
				return false
			}
			hasApplier := g.Owner != nil || clusters[g.Cluster]
			mayBeGenerated := r.built.MayGenerate(p.Name) || r.built.MayGenerate(g.Cluster)
			return hasApplier || mayBeGenerated
		}
		files := konfig.RecognizedKustomizationFileNames()
		i := slices.IndexFunc(files, func(file string) bool {
			_, err := fs.Stat(r.Files, path.Join(p.Name, file))
			return err == nil
		})
		switch {
		case i < 0 || slices.ContainsFunc(r.built.Gaps, applied):
		case p.Name == ".":
			out = append(out, files[i])
		default:
			out = append(out, p.Name)
		}
	}

	slices.Sort(out)
	return slices.Compact(out)
}

// withoutBuilt leaves out the files that went into a build: what the cluster gets is its result.
func (r *Snapshot) withoutBuilt(sources []source, built *build.Result) []source {
	return slices.DeleteFunc(sources, func(s source) bool {
		name, ok := r.Inside(s.name)
		return ok && s.name != stdin && (built.Consumed[name] || r.excludes(name))
	})
}

// builtDocuments returns the resources that were built, and a document for each part that was not.
func (r *Snapshot) builtDocuments(built *build.Result) []*Document {
	out := make([]*Document, 0, len(built.Skipped)+len(built.Problems)+len(built.Resources))
	failed := func(name, file string, line int, fault finding.Fault) {
		out = append(out, &Document{
			File:        r.DisplayPath(file),
			Problem:     &Located{Position{r.DisplayPath(file), line, 1}, fault},
			FailedBuild: name,
			Suspects:    built.Suspects[build.Position{File: file, Line: line}],
		})
	}
	for _, s := range built.Skipped {
		fault := finding.Fault{
			Severity: finding.Warning,
			Code:     finding.NotBuilt,
			Message:  s.Name + " is not checked: " + s.Reason,
		}
		fault.Unchecked = finding.Cause(s.Cause)
		fault.Remedy = s.Remedy
		failed(s.Name, s.File, s.Line, fault)
	}

	for _, p := range built.Problems {
		fault := finding.Fault{Code: finding.ManifestInvalid, Message: p.Name + ": " + p.Message, Remedy: p.Remedy}
		failed(p.Name, p.File, p.Line, fault)
		out[len(out)-1].ofEnvFile = p.OfEnvFile
		out[len(out)-1].OfEmptyBase = p.OfEmptyBase
		out[len(out)-1].Problem.NotServed = p.NotServed
	}

	for i := range built.Resources {
		one := &built.Resources[i]
		out = append(out, &Document{
			Unstructured: unstructured.Unstructured{Object: one.Object},
			Built:        one,
			snapshot:     r,
			Cluster:      one.Cluster,
		})
	}

	return out
}

// StartsFrom reports whether a name is that of a folder which is built for a document or for one of
// its owners, or which holds its root. An ignore and --cluster may name a cluster by such a folder,
// and so outlive a change in how the roots are sorted into clusters. The form "FOLDER
// (APPLICATION)" chooses one of the Applications that build a folder.
func (d *Document) StartsFrom(name string) bool {
	for at := cmp.Or(d.Built, d.AppliedBy()); at != nil; at = at.AppliedBy {
		folders := []string{at.Folder()}
		if at.AppliedBy == nil && len(at.Inputs) == 1 {
			folders = append(folders, path.Dir(at.Inputs[0]))
		}

		wanted := name
		if at.AppliedBy != nil {
			wanted = strings.TrimSuffix(name, " ("+at.AppliedBy.Unstructured().GetName()+")")
		}

		isNamed := func(folder string) bool {
			return folder == wanted || (folder != "" && d.snapshot != nil && d.snapshot.built.ClusterNameOf(folder) == wanted)
		}
		if slices.ContainsFunc(folders, isNamed) {
			return true
		}
	}

	return false
}
