package compare

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
)

// alignClusters recognises a cluster whose folder was renamed: it shares most of its objects with one that is new.
func alignClusters(base, head *Side) {
	before := base.clusterSizes()
	after := head.clusterSizes()
	base.renamed = map[string]string{}
	for _, n := range base.Nodes { // A root that stays in its file tells, also beside a copy with the same objects.
		old := n.Entry.Cluster
		if n.Owner != nil || !tools.IsOwner(n.Kind) || after[old] > 0 || old == "" || base.renamed[old] != "" {
			continue
		}
		for _, other := range head.NodesByID[n.ID] {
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

		shared := map[string]int{}
		best := before[old] / 2
		for _, n := range base.Nodes {
			if n.Entry.Cluster != old {
				continue
			}
			for _, other := range head.NodesByID[n.ID] {
				name := other.Entry.Cluster
				shared[name]++
				if before[name] == 0 && name != "" && shared[name] > best {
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
		return n.Side.Snapshot.DisplayPath(built.Inputs[0])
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
		a.HasSameInputs = true
		b.HasSameInputs = true
		a.Edited = false
		b.Edited = false
		a.InOtherRevision, b.InOtherRevision = b, a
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
	return strings.Join(
		[]string{n.RootCluster(), n.Destination(), string(n.Kind), n.ID.Namespace, n.ID.Name, strconv.Itoa(int(role)), ""},
		"\x00",
	)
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
	match(before, head.Nodes, func(a, b *Node) {
		a.InOtherRevision, b.InOtherRevision = b, a
	}, keys.withFile, keys.withOwner, (*Node).key)
	changed := func(n *Node) []*ReleaseNode {
		return slices.DeleteFunc(slices.Clone(n.Releases), func(r *ReleaseNode) bool { return r.HasSameInputs })
	}
	for _, n := range head.Nodes {
		if n.InOtherRevision != nil && len(n.Releases) > 0 {
			match(changed(n.InOtherRevision), changed(n), pairChanged,
				func(r *ReleaseNode) string {
					return r.ChartName() + "/" + r.Key.Name
				}, (*ReleaseNode).ChartName, func(*ReleaseNode) string {
					return ""
				})
		}
	}

	base.markUnknown()
	head.markUnknown()
}

func pairChanged(before, after *ReleaseNode) {
	edited := before.signature.own != after.signature.own
	before.InOtherRevision = after
	before.Edited = edited
	after.InOtherRevision = before
	after.Edited = edited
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
