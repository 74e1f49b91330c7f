package build

import (
	"cmp"
	"slices"
	"sync"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// resourceOrigins tells where the fields of one resource were written.
type resourceOrigins struct {
	// build is the build the resource came from, nil for one that was read from a file.
	build *markedBuild
	// number is the place of the resource among the count resources of the build; kind and name are those of its file.
	number, count int
	kind, name    string

	// derived replaces all else for a resource that is made from the fields of others.
	derived func(values.Path) *origin

	searched, loaded sync.Once
	// own and patches are the result of findSources.
	own     *origin
	patches patchDocuments
	// marked is the resource as the marked build gave it, nil if that build failed.
	marked map[string]any
	// documents are those of the same kind and name in the files of the build, patches last. They stand in for marks.
	documents []*origin
}

// markedBuild repeats a build with marks. It runs when the position of a field is asked for that a patch may have set.
type markedBuild struct {
	planner   *planner
	root      *folder
	folders   []*folder
	done      sync.Once
	resources []resource
	// marks are those of its texts, by their id.
	marks map[string]*marks

	examined    sync.Once
	movesValues bool
}

func (b *markedBuild) run() {
	if found, err := b.planner.repository.cache.build(b.root, b.folders, withMarks); err == nil {
		b.resources = found
	}
	b.marks = map[string]*marks{}
	for _, f := range b.folders {
		for _, c := range f.copied {
			if c.marks != nil {
				b.marks[c.marks.id] = c.marks
			}
		}
	}
}

// load takes the resource from the marked build.
func (r *resourceOrigins) load() {
	b := r.build
	b.done.Do(b.run)
	if len(b.resources) == r.count && b.resources[r.number].kind == r.kind {
		r.marked = b.resources[r.number].object
		return
	}
	r.documents = b.documents(r.kind, r.name)
}

// documents returns the documents of a build that have a kind and a name, those of its bases first.
func (b *markedBuild) documents(kind, name string) []*origin {
	b.planner.lock.Lock()
	defer b.planner.lock.Unlock()
	var out []*origin
	for _, f := range slices.Backward(b.folders) {
		for _, file := range f.reads {
			source, err := b.planner.repository.file(file)
			if err != nil {
				continue
			}
			for _, root := range source.roots() {
				if text(root, "kind") == kind && text(root, "metadata", "name") == name {
					out = append(out, &origin{place: source.place(), at: root, value: root})
				}
			}
		}
	}
	return out
}

func (r *resourceOrigins) position(path values.Path) (Position, bool) {
	if o := r.origin(path); o != nil {
		return o.position(), true
	}
	return Position{}, false
}

// origin returns where a field or its nearest ancestor was written, nil if nothing is known of the resource.
func (r *resourceOrigins) origin(path values.Path) *origin {
	if r == nil {
		return nil
	}
	if r.derived != nil {
		return r.derived(path)
	}
	if r.build != nil {
		if o := r.unpatched(path); o != nil {
			return o
		}
	}
	return r.byMarks(path)
}

// byMarks is origin without its shortcut.
func (r *resourceOrigins) byMarks(path values.Path) *origin {
	if r.build != nil {
		r.loaded.Do(r.load)
	}
	for length := len(path); length >= 0 && r.marked != nil; length-- {
		if o, ok := r.find(path[:length]); ok {
			return o.descend(path[length:])
		}
	}
	if len(r.documents) == 0 {
		return nil
	}
	return r.written(path)
}

// find returns the origin of the value at a path that is part of the marked resource.
func (r *resourceOrigins) find(path values.Path) (*origin, bool) {
	if text, ok := r.marked[originKey].(string); ok && len(path) == 0 {
		if m, ok := findMark(text, r.build.marks); ok && m.origin() != nil {
			return m.origin(), true
		}
	}
	value, ok := values.Lookup(r.marked, path)
	if !ok {
		return nil, false
	}
	type leaf struct {
		mark
		below values.Path
	}
	var marked []leaf
	for below, text := range values.All[string](value, nil) {
		if m, ok := findMark(text, r.build.marks); ok {
			marked = append(marked, leaf{m, slices.Clone(below)})
		}
	}
	slices.SortFunc(marked, func(a, b leaf) int { return cmp.Or(compareMarks(a.mark, b.mark), slices.Compare(a.below, b.below)) })
	for _, l := range marked {
		if l.origin() == nil {
			continue
		}
		if o, ok := l.origin().ancestor(l.below); ok && (o.key == "" || len(path) > 0 && o.key == path[len(path)-1]) {
			return o, true
		}
	}
	return nil, false
}

// written returns the last document that has the whole path, or else the deepest that any has.
func (r *resourceOrigins) written(path values.Path) *origin {
	best, depth := r.documents[0], -1
	for _, document := range r.documents {
		o := document.descend(path)
		reached := 0
		for at := o; at != document; at = at.parent {
			reached++
		}
		if reached > depth || reached == len(path) {
			best, depth = o, reached
		}
	}
	return best
}

// writtenIn returns the origins of a resource that stands in a file as it is.
func writtenIn(at place, root *nodes.Node) *resourceOrigins {
	return &resourceOrigins{documents: []*origin{{place: at, at: root, value: root}}}
}

// below returns the origins of a resource whose template is a field of this one.
func (r *resourceOrigins) below(field ...string) *resourceOrigins {
	return &resourceOrigins{derived: func(path values.Path) *origin { return r.origin(slices.Concat(field, path)) }}
}
