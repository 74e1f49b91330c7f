package build

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// start is where a build may begin: an overlay, or a Flux Kustomization in a file of its own.
type start struct {
	dir string
	// flux is nil for an overlay.
	flux *fluxKustomization
	// file holds the Flux Kustomization.
	file string
	// cluster is the folder it belongs to.
	cluster string

	// leads are the starts that its build includes, as far as the files tell.
	leads []*start
}

// find lists every place below a folder where a build may begin, and notes the objects that Kustomizations refer to.
func (r *run) find(ctx context.Context, dir string) error {
	err := fs.WalkDir(r.repository.files, dir, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case ctx.Err() != nil:
			return fmt.Errorf("stop at %s: %w", name, ctx.Err())
		case entry.IsDir():
			if name != dir && (strings.HasPrefix(entry.Name(), ".") || IsChart(r.repository.files, name)) {
				return fs.SkipDir
			}
			if r.repository.kustomizationFile(name) != "" {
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

// findObjects reads a file that may hold a Flux Kustomization or something that one refers to.
func (r *run) findObjects(name string) {
	source, err := r.repository.file(name)
	r.objects.injected = r.objects.injected || err == nil && bytes.Contains(source.text, []byte(injector))
	if err != nil || !slices.ContainsFunc([]string{"toolkit.fluxcd.io/", "source.extensions.fluxcd.io/", "ConfigMap", "Secret"},
		func(word string) bool { return bytes.Contains(source.text, []byte(word)) }) {
		return
	}
	roots, err := source.documents()
	if err != nil {
		return // the caller reads the file itself, and says what is wrong
	}
	for _, root := range roots {
		kind := text(root, "kind")
		flux := kind == "Kustomization" && strings.HasPrefix(text(root, "apiVersion"), fluxGroup)
		if !flux && !referable(kind) {
			continue
		}
		object, err := plainObject(root)
		if err != nil {
			continue
		}
		r.objects.add("", object)
		r.objects.add(r.relative(path.Dir(name)), object)
		if !flux {
			continue
		}
		origins := &resourceOrigins{marks: r.marks, documents: []*origin{{place: source.place(), at: root, value: root}}}
		k, err := readFlux(object, origins)
		if err != nil {
			r.unreadable = append(r.unreadable, k.unreadable(err))
			continue
		}
		r.starts = append(r.starts, &start{flux: k, file: name, cluster: r.relative(path.Dir(name))})
	}
}

// relative returns a folder as seen from the one that was asked for.
func (r *run) relative(dir string) string {
	best := ""
	for _, asked := range r.dirs {
		rest, below := strings.CutPrefix(dir+"/", asked+"/")
		if asked == "." {
			rest, below = dir, true
		}
		if rest = strings.TrimSuffix(rest, "/"); below && rest != "" && rest != "." && (best == "" || len(rest) < len(best)) {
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
		if s.flux == nil {
			overlays[s.dir] = s
		} else {
			r.inFile[s.file] = append(r.inFile[s.file], s)
		}
	}
	for _, s := range r.starts {
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("read the manifests: %w", err)
		}
		dir := s.dir
		if s.flux != nil {
			var reason string
			if dir, reason = r.sourceFolder(s.cluster, s.flux); reason != "" {
				continue
			}
			if strings.HasPrefix(s.file, dir+"/") {
				s.cluster = r.relative(dir)
			}
		}
		folders, _ := r.closure(r.folder(dir)) // an error is reported when the folder is built
		for _, f := range folders {
			if overlay := overlays[f.dir]; overlay != nil {
				s.leads = append(s.leads, overlay)
			}
			for _, name := range f.reads {
				s.leads = append(s.leads, r.inFile[name]...)
			}
		}
	}
	return nil
}

// roots returns the starts that no other one leads to. Of those that lead to each other, as Flux's own Kustomization and the
// folder it is in, one remains. Flux Kustomizations come first, then overlays that hold some.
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
	return slices.DeleteFunc(slices.Clone(r.starts), func(s *start) bool { return !isRoot[s] })
}

func (s *start) rank() int {
	switch {
	case s.flux != nil:
		return 0
	case slices.ContainsFunc(s.leads, func(other *start) bool { return other.flux != nil }):
		return 1
	default:
		return 2
	}
}
