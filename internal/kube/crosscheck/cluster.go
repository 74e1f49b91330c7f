// Package crosscheck says whether valid objects work together: whether pods find what they need, traffic reaches them, and
// autoscalers, monitors and budgets have their targets.
//
// The cluster may have more than the files do, so every problem is a warning, and an absent object is one only with evidence of a mistake.
package crosscheck

import (
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// Object is an object with what is known of how it is applied.
type Object struct {
	*unstructured.Unstructured
	// Namespace is the one that it gets, and Namespaced says that its kind certainly has one.
	Namespace  string
	Namespaced bool
	// NamespaceAssumed says that neither the object nor a known applier names the Namespace.
	NamespaceAssumed bool
	// Group is equal for objects that are written or applied together, and Scope for those that
	// certainly go to one cluster.
	Group, Scope string
	// Creates is the namespace that its applier creates, if any.
	Creates string
}

// Input is what one API server gets.
type Input struct {
	Table   *references.Table
	Objects []Object
	// Index has what the Objects provide, and may have more. It is made of them if it is nil.
	Index *references.Index
	Gaps  references.Gaps
	// Before is the same API server in the base of a change, or nil.
	Before *Cluster
	// OnHiddenByGap, unless it is nil, is called with each problem that a gap may resolve. Calls may be concurrent.
	OnHiddenByGap func(Problem)
	// MadeElsewhere, unless it is nil, reports whether another tool makes an object of a kind and
	// name, for this cluster or another.
	MadeElsewhere func(kind, name string) bool
	// Complete says that the Objects and Gaps are all that the files have, not just one release.
	// Whole says also that the files describe a whole cluster.
	Complete, Whole bool
}

// Cluster is an Input with its indexes. It is safe for concurrent use.
type Cluster struct {
	input Input
	nodes map[*unstructured.Unstructured]*node
	index *references.Index
	// spaces are by namespace, with the cluster-scoped objects under the empty name.
	spaces map[string]*space
	// needed has the objects that something refers to, as true unless that is optional.
	needed map[object.ID]bool
	// namespaces are the problems of missing namespaces, each at the first object of a group that goes there.
	namespaces func() map[*node]Problem
	// outside are the kinds of which the cluster has many that the files do not.
	outside func() map[schema.GroupKind]bool
	all     []*node
}

// node is an object with what it needs.
type node struct {
	Object
	id    object.ID
	needs []references.Need
	// pod has no Spec for a kind without pods.
	pod    references.Pod
	labels map[string]string
}

// space is what one namespace holds.
type space struct {
	all    []*node
	byKind map[string][]*node
	// pods and services find them by label.
	pods, services labelIndex
	// scalers are the autoscalers by target.
	scalers map[object.ID]*node
	// operated are the custom resources whose operators may make objects.
	operated []*node
	// mentioned are the words in places that may use an object, and promised those in places that may make one.
	mentioned, promised func() references.Mentions
	// targeted are the ports that the Services send traffic to.
	targeted func() map[string]bool
}

// New indexes an input.
func New(input Input) *Cluster {
	nodes := make([]*node, len(input.Objects))
	for i, o := range input.Objects {
		nodes[i] = newNode(input.Table, o)
	}
	return newCluster(input, nodes)
}

func newNode(table *references.Table, o Object) *node {
	n := &node{
		Object: o,
		id:     references.IDOf(o.Unstructured, o.Namespace),
		needs:  table.Needs(o.Unstructured, o.Namespace),
	}
	n.pod, _ = references.PodOf(o.Unstructured)
	if n.pod.Spec != nil {
		n.labels = n.pod.Labels
	} else if n.is("Service") || n.is("Namespace") {
		n.labels = references.Labels(n.at("metadata", "labels"))
	}
	return n
}

func newCluster(input Input, nodes []*node) *Cluster {
	c := &Cluster{
		input:  input,
		nodes:  make(map[*unstructured.Unstructured]*node, len(nodes)),
		index:  input.Index,
		all:    nodes,
		spaces: map[string]*space{},
		needed: map[object.ID]bool{},
	}
	c.namespaces = sync.OnceValue(c.missingNamespaces)
	c.outside = sync.OnceValue(c.findOutside)
	if c.index == nil {
		c.index = input.Table.NewIndex()
		for _, n := range nodes {
			c.index.Add(n.Unstructured, n.Namespace)
		}
	}

	c.addSpace("")
	for _, n := range nodes {
		c.add(n)
	}

	return c
}

func (c *Cluster) add(n *node) {
	c.nodes[n.Unstructured] = n
	s := c.addSpace(n.id.Namespace)
	s.all, s.byKind[n.id.GroupKind.String()] = append(s.all, n), append(s.byKind[n.id.GroupKind.String()], n)
	for _, need := range n.needs {
		c.needed[need.ID] = c.needed[need.ID] || !need.Optional
		c.addSpace(need.Namespace)
		if n.isAutoscaler() {
			s.scalers[need.ID] = n
		}
	}

	switch {
	case n.pod.Spec != nil:
		s.pods.add(n)
	case n.is("Service"):
		s.services.add(n)
	case references.MayMakeObjects(n.id.GroupKind):
		s.operated = append(s.operated, n)
	}
}

func (c *Cluster) addSpace(namespace string) *space {
	if c.spaces[namespace] == nil {
		c.spaces[namespace] = newSpace(c.input.Table)
	}
	return c.spaces[namespace]
}

func newSpace(table *references.Table) *space {
	s := &space{byKind: map[string][]*node{}, scalers: map[object.ID]*node{}}
	s.targeted = sync.OnceValue(s.findTargeted)
	s.mentioned = sync.OnceValue(func() references.Mentions { return s.findMentioned(table) })
	s.promised = sync.OnceValue(func() references.Mentions { return s.findPromised(table) })
	return s
}

// in returns a namespace, which may be empty.
func (c *Cluster) in(namespace string) *space {
	if s := c.spaces[namespace]; s != nil {
		return s
	}
	return newSpace(c.input.Table)
}

// written returns the objects that are an identity, and nothing if something else may provide it too.
func (c *Cluster) written(id object.ID) []*node {
	found := c.index.Find(id)
	out := make([]*node, len(found))
	for i, p := range found {
		if !p.Itself || p.ID != id || c.nodes[p.By] == nil {
			return nil
		}
		out[i] = c.nodes[p.By]
	}
	return out
}

// WithReplacedObjects returns the part of the cluster that matters to some of its problems, with other
// objects in place of those of a release.
func (c *Cluster) WithReplacedObjects(problems []Problem, old, with []*unstructured.Unstructured, namespace string) *Cluster {
	like := c.nodes[problems[0].Object].Object
	gone := map[*unstructured.Unstructured]bool{}
	spaces := []string{"", namespace}
	for _, u := range old {
		gone[u] = true
	}

	for _, p := range problems {
		spaces = append(spaces, c.nodes[p.Object].id.Namespace, p.Missing.Namespace)
		if other := c.nodes[p.Other]; other != nil {
			spaces = append(spaces, other.id.Namespace)
		}
	}

	slices.Sort(spaces)
	var nodes []*node
	for _, name := range slices.Compact(spaces) {
		nodes = append(nodes, slices.DeleteFunc(slices.Clone(c.in(name).all), func(n *node) bool {
			return gone[n.Unstructured]
		})...)
	}

	for _, u := range with {
		o := Object{
			Unstructured: u,
			Namespace:    references.IDOf(u, namespace).Namespace,
			Group:        like.Group,
			Scope:        like.Scope,
		}
		nodes = append(nodes, newNode(c.input.Table, o))
	}

	input := c.input
	input.Index = nil
	input.OnHiddenByGap = nil
	part := newCluster(input, nodes)
	part.outside = c.outside
	return part
}

// Has reports whether something provides an object, or may do so.
func (c *Cluster) Has(id object.ID) bool { return c.index.Has(id) }

// Provider returns the object that certainly provides another one, or nil.
func (c *Cluster) Provider(id object.ID) *unstructured.Unstructured {
	for _, p := range c.index.Find(id) {
		if p.By != nil && !p.IsPattern() {
			return p.By
		}
	}
	return nil
}

// Generates reports whether Kustomize generates an object, and adds a hash to its name.
func (c *Cluster) Generates(id object.ID) bool {
	_, found := c.index.FindClosestMatch(id, func(m references.Match) bool { return m.Evidence == references.Hash })
	return found
}

// NeedsExternalObject reports whether the objects need an object of a kind that nothing in the files provides.
func (c *Cluster) NeedsExternalObject(kind schema.GroupKind) bool {
	for id, required := range c.needed {
		if required && id.GroupKind == kind && !unknown(id.Name+id.Namespace) && !c.index.Has(id) {
			return true
		}
	}
	return false
}
