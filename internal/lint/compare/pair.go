package compare

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// alignClusters recognises a cluster whose folder was renamed: it shares most of its objects with one that is new.
func alignClusters(base, head *side) {
	before, after := base.clusterSizes(), head.clusterSizes()
	base.renamed = map[string]string{}
	for _, old := range slices.Sorted(maps.Keys(before)) {
		if after[old] > 0 || old == "" {
			continue
		}
		shared, best := map[string]int{}, before[old]/2
		for _, n := range base.nodes {
			if n.entry.Cluster != old {
				continue
			}
			for _, other := range head.named[n.id] {
				name := other.entry.Cluster
				if shared[name]++; before[name] == 0 && name != "" && shared[name] > best {
					base.renamed[old], best = name, shared[name]
				}
			}
		}
		before[base.renamed[old]]++ // The name is taken.
	}
}

func (s *side) clusterSizes() map[string]int {
	sizes := map[string]int{}
	for _, n := range s.nodes {
		sizes[n.entry.Cluster]++
	}
	return sizes
}

// match links the items that have the same key, trying each key on those that are left.
func match[T comparable](before, after []T, link func(before, after T), keys ...func(T) string) {
	linked := map[T]bool{}
	for _, key := range keys {
		waiting := map[string][]T{}
		for _, item := range before {
			if !linked[item] {
				k := key(item)
				waiting[k] = append(waiting[k], item)
			}
		}
		for _, item := range after {
			if linked[item] {
				continue
			}
			if k := key(item); len(waiting[k]) > 0 {
				link(waiting[k][0], item)
				linked[waiting[k][0]], linked[item], waiting[k] = true, true, waiting[k][1:]
			}
		}
	}
}

func markSame(base, head *side) {
	match(base.releases, head.releases, func(a, b *release) { a.same, b.same, a.twin, b.twin = true, true, b, a },
		func(r *release) string { return r.signature + r.entry.Document.File },
		func(r *release) string { return r.signature })
}

// The keys of an object, from the least to the most specific. Owner and file only tell apart objects with one identity.
func (n *node) key() string {
	return fmt.Sprintf("%q %q %q %d", n.scope(), n.destination(), n.id, n.role)
}

func (n *node) keyWithOwner() string {
	if n.owner == nil {
		return n.key()
	}
	return n.key() + n.owner.keyWithOwner()
}

func (n *node) keyWithFile() string {
	if built := n.entry.Document.Built; built != nil {
		return n.keyWithOwner() + n.cluster() + built.BuiltBy
	}
	return n.keyWithOwner() + n.entry.Document.File
}

// pair finds the twin of each object and release.
func pair(base, head *side) {
	match(base.nodes, head.nodes, func(a, b *node) { a.twin, b.twin = b, a }, (*node).keyWithFile, (*node).keyWithOwner, (*node).key)
	changed := func(n *node) []*release {
		return slices.DeleteFunc(slices.Clone(n.installs), func(r *release) bool { return r.same })
	}
	for _, n := range head.nodes {
		if n.twin != nil && len(n.installs) > 0 {
			match(changed(n.twin), changed(n), func(a, b *release) { a.twin, b.twin = b, a },
				func(r *release) string { return r.chartName() + "/" + r.Key.Name }, (*release).chartName, func(*release) string { return "" })
		}
	}
	base.markUnknown()
	head.markUnknown()
}

func (r *release) chartName() string {
	switch {
	case r.Chart != nil:
		return r.Chart.Ref.Name
	case r.GitOps != nil:
		return r.GitOps.Chart.Name
	}
	return ""
}

// markUnknown marks the objects that the other revision lacks only because it could not be rendered or built.
func (s *side) markUnknown() {
	problems := s.other.ownProblems()
	builds, inputs := s.other.builds()
	for _, n := range s.nodes {
		switch {
		case n.twin != nil && (n.owner == nil || n.twin.owner != nil):
		case n.release != nil && n.release.twin != nil:
			n.unknown = n.release.twin.Rendered == nil
		case n.owner != nil && n.owner.twin != nil && n.owner.twin.unresolved():
			n.unknown = true
		case n.release == nil:
			n.unknown = slices.ContainsFunc(problems, n.hiddenBy) || n.owner == nil && n.adopted(builds, inputs)
		}
	}
}

