package compare

import (
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
)

// pairSides links each object and each changed release of the base revision to the same one in the head revision, by
// setting InOtherRevision. An object that stays unpaired is added or removed, unless a failed build or render hides it.
func pairSides(base, head *Side) {
	base.markDroppedCopies()
	baseNodes := slices.DeleteFunc(slices.Clone(base.Nodes), func(n *Node) bool { return n.ofDroppedCopy })

	// A moved root keeps its old key as an owner, so that its objects are not mistaken for those of another root.
	keys := nodeKeys{}
	pairMovedRootCharts(base, head)
	for _, n := range head.Nodes {
		if n.InOtherRevision != nil {
			keys[n] = n.InOtherRevision.identityKey()
		}
	}

	// A repository can define an object more than once, so try the most specific key first.
	matchByKeys(baseNodes, head.Nodes, pairNodes, keys.withFile, keys.withOwners, (*Node).identityKey)
	pairRootChartsByObjects(head)

	for _, n := range head.Nodes {
		if n.InOtherRevision != nil && len(n.Releases) > 0 {
			pairReleasesOf(n.InOtherRevision, n)
		}
	}

	base.markUnknown()
	head.markUnknown()
}

func pairNodes(a, b *Node) {
	a.InOtherRevision = b
	b.InOtherRevision = a
}

// pairUnchangedReleases links the releases that have the same inputs in both revisions, preferably in the same file.
func pairUnchangedReleases(base, head *Side) {
	byInputsAndFile := func(r *ReleaseNode) string { return r.signature.String() + r.Entry.Document.File }
	byInputs := func(r *ReleaseNode) string { return r.signature.String() }

	link := func(before, after *ReleaseNode) {
		if before.isOverriddenIn(after) || after.isOverriddenIn(before) {
			return
		}

		pairReleases(before, after)
		before.HasSameInputs = true
		after.HasSameInputs = true
	}
	matchByKeys(base.Releases, head.Releases, link, byInputsAndFile, byInputs)
}

// isOverriddenIn reports whether the release applies an object that, in its other revision, comes from a later source
// of the Application. The two revisions then differ, although their chart and values are the same.
func (r *ReleaseNode) isOverriddenIn(other *ReleaseNode) bool {
	return r.Rendered != nil && other.GitOps != nil && other.GitOps.PostRender.Replaced.Overlaps(*r.Rendered)
}

// pairReleasesOf links the changed releases of one resource. An Application can have a release for each of its sources.
func pairReleasesOf(oldResource, newResource *Node) {
	byChartAndName := func(r *ReleaseNode) string { return r.ChartName() + "/" + r.Key.Name }
	byChart := (*ReleaseNode).ChartName
	inOrder := func(*ReleaseNode) string { return "" }

	oldReleases := oldResource.changedReleases()
	newReleases := newResource.changedReleases()
	matchByKeys(oldReleases, newReleases, pairReleases, byChartAndName, byChart, inOrder)
}

func (n *Node) changedReleases() []*ReleaseNode {
	return slices.DeleteFunc(slices.Clone(n.Releases), func(r *ReleaseNode) bool { return r.HasSameInputs })
}

// pairReleases links two revisions of a release, and records whether its own inputs are edited.
func pairReleases(before, after *ReleaseNode) {
	before.InOtherRevision = after
	after.InOtherRevision = before

	isEdited := before.signature.own != after.signature.own
	before.Edited = isEdited
	after.Edited = isEdited
}

// matchByKeys calls link for each pair of items that have the same key. It tries the key functions in turn, each on the
// items that are still unmatched. Several items with one key are matched in their order.
func matchByKeys[T comparable](before, after []T, link func(before, after T), keyFuncs ...func(T) string) {
	matched := map[T]bool{}
	for _, keyOf := range keyFuncs {
		candidates := map[string][]T{}
		for _, item := range before {
			if !matched[item] {
				key := keyOf(item)
				candidates[key] = append(candidates[key], item)
			}
		}

		for _, item := range after {
			if matched[item] {
				continue
			}

			key := keyOf(item)
			if len(candidates[key]) == 0 {
				continue
			}

			partner := candidates[key][0]
			candidates[key] = candidates[key][1:]

			link(partner, item)
			matched[partner] = true
			matched[item] = true
		}
	}
}

// identityKey identifies an object in both revisions by its cluster, kind, name and role. An object that becomes a hook
// gets another key, and so counts as removed and added.
func (n *Node) identityKey() string {
	const separator = "\x00"

	// An object that its owner starts to ignore stays the same object in the cluster.
	role := n.Role
	if role == deploy.Ignored {
		role = deploy.Regular
	}

	parts := []string{
		n.RootCluster(),
		n.Destination(),
		string(n.Kind),
		n.ID.Namespace,
		n.ID.Name,
		strconv.Itoa(int(role)),
		"", // End with a separator, so that more parts can be appended.
	}

	return strings.Join(parts, separator)
}

// nodeKeys builds longer keys that tell apart objects with the same identityKey. It caches the key of each owner,
// because many objects share it.
type nodeKeys map[*Node]string

// withOwners returns the key of an object, followed by the keys of its owners.
func (k nodeKeys) withOwners(n *Node) string {
	if n.Owner == nil {
		return n.identityKey()
	}

	if k[n.Owner] == "" {
		k[n.Owner] = k.withOwners(n.Owner)
	}

	return n.identityKey() + k[n.Owner]
}

// withFile extends withOwners by the build or the file that the object comes from.
func (k nodeKeys) withFile(n *Node) string {
	if built := n.Entry.Document.Built; built != nil {
		return k.withOwners(n) + n.Cluster() + built.BuiltBy
	}

	return k.withOwners(n) + n.Entry.Document.File
}
