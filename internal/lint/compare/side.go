package compare

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// side is one revision as a tree of objects, each below the resource that applies it.
type side struct {
	Revision
	other    *side
	isBase   bool
	entries  []*lint.Entry
	nodes    []*node
	releases []*release
	// sourced are the objects in the Kustomize and directory sources of rendered Applications. They are not among the nodes.
	sourced []*node
	// named has the nodes of all clusters by identity.
	named map[identity][]*node
	// renamed maps clusters of the base to their new names.
	renamed map[string]string
	// edited maps a file to its editedLines.
	edited sync.Map
	// appliedByFlux says that a Flux Kustomization applies some document.
	appliedByFlux func() bool
	// owners is the graph of the entries, and below has the nodes that each one applies.
	owners func() *lint.Owners
	below  func() map[*node][]*node
}

func newSide(revision Revision, result *lint.Result) *side {
	s := &side{Revision: revision, entries: result.Entries, named: map[identity][]*node{}}
	s.appliedByFlux = sync.OnceValue(func() bool {
		return slices.ContainsFunc(s.Snapshot.Documents, func(d *repo.Document) bool {
			return d.AppliedBy() != nil && identify(d.AppliedBy().Object).kind == kindKustomization
		})
	})
	s.owners = sync.OnceValue(func() *lint.Owners { return lint.NewOwners(s.entries) })
	s.below = sync.OnceValue(func() map[*node][]*node {
		out := map[*node][]*node{}
		for _, n := range s.nodes {
			out[n.owner] = append(out[n.owner], n)
		}
		return out
	})
	written, releases := map[*repo.Document]*node{}, map[*lint.Entry]*release{}
	for _, e := range s.entries {
		if e.Resource == nil || e.Object.GetKind() == "" || e.Object.GetAPIVersion() == "" {
			continue
		}
		if written[e.Document] == nil {
			written[e.Document] = s.addDocument(e)
		}
		resource := written[e.Document]
		if parent := releases[e.Parent]; parent != nil {
			resource = s.child(parent.resource, e.Object, e, parent.Key.Namespace)
		}
		if resource.checks = append(resource.checks, e); e.Release != nil {
			releases[e] = s.addRelease(e, resource)
		}
	}
	for _, e := range s.entries {
		if n := written[e.Document]; n != nil && n.entry == e {
			s.setOwner(n, e.Document.AppliedBy(), 0)
			s.addFurtherUses(e)
		}
	}
	return s
}

// children returns the objects that a resource applies.
func (n *node) children() []*node { return n.side.below()[n] }

func (s *side) cluster(e *lint.Entry) string { return cmp.Or(s.renamed[e.Cluster], e.Cluster) }

func (s *side) add(n *node) *node {
	n.side = s
	s.nodes, s.named[n.id] = append(s.nodes, n), append(s.named[n.id], n)
	return n
}

func (s *side) addDocument(e *lint.Entry) *node {
	namespace, argo := "", false
	if by := e.Document.AppliedBy(); by != nil {
		namespace, _, _ = unstructured.NestedString(by.Object, "spec", "destination", "namespace")
		argo = identify(by.Object).kind == kindApplication
	}
	n := newNode(&e.Document.Unstructured, e, namespace)
	n.implied = e.Document.ChartFolder != "" || n.id.name == "" || n.GroupVersionKind().Group == "kustomize.config.k8s.io"
	if n.GetName() == "" || n.annotation(argoHook) != "" && (argo || e.Document.AppliedBy() == nil) || argo && n.annotation("helm.sh/hook") != "" {
		n.role = hook
	}
	return s.add(n)
}

func (s *side) addRelease(e *lint.Entry, resource *node) *release {
	if generated := e.Installer(); generated.GetKind() != resource.GetKind() {
		resource = s.child(resource, generated, e, resource.id.namespace)
	}
	r := &release{Release: e.Release, entry: e, resource: resource, signature: s.signature(e)}
	s.releases, resource.installs = append(s.releases, r), append(resource.installs, r)
	if r.Rendered != nil {
		for _, n := range r.nodesOf(r.Rendered) {
			r.objects = append(r.objects, s.add(n))
		}
	}
	return r
}

// child returns the node of a resource that another one renders or generates.
func (s *side) child(owner *node, u *unstructured.Unstructured, e *lint.Entry, namespace string) *node {
	n := newNode(u, e, namespace)
	for _, id := range []identity{n.id, {n.id.kind, namespace, n.id.name}} {
		if i := slices.IndexFunc(s.named[id], func(other *node) bool { return other.owner == owner }); i >= 0 {
			return s.named[id][i]
		}
	}
	n.owner, n.implied = owner, true
	return s.add(n)
}

func (s *side) setOwner(n *node, by *build.Resource, depth int) {
	if by == nil || depth == maxOwners {
		return
	}
	owner := newNode(&unstructured.Unstructured{Object: by.Object}, n.entry, "")
	candidates := s.named[owner.id]
	for _, cluster := range []string{n.entry.Cluster, by.Cluster, ""} {
		if i := slices.IndexFunc(candidates, func(c *node) bool { return c.entry.Cluster == cluster }); i >= 0 {
			// The first Kustomization of a cluster applies itself.
			if !slices.Contains(slices.Collect(candidates[i].chain()), n) {
				n.owner = candidates[i]
			}
			return
		}
	}
	owner.implied, n.owner = true, s.add(owner)
	s.setOwner(owner, by.AppliedBy, depth+1)
}

// nodesOf returns the objects of a render of the release.
func (r *release) nodesOf(rendered *render.Result) []*node {
	var out []*node
	add := func(u *unstructured.Unstructured, as role) {
		n := newNode(u, r.entry, r.Key.Namespace)
		if r.Applier != chartcheck.Flux && r.Applier != chartcheck.Operator && n.annotation(argoHook) != "" {
			as = hook
		}
		n.role, n.release, n.owner = as, r, r.resource
		out = append(out, n)
	}
	for _, u := range rendered.Definitions {
		if r.Applier == chartcheck.ArgoCD || r.Applier == chartcheck.Kustomize {
			add(u, regular)
		} else {
			add(u, crdsFolder)
		}
	}
	for _, h := range rendered.Hooks {
		add(h.Object, hook)
	}
	for _, u := range rendered.Objects {
		add(u, regular)
	}
	return out
}

// newNode gives an object the namespace that it has in the cluster, so that spelling out the default changes nothing.
func newNode(u *unstructured.Unstructured, e *lint.Entry, namespace string) *node {
	if namespace = cmp.Or(u.GetNamespace(), namespace); object.LooksClusterScoped(u) {
		namespace = ""
	}
	if metadata, ok := u.Object["metadata"].(map[string]any); ok && namespace != u.GetNamespace() {
		u = &unstructured.Unstructured{Object: maps.Clone(u.Object)}
		u.Object["metadata"] = maps.Clone(metadata)
		u.SetNamespace(namespace)
	}
	return &node{Unstructured: u, id: identify(u.Object), entry: e}
}