// unresolved reports whether a resource may apply objects that this run does not have.
func (n *node) unresolved() bool {
	if n.release != nil && len(n.installs) == 0 {
		return true // Only the charts of a rendered resource are followed.
	}
	if slices.ContainsFunc(n.installs, func(r *release) bool { return r.Rendered == nil && !r.same }) {
		return true
	}
	for _, e := range n.checks {
		for _, f := range e.Findings {
			if f.Code == finding.NotBuilt || e.Release == nil && (f.Unchecked != "" || f.Severity == finding.Error && len(n.children()) == 0) {
				return true
			}
		}
	}
	return false
}

// ownProblems returns the files and builds that fail in this revision and not in the other.
func (s *side) ownProblems() []*repo.Document {
	shared := map[string]bool{}
	for _, d := range s.other.Snapshot.Documents {
		if d.Problem != nil {
			shared[d.Problem.File+d.Problem.Message] = true
		}
	}
	var out []*repo.Document
	for _, d := range s.Snapshot.Documents {
		if d.Problem != nil && !shared[d.Problem.File+d.Problem.Message] {
			out = append(out, d)
		}
	}
	return out
}

// hiddenBy reports whether a problem of the other revision concerns the file or build of a written object.
func (n *node) hiddenBy(failed *repo.Document) bool {
	d, problem := n.entry.Document, failed.Problem
	if n.owner != nil && n.apartFrom(failed.FailedBuild) {
		return false
	}
	if n.owner != nil && n.owner.twin != nil && n.owner.twin.entry.Document.Position("").File == problem.File {
		return true
	}
	name, _ := n.side.Snapshot.Inside(problem.File)
	return d.File == problem.File || d.Built != nil && (slices.Contains(d.Built.Inputs, name) || failed.FailedBuild == d.Built.BuiltBy)
}

// apartFrom reports whether a build is that of a resource which is none of the object's owners. Its problem stands at that resource,
// in a file that the build of the object may read too.
func (n *node) apartFrom(build string) bool {
	kind, name, _ := strings.Cut(build, " ")
	if !slices.Contains([]string{"Kustomization", "ResourceSet", "Application", "ApplicationSet"}, kind) {
		return false
	}
	for at := range n.chain() {
		if at.GetKind() == kind && at.id.name == path.Base(name) {
			return false
		}
	}
	built := n.entry.Document.Built
	return built == nil || built.BuiltBy != build
}

// builds returns the names of the builds and the files that they read.
func (s *side) builds() (names, inputs map[string]bool) {
	names, inputs = map[string]bool{}, map[string]bool{}
	seen := map[[2]string]bool{}
	for _, d := range s.Snapshot.Documents {
		if d.Built == nil || seen[[2]string{d.Cluster, d.Built.BuiltBy}] {
			continue
		}
		names[d.Built.BuiltBy], seen[[2]string{d.Cluster, d.Built.BuiltBy}] = true, true
		for _, name := range d.Built.Inputs {
			inputs[name] = true
		}
	}
	return names, inputs
}

// adopted reports whether an object without an owner is missing from the other revision only because a build or release uses its
// file there. Enabling an application does not remove its files.
func (n *node) adopted(builds, inputs map[string]bool) bool {
	d, other := n.entry.Document, n.side.other
	switch {
	case d.ChartFolder != "":
		return other.has(d.ChartFolder + "/Chart.yaml")
	case d.Built != nil:
		return !builds[d.Built.BuiltBy] && slices.ContainsFunc(d.Built.Inputs, func(name string) bool {
			return inputs[name] && path.Dir(name) == d.Built.BuiltBy
		})
	}
	name, _ := n.side.Snapshot.Inside(d.File)
	return inputs[name]
}

func (s *side) has(name string) bool {
	_, err := fs.Stat(s.Snapshot.Files, name)
	return err == nil
}
