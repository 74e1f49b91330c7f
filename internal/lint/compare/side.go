package compare

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Side is one revision as a tree of objects, each below the resource that applies it.
type Side struct {
	Revision
	Other    *Side
	IsBase   bool
	Entries  []*lint.Entry
	Nodes    []*Node
	Releases []*ReleaseNode
	// NodesByID has the nodes of all clusters by identity.
	NodesByID map[object.ID][]*Node
	// renamed maps clusters of the base to their new names.
	renamed map[string]string
	// files is shared with the other side.
	files *fileChanges
	// edited maps a file to its editedLines.
	edited sync.Map
	// owners says who applies whom, byOwner has the node of each, and below the nodes that each one applies.
	owners  *lint.Owners
	byOwner map[*lint.Owner]*Node
	below   func() map[*Node][]*Node
	// unrendered are the releases that differ from the other revision and are not rendered. It is
	// valid once they are paired.
	unrendered func() []*ReleaseNode
	// hidden are the nodes that are unknown because of a gap in the other revision.
	hidden []*Node
	// builders are the buildersOf the nodes.
	builders func() []builder
	// holdData has the answers of HoldsData, which reads the whole spec of a custom resource.
	holdData memo.Map[*unstructured.Unstructured, bool]
}

func newSide(revision Revision, entries []*lint.Entry) *Side {
	s := &Side{
		Revision:  revision,
		Entries:   entries,
		NodesByID: map[object.ID][]*Node{},
		owners:    lint.NewOwners(entries),
		byOwner:   map[*lint.Owner]*Node{},
	}
	s.builders = sync.OnceValue(func() []builder { return buildersOf(s.Nodes) })
	s.unrendered = sync.OnceValue(func() []*ReleaseNode {
		return slices.DeleteFunc(slices.Clone(s.Releases), func(r *ReleaseNode) bool {
			return r.Rendered != nil || !r.mayDiffer()
		})
	})
	s.below = sync.OnceValue(func() map[*Node][]*Node {
		out := map[*Node][]*Node{}
		for _, n := range s.Nodes {
			out[n.Owner] = append(out[n.Owner], n)
		}
		return out
	})
	written := map[*repo.Document]*Node{}
	releases := map[*lint.Entry]*ReleaseNode{}
	for _, e := range s.Entries {
		if e.Resource == nil || e.Object.GetKind() == "" || e.Object.GetAPIVersion() == "" {
			continue
		}
		if written[e.Document] == nil {
			written[e.Document] = s.addDocument(e)
		}

		resource := written[e.Document]
		if parent := releases[e.Parent]; e.Parent != nil && (parent == nil || parent.Rendered == nil) {
			continue // The controller does not get as far as the check did.
		} else if parent != nil {
			resource = s.child(parent.Resource, e.Object, e, lint.Object{
				Unstructured: e.Object,
				Entry:        e.Parent,
				Rendered:     true,
				Owner:        e.Parent.Installer(),
			}.DefaultNamespace())
		}

		resource.OwnEntries = append(resource.OwnEntries, e)
		if e.Release != nil {
			releases[e] = s.addRelease(e, resource)
		}
	}

	for _, e := range s.Entries {
		if n := written[e.Document]; n != nil && n.Entry == e {
			s.setOwner(n, s.owners.OfDocument(e))
		}
	}

	for _, r := range s.Releases {
		for _, n := range r.Objects {
			n.Owner = r.applier()
		}
	}

	return s
}

// applier returns the owner of the rendered objects. Those of a kustomization file belong to what
// applies that file, if that is known.
func (r *ReleaseNode) applier() *Node {
	if r.Applier == chartcheck.Kustomize {
		return cmp.Or(r.Resource.Owner, r.Resource)
	}
	return r.Resource
}

// Children returns the objects that a resource applies.
func (n *Node) Children() []*Node { return n.Side.below()[n] }

func (s *Side) cluster(e *lint.Entry) string { return cmp.Or(s.renamed[e.Cluster], e.Cluster) }

func (s *Side) add(n *Node) *Node {
	n.Side = s
	s.Nodes, s.NodesByID[n.ID] = append(s.Nodes, n), append(s.NodesByID[n.ID], n)
	return n
}

// Find returns the objects of all clusters that have a name.
func (s *Side) Find(kind deploy.Kind, namespace, name string) []*Node {
	return s.NodesByID[object.ID{GroupKind: kind.GroupKind(), Namespace: namespace, Name: name}]
}

