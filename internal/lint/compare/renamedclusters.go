package compare

import (
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
)

// findRenamedClusters maps the old name of each renamed cluster to its new name.
//
// A cluster is usually named after its folder. Without this mapping, moving clusters/prod to clusters/production would
// look like the deletion of every object in that cluster.
func findRenamedClusters(base, head *Side) map[string]string {
	matcher := &clusterMatcher{
		base:     base,
		head:     head,
		oldSizes: base.clusterSizes(),
		newSizes: head.clusterSizes(),
		renamed:  map[string]string{},
		taken:    map[string]bool{},
	}

	// Roots come first, because they tell a renamed cluster from a new copy that has the same objects.
	for _, n := range base.Nodes {
		isRoot := n.Owner == nil && tools.IsOwner(n.Kind)
		if isRoot && matcher.isUnmatchedOld(n.Entry.Cluster) {
			matcher.matchByRoot(n)
		}
	}

	for _, oldName := range slices.Sorted(maps.Keys(matcher.oldSizes)) {
		if matcher.isUnmatchedOld(oldName) {
			matcher.matchByObjects(oldName)
		}
	}

	return matcher.renamed
}

// clusterMatcher pairs the clusters that only the base revision has with the clusters that only the head revision has.
type clusterMatcher struct {
	base *Side
	head *Side
	// oldSizes has the number of objects in each cluster of the base.
	oldSizes map[string]int
	// newSizes has the number of objects in each cluster of the head.
	newSizes map[string]int
	// renamed maps old names to new names.
	renamed map[string]string
	// taken has the new names that are already in renamed.
	taken map[string]bool
}

// matchByRoot finds the new cluster that has a base root, such as the Kustomization flux-system, in the same file.
func (m *clusterMatcher) matchByRoot(root *Node) {
	for _, candidate := range m.head.NodesByID[root.ID] {
		newName := candidate.Entry.Cluster
		if m.isUnmatchedNew(newName) && candidate.Owner == nil && candidate.rootFile() == root.rootFile() {
			m.record(root.Entry.Cluster, newName)
			return
		}
	}
}

// matchByObjects finds the new cluster that has the most objects of an old cluster. It must have more than half.
func (m *clusterMatcher) matchByObjects(oldName string) {
	sharedObjects := map[string]int{}
	bestName := ""
	bestCount := m.oldSizes[oldName] / 2

	for _, n := range m.base.Nodes {
		if n.Entry.Cluster != oldName {
			continue
		}

		for _, candidate := range m.head.NodesByID[n.ID] {
			newName := candidate.Entry.Cluster
			sharedObjects[newName]++
			if m.isUnmatchedNew(newName) && sharedObjects[newName] > bestCount {
				bestName = newName
				bestCount = sharedObjects[newName]
			}
		}
	}

	if bestName != "" {
		m.record(oldName, bestName)
	}
}

func (m *clusterMatcher) isUnmatchedOld(name string) bool {
	return name != "" && m.newSizes[name] == 0 && m.renamed[name] == ""
}

func (m *clusterMatcher) isUnmatchedNew(name string) bool {
	return name != "" && m.oldSizes[name] == 0 && !m.taken[name]
}

func (m *clusterMatcher) record(oldName, newName string) {
	m.renamed[oldName] = newName
	m.taken[newName] = true
}

// rootFile returns the file of a resource that has no owner. For a built resource, it is the first file of the build.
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
