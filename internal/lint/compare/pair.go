package compare

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// alignClusters recognises a cluster whose folder was renamed: it shares most of its objects with one that is new.
func alignClusters(base, head *Side) {
	before, after := base.clusterSizes(), head.clusterSizes()
	base.renamed = map[string]string{}
	for _, n := range base.Nodes { // A root that stays in its file tells, also beside a copy with the same objects.
		old := n.Entry.Cluster
		if n.Owner != nil || !tools.IsOwner(n.Kind) || after[old] > 0 || old == "" || base.renamed[old] != "" {
			continue
		}
		for _, other := range head.Named[n.ID] {
			name := other.Entry.Cluster
			if before[name] == 0 && name != "" && other.Owner == nil && other.rootFile() == n.rootFile() {
				base.renamed[old] = name
				before[name]++ // The name is taken.
				break
			}
		}
	}
	for _, old := range slices.Sorted(maps.Keys(before)) {
		if after[old] > 0 || old == "" || base.renamed[old] != "" {
			continue
		}
		shared, best := map[string]int{}, before[old]/2
		for _, n := range base.Nodes {
			if n.Entry.Cluster != old {
				continue
			}
			for _, other := range head.Named[n.ID] {
				name := other.Entry.Cluster
				if shared[name]++; before[name] == 0 && name != "" && shared[name] > best {
					base.renamed[old], best = name, shared[name]
				}
			}
		}
		before[base.renamed[old]]++ // The name is taken.
	}
}

// rootFile returns the file of a resource that nothing applies, or the first one of its build.
func (n *Node) rootFile() string {
	if built := n.Entry.Document.Built; built != nil && len(built.Inputs) > 0 {
		return n.Side.Snapshot.Display(built.Inputs[0])
	}
	return n.Entry.Document.File
}

