package build

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// start is where a build may begin: an overlay, or a resource in a file that applies others.
type start struct {
	dir string
	// resource is nil for an overlay, and flux for all but a Flux Kustomization.
	resource *Resource
	flux     *fluxKustomization
	// file holds the resource.
	file string
	// cluster is the folder it belongs to.
	cluster string
	// applies is the folder that a Flux Kustomization applies, and whole that of a cluster which is
	// built in place of the start.
	applies, whole string
	// standsAlone marks the bootstrap Kustomization of a cluster whose folder another Flux Kustomization applies too.
	standsAlone bool

	// leads are the starts that its build includes, as far as the files tell.
	leads []*start
}

// name is the file of the resource, or the folder of the overlay.
func (s *start) name() string { return cmp.Or(s.file, s.dir) }

// find lists every place below a folder where a build may begin, and notes the objects that Kustomizations refer to.
func (r *run) find(ctx context.Context, dir string) error {
	err := fs.WalkDir(r.repository.files, dir, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case ctx.Err() != nil:
			return fmt.Errorf("stop at %s: %w", name, ctx.Err())
		case r.options.Exclude(name) && entry.IsDir():
			return fs.SkipDir
		case r.options.Exclude(name):
		case entry.IsDir():
			if name != dir && (strings.HasPrefix(entry.Name(), ".") || IsChart(r.repository.files, name)) {
				return fs.SkipDir
			}
			if file := r.repository.kustomizationFile(name); file != "" && !r.options.Exclude(file) {
				r.starts = append(r.starts, &start{dir: name, cluster: r.relative(name)})
			}
		case isYAML(name):
			r.findObjects(name)
		}

		return nil
	})
	if err != nil {
		return fmt.Errorf("read the manifests of %s: %w", dir, err)
	}

	return nil
}

// MayApply reports whether something below a directory, and outside some of its folders, may apply
// or build on what those hold.
func MayApply(ctx context.Context, files fs.FS, dir string, folders []string, exclude func(name string) bool) bool {
	r := newRun(files, Options{Exclude: func(name string) bool {
		return exclude(name) || slices.Contains(folders, name)
	}})
	if r.find(ctx, dir) != nil {
		return false
	}

	isInside := func(name string) bool {
		return slices.ContainsFunc(folders, func(folder string) bool { return isBelow(name, folder) })
	}
	return slices.ContainsFunc(r.starts, func(s *start) bool {
		if s.resource != nil {
			return true
		}
		f := r.folder(s.dir)
		return slices.ContainsFunc(slices.Concat(f.bases, f.reads), isInside)
	})
}

// findObjects reads a file that may hold a resource that applies others, or something that one refers to.
func (r *run) findObjects(name string) {
	source, err := r.repository.file(name)
	if err != nil || convention.IsBuildOutput(name, source.text) {
		return
	}

	content := UTF8(source.text)
	has := func(word string) bool { return bytes.Contains(content, []byte(word)) }
	r.objects.injected = r.objects.injected || has(injector)
	r.objects.sopsPlugin = r.objects.sopsPlugin || (has("discover:") && has("sops"))
	if has(".fluxcd.io/") || has(flux.GroupOperator+"/") {
		r.fluxFiles = append(r.fluxFiles, name)
	} else if !has(argocd.Group+"/v") && !mayHaveConfigMapOrSecret(content) {
		return
	}

	cluster := r.relative(path.Dir(name))
	wanted := func(apiVersion, kind string) bool { return referable(kind) || appliesOthers(apiVersion, kind) }
	hasNone := func(roots []*nodes.Node) bool {
		if len(itemsOf(roots, wanted)) == 0 {
			return true
		}
		_, _ = source.cache.documents.Get(source.digest, func() ([]*nodes.Node, error) {
			return roots, nil
		}) // They are needed next.
		return false
	}
	if source.holds("nothing that applies or is referred to", hasNone) {
		return
	}

	for _, found := range source.objects(wanted) {
		if !convention.Samples.In(path.Dir(name)) || !r.objects.has(found.object) {
			r.objects.add("", found.object)
		}

		r.objects.add(cluster, found.object)
		if referable(values.StringAt(found.object, "kind")) {
			continue
		}

		s := &start{
			resource: &Resource{Object: found.object, Inputs: []string{name}, origins: found.origins},
			file:     name,
			cluster:  cluster,
		}
		if isFluxKustomization(found.object) {
			if s.flux, err = readFlux(s.resource); err != nil {
				r.unreadable = append(r.unreadable, s.flux.unreadable(err))
				continue
			}
		}

		r.starts = append(r.starts, s)
	}
}

// writtenKind captures the value of a key "kind". It is empty for one that only a parser can tell, such as an alias.
var writtenKind = regexp.MustCompile(`kind["']?\s*:[\s"']*(\w*)`)