func (s *Side) addDocument(e *lint.Entry) *Node {
	n := &Node{Placed: e.DocumentObject().Place(s.scopeIn(e.Cluster)), Entry: e}
	n.Implied = e.Document.ChartFolder != "" || n.ID.Name == "" || n.ID.Group == "kustomize.config.k8s.io"
	if n.GetName() == "" { // It is never updated, only created again.
		n.Role = deploy.Hook
	}
	s.register(n, s.owners.DeclaredByEntry(e))
	return s.add(n)
}

// register notes that a node is an owner of the graph, which may be nil. Of several with one name,
// the first stands for it.
func (s *Side) register(n *Node, owner *lint.Owner) {
	n.inGraph = owner
	if owner != nil && s.byOwner[owner] == nil {
		s.byOwner[owner] = n
	}
}

func (s *Side) addRelease(e *lint.Entry, resource *Node) *ReleaseNode {
	if generated := e.Installer(); generated.GetKind() != resource.GetKind() {
		resource = s.child(resource, generated, e, resource.ID.Namespace)
		s.register(resource, s.owners.OfRelease(e))
	}

	r := &ReleaseNode{Release: asApplied(e), Entry: e, Resource: resource, signature: s.signature(e), Edited: true}
	s.Releases, resource.Releases = append(s.Releases, r), append(resource.Releases, r)
	if r.Rendered != nil {
		for _, n := range r.nodesOf(r.Rendered) {
			r.Objects = append(r.Objects, s.add(n))
			if tools.IsOwner(n.Kind) {
				s.register(n, s.owners.DeclaredByObject(lint.Object{Unstructured: n.Unstructured, Entry: e, Rendered: true}))
			}
		}
	}

	return r
}

// child returns the node of a resource that another one renders or generates.
func (s *Side) child(owner *Node, u *unstructured.Unstructured, e *lint.Entry, namespace string) *Node {
	n := &Node{Placed: e.PlaceGenerated(u, namespace), Entry: e}
	for _, id := range []object.ID{n.ID, {GroupKind: n.ID.GroupKind, Namespace: namespace, Name: n.ID.Name}} {
		if i := slices.IndexFunc(s.NodesByID[id], func(other *Node) bool { return other.Owner == owner }); i >= 0 {
			return s.NodesByID[id][i]
		}
	}
	n.Owner = owner
	n.Implied = true
	return s.add(n)
}

// setOwner gives a node the owner that it has in the graph, which may be nil. An owner that is no
// object of the run gets an implied node.
func (s *Side) setOwner(n *Node, owner *lint.Owner) {
	if owner == nil || n.AppliesItself() {
		return
	}
	if s.byOwner[owner] == nil {
		implied := s.add(&Node{Placed: owner.Place(), Entry: n.Entry, Implied: true})
		s.register(implied, owner)
		s.setOwner(implied, owner.Parent)
	}
	found := s.byOwner[owner]
	if !slices.Contains(slices.Collect(found.SelfAndOwners()), n) { // Two resources may apply each other.
		n.Owner = found
	}
}

// nodesOf returns the objects of a render of the release: its CRDs, its hooks, and then the others.
func (r *ReleaseNode) nodesOf(rendered *render.Result) []*Node {
	scope := r.Resource.Side.scopeIn(r.Entry.Cluster)
	var first, rest []*Node
	for _, o := range r.Entry.ObjectsToApply(rendered, true) {
		n := &Node{Placed: o.Place(scope), Entry: r.Entry, Release: r, Owner: r.applier()}
		if o.DeployObject().InCRDFolder || helm.IsHook(o.Unstructured) {
			first = append(first, n)
		} else {
			rest = append(rest, n)
		}
	}
	return append(first, rest...)
}

// scopeIn asks the CRDs of a cluster in this revision first. One that only the other revision has
// does not make other objects of a kind.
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

// Request returns what a lint.Checker gets for an entry.
func (s *Side) Request(e *lint.Entry) lint.Request {
	return lint.Request{
		Target:    s.Options.Cluster(e.Cluster),
		Object:    e.Object,
		Resources: s.Snapshot.Cluster(e.Cluster),
	}
}

// SkippedNodes renders an unchanged release whose cluster the change does not reach. Each object is
// its own counterpart.
func (r *ReleaseNode) SkippedNodes(ctx context.Context) []*Node {
	if r.Entry.UsesGuessedValues() {
		return nil
	}
	rendered := r.RenderSkipped(ctx)
	if rendered == nil {
		return nil
	}
	nodes := r.nodesOf(rendered)
	for _, n := range nodes {
		n.Side, n.InOtherRevision = r.Resource.Side, n
	}
	return nodes
}