func (s *Side) clusterSizes() map[string]int {
	sizes := map[string]int{}
	for _, n := range s.Nodes {
		sizes[n.Entry.Cluster]++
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

func markSame(base, head *Side) {
	match(base.Releases, head.Releases, func(a, b *ReleaseNode) {
		a.Same, b.Same, a.Edited, b.Edited = true, true, false, false
		a.Counterpart, b.Counterpart = b, a
	},
		func(r *ReleaseNode) string { return r.signature.String() + r.Entry.Document.File },
		func(r *ReleaseNode) string { return r.signature.String() })
}

// key identifies an object in both revisions.
func (n *Node) key() string {
	role := n.Role
	if role == deploy.Ignored { // It stays the same object in the cluster. One that becomes a hook counts as removed and added.
		role = deploy.Regular
	}
	return strings.Join([]string{n.Scope(), n.Destination(), string(n.Kind), n.ID.Namespace, n.ID.Name, strconv.Itoa(int(role)), ""}, "\x00")
}

// specificKeys tell apart objects with one key. They keep that of each owner, which many objects share.
type specificKeys map[*Node]string

func (k specificKeys) withOwner(n *Node) string {
	if n.Owner == nil {
		return n.key()
	}
	if k[n.Owner] == "" {
		k[n.Owner] = k.withOwner(n.Owner)
	}
	return n.key() + k[n.Owner]
}

func (k specificKeys) withFile(n *Node) string {
	if built := n.Entry.Document.Built; built != nil {
		return k.withOwner(n) + n.Cluster() + built.BuiltBy
	}
	return k.withOwner(n) + n.Entry.Document.File
}

// pair finds the counterpart of each object and release.
func pair(base, head *Side) {
	keys := specificKeys{}
	base.markDroppedCopies()
	before := slices.DeleteFunc(slices.Clone(base.Nodes), func(n *Node) bool { return n.ofDroppedCopy })
	match(before, head.Nodes, func(a, b *Node) { a.Counterpart, b.Counterpart = b, a }, keys.withFile, keys.withOwner, (*Node).key)
	changed := func(n *Node) []*ReleaseNode {
		return slices.DeleteFunc(slices.Clone(n.Installs), func(r *ReleaseNode) bool { return r.Same })
	}
	for _, n := range head.Nodes {
		if n.Counterpart != nil && len(n.Installs) > 0 {
			match(changed(n.Counterpart), changed(n), pairChanged,
				func(r *ReleaseNode) string { return r.ChartName() + "/" + r.Key.Name }, (*ReleaseNode).ChartName, func(*ReleaseNode) string { return "" })
		}
	}
	base.markUnknown()
	head.markUnknown()
}

func pairChanged(before, after *ReleaseNode) {
	edited := before.signature.own != after.signature.own
	before.Counterpart, before.Edited = after, edited
	after.Counterpart, after.Edited = before, edited
}

// ChartName returns the name of the chart, also of one that is not available.
func (r *ReleaseNode) ChartName() string {
	switch {
	case r.Chart != nil:
		return r.Chart.Ref.Name
	case r.GitOps != nil:
		return r.GitOps.Chart.Name
	}
	return ""
}

// markUnknown marks the objects that the other revision lacks only because it could not be rendered or built.
func (s *Side) markUnknown() {
	problems := s.Other.OwnProblems()
	builds, inputs := s.Other.builds()
	failed := s.Other.failedOwners(problems)
	for _, n := range s.Nodes {
		lostOwner := n.Owner != nil && n.Counterpart != nil && n.Counterpart.Owner == nil
		switch {
		case s.IsBase && n.Owner != nil && failed[n.Owner.Counterpart] && !n.staysWith(n.Owner.Counterpart):
			n.unknown = true
		case n.Counterpart != nil && !lostOwner:
		case n.Release != nil && n.Release.Counterpart != nil:
			n.unknown = n.Release.Counterpart.Rendered == nil
		case n.Owner != nil && n.Owner.Counterpart != nil && n.Owner.Counterpart.unresolved() && !n.Owner.uninstalled():
			n.unknown = true
		case n.Release == nil:
			adopted := n.Owner == nil && (n.adopted(builds, inputs) || n.startsBeingApplied())
			n.unknown = adopted || slices.ContainsFunc(problems, n.hiddenBy)
		}
	}
}

// uninstalled reports whether a resource of the base is rendered in the new revision only because its chart is checked by itself.
func (n *Node) uninstalled() bool {
	return n.Side.IsBase && !n.Entry.Guessed() && n.Counterpart.Entry.Guessed()
}

// unresolved reports whether a resource may apply objects that this run does not have.
func (n *Node) unresolved() bool {
	if n.Release != nil && len(n.Installs) == 0 && !n.OwnEntry().Followed() {
		return true
	}
	if slices.ContainsFunc(n.Side.unrendered(), func(r *ReleaseNode) bool { return r.Resource == n || r.applier() == n }) {
		return true
	}
	for _, e := range n.Checks {
		for _, f := range e.Findings {
			appliesNothing := f.Severity == finding.Error && len(n.Children()) == 0
			incomplete := appliesNothing || f.Unchecked != ""
			ofResource := incomplete && e.Release == nil
			if ofResource || f.Code == finding.NotBuilt {
				return true
			}
		}
	}
	return false
}

// OwnProblems returns the files and builds that fail in this revision and not in the other.
func (s *Side) OwnProblems() []*repo.Document {
	shared := map[string]bool{}
	for _, d := range s.Other.Snapshot.Documents {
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
func (n *Node) hiddenBy(failed *repo.Document) bool {
	d, problem := n.Entry.Document, failed.Problem
	if n.Owner != nil && n.apartFrom(failed.FailedBuild) {
		return false
	}
	if n.Owner != nil && n.Owner.Counterpart != nil && n.Owner.Counterpart.Entry.Document.Position("").File == problem.File {
		return true
	}
	sameBuild := d.Built != nil && d.Built.BuiltBy == failed.FailedBuild
	return sameBuild || d.File == problem.File || n.builtFrom(problem.File)
}

// apartFrom reports whether a build is that of a resource which is none of the object's owners. Its problem stands at that resource,
// in a file that the build of the object may read too.
func (n *Node) apartFrom(build string) bool {
	if built := n.Entry.Document.Built; built != nil && built.BuiltBy == build {
		return false
	}
	return namesOwner(build) && !slices.ContainsFunc(slices.Collect(n.Chain()), func(at *Node) bool { return at.Builds(build) })
}

// namesOwner tells the build of a resource from that of an overlay, which is named after its folder.
func namesOwner(build string) bool {
	kind, _, _ := strings.Cut(build, " ")
	return slices.ContainsFunc(tools.APIs(), func(api deploy.API) bool { return slices.Contains(api.Kinds, kind) })
}

// Builds reports whether a build is named after the resource.
func (n *Node) Builds(build string) bool {
	kind, name, _ := strings.Cut(build, " ")
	return n.ID.Kind == kind && n.ID.Name == path.Base(name) && tools.IsOwner(n.Kind)
}

// builds returns the names of the builds and the files that they read.
func (s *Side) builds() (names, inputs map[string]bool) {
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
func (n *Node) adopted(builds, inputs map[string]bool) bool {
	d, other := n.Entry.Document, n.Side.Other
	switch {
	case d.ChartFolder != "":
		return other.Has(d.ChartFolder + "/Chart.yaml")
	case d.Built != nil:
		return !builds[d.Built.BuiltBy] && slices.ContainsFunc(d.Built.Inputs, func(name string) bool {
			return inputs[name] && path.Dir(name) == d.Built.BuiltBy
		})
	}
	name, _ := n.Side.Snapshot.Inside(d.File)
	return inputs[name]
}

// Has reports whether the revision has a file or folder.
func (s *Side) Has(name string) bool {
	_, err := fs.Stat(s.Snapshot.Files, name)
	return err == nil
}
