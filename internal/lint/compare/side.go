package compare

import (
	"cmp"
	"io/fs"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Side is one of the two compared revisions: the base, which the clusters run, or the head, which has the change.
// It arranges the revision's objects as a tree of Nodes, each below the resource that applies it.
type Side struct {
	Revision
	// Other is the revision that this side is compared with.
	Other  *Side
	IsBase bool
	// Entries are the check results from which the nodes are built.
	Entries  []*lint.Entry
	Nodes    []*Node
	Releases []*ReleaseNode
	// NodesByID has the nodes by kind, namespace and name. Several clusters can have an object with the same ID.
	NodesByID map[object.ID][]*Node

	// renamedClusters maps the old name of each renamed cluster to its new name. It is set only for the base.
	renamedClusters map[string]string
	// files tells which files differ. Both sides share it.
	files *fileChanges
	// owners is the graph of the resources that apply objects.
	owners *lint.Owners
	// nodeOfOwner has the node of each resource in that graph.
	nodeOfOwner map[*lint.Owner]*Node
	// hiddenByGaps are the nodes that cannot be compared, because the other revision lacks a build or a render.
	hiddenByGaps []*Node

	// childrenByOwner returns the nodes that each resource applies.
	childrenByOwner func() map[*Node][]*Node
	// unrenderedReleases returns the releases that may differ and are not rendered. Call it only after the pairing.
	unrenderedReleases func() []*ReleaseNode
	// buildSamples returns the result of sampleBuilds for all nodes.
	buildSamples func() []buildSample
	// unclaimedFiles returns the changed charts and values files that no known release reads.
	unclaimedFiles func() unclaimedFiles
	// readBehindCache has the results of readBehind.
	readBehindCache memo.Map[*lint.Entry, []string]

	// editedLinesCache has the results of EditedLines by file.
	editedLinesCache sync.Map
	// holdsDataCache has the results of Node.HoldsData, which reads the whole spec of a custom resource.
	holdsDataCache memo.Map[*unstructured.Unstructured, bool]
	// replacementCache has the results of Node.ReplacementResource, which searches all nodes of the other revision.
	replacementCache memo.Map[*Node, *Node]
}

// newSide builds the tree of a revision from its check results.
func newSide(revision Revision, entries []*lint.Entry, files *fileChanges) *Side {
	s := &Side{
		Revision:    revision,
		Entries:     entries,
		NodesByID:   map[object.ID][]*Node{},
		files:       files,
		owners:      lint.NewOwners(entries),
		nodeOfOwner: map[*lint.Owner]*Node{},
	}

	// These are computed on first use, because rendering and pairing still change the nodes.
	s.childrenByOwner = sync.OnceValue(s.groupByOwner)
	s.unrenderedReleases = sync.OnceValue(s.findUnrenderedReleases)
	s.unclaimedFiles = sync.OnceValue(s.findUnclaimedFiles)
	s.buildSamples = sync.OnceValue(func() []buildSample { return sampleBuilds(s.Nodes) })

	documentNodes := s.addEntries()
	s.linkOwners(documentNodes)

	return s
}

// addEntries adds the nodes of all documents, releases and rendered objects. It returns the node of each document.
func (s *Side) addEntries() map[*repo.Document]*Node {
	documentNodes := map[*repo.Document]*Node{}
	releases := map[*lint.Entry]*ReleaseNode{}

	for _, entry := range s.Entries {
		isObject := entry.Resource != nil && entry.Object.GetKind() != "" && entry.Object.GetAPIVersion() != ""
		if !isObject {
			continue
		}

		if documentNodes[entry.Document] == nil {
			documentNodes[entry.Document] = s.addDocument(entry)
		}
		resource := documentNodes[entry.Document]

		// An entry with a parent is about a resource that the parent's chart renders.
		if entry.Parent != nil {
			parent := releases[entry.Parent]
			if parent == nil || parent.Rendered == nil {
				continue // The check has rendered the parent, but its controller would not.
			}
			resource = s.findOrAddChild(parent.Resource, entry.Object, entry, namespaceFromParent(entry))
		}

		resource.OwnEntries = append(resource.OwnEntries, entry)
		if entry.Release != nil {
			releases[entry] = s.addRelease(entry, resource)
		}
	}

	return documentNodes
}

// namespaceFromParent returns the default namespace of a resource that the release of its parent entry renders.
func namespaceFromParent(entry *lint.Entry) string {
	rendered := lint.Object{
		Unstructured: entry.Object,
		Entry:        entry.Parent,
		Rendered:     true,
		Owner:        entry.Parent.ReleaseOwner(),
	}

	return rendered.DefaultNamespace()
}

func (s *Side) addNode(n *Node) *Node {
	n.Side = s
	s.Nodes = append(s.Nodes, n)
	s.NodesByID[n.ID] = append(s.NodesByID[n.ID], n)

	return n
}

func (s *Side) addDocument(entry *lint.Entry) *Node {
	n := &Node{Placed: entry.DocumentObject().Place(s.scopeIn(entry.Cluster)), Entry: entry}

	isChart := entry.Document.ChartFolder != ""
	isKustomizationFile := n.ID.Group == "kustomize.config.k8s.io"
	n.Implied = isChart || isKustomizationFile || n.ID.Name == ""

	if n.GetName() == "" {
		n.Role = deploy.Hook // Like a hook, an object without a name is never updated, only created again.
	}

	s.registerOwner(n, s.owners.DeclaredByEntry(entry))

	return s.addNode(n)
}

// addRelease adds the release of an entry, and a node for each of its rendered objects.
func (s *Side) addRelease(entry *lint.Entry, resource *Node) *ReleaseNode {
	// The release of an ApplicationSet belongs to one of its generated Applications.
	if installer := entry.Installer(); installer.GetKind() != resource.GetKind() {
		resource = s.findOrAddChild(resource, installer, entry, resource.ID.Namespace)
		s.registerOwner(resource, s.owners.OfRelease(entry))
	}

	release := &ReleaseNode{
		Release:   s.releaseAsApplied(entry),
		Entry:     entry,
		Resource:  resource,
		Edited:    true, // The pairing corrects this if the other revision has the release.
		signature: s.signatureOf(entry),
	}
	s.Releases = append(s.Releases, release)
	resource.Releases = append(resource.Releases, release)

	if release.Rendered == nil {
		return release
	}

	for _, n := range release.nodesOf(release.Rendered) {
		release.Objects = append(release.Objects, s.addNode(n))
		if tools.IsOwner(n.Kind) {
			rendered := lint.Object{Unstructured: n.Unstructured, Entry: entry, Rendered: true}
			s.registerOwner(n, s.owners.DeclaredByObject(rendered))
		}
	}
	release.selfInstaller = release.findSelfInstaller()

	return release
}

// findOrAddChild returns the node of a resource that an owner renders or generates. It adds an implied node if needed.
func (s *Side) findOrAddChild(owner *Node, u *unstructured.Unstructured, entry *lint.Entry, namespace string) *Node {
	placed := entry.PlaceGenerated(u, namespace)
	idInNamespace := object.ID{GroupKind: placed.ID.GroupKind, Namespace: namespace, Name: placed.ID.Name}

	for _, id := range []object.ID{placed.ID, idInNamespace} {
		for _, existing := range s.NodesByID[id] {
			if existing.Owner == owner {
				return existing
			}
		}
	}

	return s.addNode(&Node{Placed: placed, Entry: entry, Owner: owner, Implied: true})
}

// registerOwner links a node to its resource in the owner graph, which may be nil. If several nodes have the same
// resource, the first represents it.
func (s *Side) registerOwner(n *Node, inGraph *lint.Owner) {
	n.inGraph = inGraph
	if inGraph != nil && s.nodeOfOwner[inGraph] == nil {
		s.nodeOfOwner[inGraph] = n
	}
}

// linkOwners sets the Owner of the documents, and then of the rendered objects, whose owner can depend on the former.
func (s *Side) linkOwners(documentNodes map[*repo.Document]*Node) {
	for _, entry := range s.Entries {
		if n := documentNodes[entry.Document]; n != nil && n.Entry == entry {
			s.setOwner(n, s.owners.OfDocument(entry))
		}
	}

	for _, release := range s.Releases {
		for _, n := range release.Objects {
			n.Owner = release.objectOwner()
		}
	}
}

// setOwner gives a node its owner from the graph, which may be nil. An owner without a node gets an implied node.
func (s *Side) setOwner(n *Node, owner *lint.Owner) {
	if owner == nil || n.AppliesItself() {
		return
	}

	if s.nodeOfOwner[owner] == nil {
		implied := s.addNode(&Node{Placed: owner.Place(), Entry: n.Entry, Implied: true})
		s.registerOwner(implied, owner)
		s.setOwner(implied, owner.Parent)
	}

	// Two resources may apply each other, but the tree must have no cycle.
	if ownerNode := s.nodeOfOwner[owner]; !ownerNode.isAtOrBelow(n) {
		n.Owner = ownerNode
	}
}

func (s *Side) groupByOwner() map[*Node][]*Node {
	children := map[*Node][]*Node{}
	for _, n := range s.Nodes {
		children[n.Owner] = append(children[n.Owner], n)
	}

	return children
}

func (s *Side) findUnrenderedReleases() []*ReleaseNode {
	var unrendered []*ReleaseNode
	for _, release := range s.Releases {
		if release.Rendered == nil && release.mayDiffer() {
			unrendered = append(unrendered, release)
		}
	}

	return unrendered
}

// Find returns the objects with a kind, namespace and name, from all clusters.
func (s *Side) Find(kind deploy.Kind, namespace, name string) []*Node {
	return s.NodesByID[object.ID{GroupKind: kind.GroupKind(), Namespace: namespace, Name: name}]
}

// Request returns the input with which a lint.Checker checks an entry of this revision.
func (s *Side) Request(entry *lint.Entry) lint.Request {
	return lint.Request{
		Target:    s.Options.Cluster(entry.Cluster),
		Object:    entry.Object,
		Resources: s.Snapshot.Cluster(entry.Cluster),
	}
}

// clusterOf returns the name that the cluster of an entry has in the head.
func (s *Side) clusterOf(entry *lint.Entry) string {
	return cmp.Or(s.renamedClusters[entry.Cluster], entry.Cluster)
}

// scopeIn returns a function that tells whether a kind is namespaced in a cluster. It falls back on the CRDs of the
// other revision, so that adding or removing a CRD does not change the identity of its objects.
func (s *Side) scopeIn(cluster string) lint.Scope {
	return func(u *unstructured.Unstructured) (namespaced, known bool) {
		for _, scopes := range s.scopes {
			namespaced, known = scopes.Namespaced(cluster, u)
			if known {
				break
			}
		}

		return namespaced, known
	}
}

// repositoryPath converts a file name of the command's output into a path from the root of the repository.
func (s *Side) repositoryPath(file string) string {
	name, _ := s.Snapshot.Inside(file) // A file outside the repository is treated like a missing file.

	return name
}

// HasPath reports whether the revision has a file or folder.
func (s *Side) HasPath(name string) bool {
	_, err := fs.Stat(s.Snapshot.Files, name)

	return err == nil
}

// hasFilesIn reports whether a folder contains any file. Git does not keep empty folders.
func (s *Side) hasFilesIn(folder string) bool {
	found := false

	// Errors are skipped, because the folder may not exist.
	_ = fs.WalkDir(s.Snapshot.Files, folder, func(_ string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			found = true
		}
		return nil
	})

	return found
}