// mayHaveConfigMapOrSecret saves the parsing of large CRDs, which have those words only in their descriptions.
func mayHaveConfigMapOrSecret(content []byte) bool {
	if !bytes.Contains(content, []byte("ConfigMap")) && !bytes.Contains(content, []byte("Secret")) {
		return false
	}
	return slices.ContainsFunc(writtenKind.FindAllSubmatch(content, -1), func(match [][]byte) bool {
		return len(match[1]) == 0 || referable(string(match[1]))
	})
}

// dropPatches removes the starts that only look like resources.
func (r *run) dropPatches() {
	for _, s := range r.starts {
		if s.resource == nil {
			_, _ = r.closure(r.folder(s.dir)) // An error is reported when the folder is built.
		}
	}
	patches := r.patchFiles()
	r.starts = slices.DeleteFunc(r.starts, func(s *start) bool {
		return patches[s.file] || (s.flux != nil && s.flux.Spec.SourceRef.Name == "")
	})
}

// patchFiles returns the files that overlays use as patches and never as resources.
func (p *planner) patchFiles() map[string]bool {
	out := map[string]bool{}
	for _, f := range p.folders {
		for _, name := range f.patchFiles {
			out[name] = true
		}
	}
	for _, f := range p.folders {
		for _, name := range f.entries {
			delete(out, name)
		}
	}
	return out
}

// relative returns a folder as seen from the one that was asked for.
func (r *run) relative(dir string) string {
	best := ""
	for _, asked := range r.dirs {
		rest, below := strings.CutPrefix(dir+"/", asked+"/")
		if asked == "." {
			rest = dir
			below = true
		}
		rest = strings.TrimSuffix(rest, "/")
		if below && rest != "" && rest != "." && (best == "" || len(rest) < len(best)) {
			best = rest
		}
	}

	if best == "" {
		return path.Base(dir)
	}

	return best
}

// outline finds out which starts the build of each one includes.
func (r *run) outline(ctx context.Context) error {
	overlays := map[string]*start{}
	for _, s := range r.starts {
		if s.resource == nil {
			overlays[s.dir] = s
		} else {
			r.inFile[s.file] = append(r.inFile[s.file], s)
		}
	}

	for _, s := range r.starts {
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("read the manifests: %w", err)
		}
		for _, f := range r.foldersOf(s) {
			if overlay := overlays[f.dir]; overlay != nil {
				s.leads = append(s.leads, overlay)
			}
			for _, name := range f.reads {
				s.leads = append(s.leads, r.inFile[name]...)
			}
		}
	}

	for _, s := range r.starts {
		for _, lead := range s.leads {
			lead.standsAlone = lead.standsAlone || s.pointsAtClusterOf(lead)
		}
	}

	return nil
}

// foldersOf returns the folders that a start builds, as far as its file tells.
func (r *run) foldersOf(s *start) []*folder {
	from := location{dir: s.dir}
	if s.flux != nil {
		var stop *obstacle
		from, stop = r.sourceFolder(s.cluster, s.flux)
		if stop != nil {
			return nil
		}
		s.applies = from.dir
		if strings.HasPrefix(s.file, from.dir+"/") {
			s.cluster = r.relative(from.dir)
		}
	} else if s.resource != nil {
		return nil
	}

	folders, _ := r.closure(r.sourced(from)) // An error is reported when the folder is built.
	return folders
}

// roots returns the starts that no other one leads to. Of those that lead to each other, as Flux's
// own Kustomization and the folder it is in, one remains. Resources come first, then overlays that
// hold some. One that stands alone is always a root.
func (r *run) roots() []*start {
	slices.SortStableFunc(r.starts, func(a, b *start) int { return a.rank() - b.rank() })
	visited := map[*start]bool{}
	var finished []*start
	var visit func(s *start)
	visit = func(s *start) {
		if visited[s] {
			return
		}
		visited[s] = true
		for _, other := range s.leads {
			visit(other)
		}
		finished = append(finished, s)
	}
	for _, s := range r.starts {
		visit(s)
	}

	// What finished last is led to by nothing that finished before it, but by starts that it leads to itself.
	clear(visited)
	isRoot := map[*start]bool{}
	for _, s := range slices.Backward(slices.Clone(finished)) {
		isRoot[s] = !visited[s]
		visit(s)
	}

	return slices.DeleteFunc(slices.Clone(r.starts), func(s *start) bool { return !isRoot[s] && !s.standsAlone })
}

func (s *start) rank() int {
	switch {
	case s.resource != nil:
		return 0
	case slices.ContainsFunc(s.leads, func(other *start) bool { return other.resource != nil }):
		return 1
	default:
		return 2
	}
}
