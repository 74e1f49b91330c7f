// Package crosscheck says whether valid objects work together: whether pods find what they need, traffic reaches them, and
// autoscalers, monitors and budgets have their targets.
//
// The cluster may have more than the files do, so every problem is a warning, and an absent object is one only with evidence of a mistake.
package crosscheck

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

// Object is an object with what is known of how it is applied.
type Object struct {
	*unstructured.Unstructured
	// Namespace is the one that it gets, and Namespaced says that its kind certainly has one.
	Namespace  string
	Namespaced bool
	// NamespaceAssumed says that neither the object nor a known applier names the Namespace.
	NamespaceAssumed bool
	// Group is equal for objects that are written or applied together, and Scope for those that certainly go to one cluster.
	Group, Scope string
	// Creates is the namespace that its applier creates, if any.
	Creates string
}

// Unrendered is a release whose objects are not known.
type Unrendered struct {
	// Namespace may be any if it is empty or has a placeholder.
	Namespace string
	// Names are those that its objects are likely named after, and Values its values.
	Names  []string
	Values map[string]any
}

// Input is what one API server gets.
type Input struct {
	Table      *references.Table
	Objects    []Object
	Unrendered []Unrendered
	// Namespaces are sorted. Other parts of the repository create them, perhaps on this API server.
	Namespaces []string
	// Complete says that there are no further objects in the files. Whole says also that the files describe a whole cluster.
	Complete, Whole bool
}

// Cluster is an Input with its indexes. It is safe for concurrent use.
type Cluster struct {
	input Input
	nodes map[*unstructured.Unstructured]*node
	index *references.Index
	// spaces are by namespace, with the cluster-scoped objects under the empty name.
	spaces map[string]*space
	// named are the provided objects by name, and needed has those that something refers to, as true unless that is optional.
	named  map[string][]*candidate
	needed map[references.ID]bool
	// namespaces are the problems of missing namespaces, each at the first object of a group that goes there.
	namespaces func() map[*node]Problem
	// outside are the kinds of which the cluster has many that the files do not.
	outside func() map[schema.GroupKind]bool
	all     []*node
}

// node is an object with what it needs and provides.
type node struct {
	Object
	id       references.ID
	needs    []references.Need
	provides []references.Provided
	// pod has no Spec for a kind without pods.
	pod    references.Pod
	labels map[string]string
}

// space is what one namespace holds.
type space struct {
	all    []*node
	byKind map[string][]*node
	// candidates are the provided objects with a known name.
	candidates map[schema.GroupKind][]*candidate
	// pods and services find them by label.
	pods, services labelIndex
	// scalers are the autoscalers by target.
	scalers map[references.ID]*node
	// operated are the custom resources whose operators may make objects.
	operated   []*node
	unrendered []Unrendered
	// mentioned are the words in places that may use an object, and promised those in places that may make one.
	mentioned, promised func() map[string]bool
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
		Object: o, id: references.IDOf(o.Unstructured, o.Namespace), needs: table.Needs(o.Unstructured, o.Namespace),
		provides: table.Provides(o.Unstructured, o.Namespace),
	}
	if n.pod, _ = references.PodOf(o.Unstructured); n.pod.Spec != nil {
		n.labels = n.pod.Labels
	} else if n.is("Service") || n.is("Namespace") {
		n.labels = references.Labels(n.at("metadata", "labels"))
	}
	return n
}

func newCluster(input Input, nodes []*node) *Cluster {
	c := &Cluster{
		input: input, nodes: make(map[*unstructured.Unstructured]*node, len(nodes)), index: input.Table.NewIndex(), all: nodes,
		spaces: map[string]*space{}, named: map[string][]*candidate{}, needed: map[references.ID]bool{},
	}
	c.namespaces = sync.OnceValue(c.missingNamespaces)
	c.outside = sync.OnceValue(c.findOutside)
	c.addSpace("")
	for _, n := range nodes {
		c.add(n)
	}
	for _, r := range input.Unrendered {
		namespaces := []string{"", r.Namespace}
		if r.Namespace == "" || unknown(r.Namespace) {
			namespaces = slices.Collect(maps.Keys(c.spaces))
		}
		for _, namespace := range namespaces {
			c.addSpace(namespace).unrendered = append(c.addSpace(namespace).unrendered, r)
		}
	}
	return c
}

func (c *Cluster) add(n *node) {
	c.nodes[n.Unstructured] = n
	c.index.Insert(n.provides...)
	for _, p := range n.provides {
		if !p.Pattern() && !unknown(p.Name) && p.Namespace != "*" {
			one, s := newCandidate(p, n), c.addSpace(p.Namespace)
			s.candidates[p.GroupKind], c.named[p.Name] = append(s.candidates[p.GroupKind], one), append(c.named[p.Name], one)
		}
	}
	s := c.addSpace(n.id.Namespace)
	s.all, s.byKind[n.id.GroupKind.String()] = append(s.all, n), append(s.byKind[n.id.GroupKind.String()], n)
	for _, need := range n.needs {
		c.needed[need.ID] = c.needed[need.ID] || !need.Optional
		c.addSpace(need.Namespace)
		if n.is("HorizontalPodAutoscaler.autoscaling") || n.is("ScaledObject.keda.sh") {
			s.scalers[need.ID] = n
		}
	}
	switch {
	case n.pod.Spec != nil:
		s.pods.add(n)
	case n.is("Service"):
		s.services.add(n)
	case mayMakeObjects(n.id.GroupKind):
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
	s := &space{byKind: map[string][]*node{}, candidates: map[schema.GroupKind][]*candidate{}, scalers: map[references.ID]*node{}}
	s.mentioned, s.targeted = sync.OnceValue(s.findMentioned), sync.OnceValue(s.findTargeted)
	s.promised = sync.OnceValue(func() map[string]bool { return s.findPromised(table) })
	return s
}

// in returns a namespace, which may be empty.
func (c *Cluster) in(namespace string) *space {
	if s := c.spaces[namespace]; s != nil {
		return s
	}
	return newSpace(c.input.Table)
}

// closed reports whether all that the files put into a namespace is known.
func (c *Cluster) closed(namespace string) bool {
	return c.input.Complete && len(c.in(namespace).unrendered) == 0
}

// written returns the objects that are an identity, and nothing if something else may provide it too.
func (c *Cluster) written(id references.ID) []*node {
	found := c.index.Find(id)
	out := make([]*node, len(found))
	for i, p := range found {
		if !p.Itself || p.ID != id {
			return nil
		}
		out[i] = c.nodes[p.By]
	}
	return out
}

// Replacing returns the part of the cluster that matters to some of its problems, with other objects in place of those of a release.
func (c *Cluster) Replacing(problems []Problem, old, with []*unstructured.Unstructured, namespace string) *Cluster {
	like, gone, spaces := c.nodes[problems[0].Object].Object, map[*unstructured.Unstructured]bool{}, []string{"", namespace}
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
		nodes = append(nodes, slices.DeleteFunc(slices.Clone(c.in(name).all), func(n *node) bool { return gone[n.Unstructured] })...)
	}
	for _, u := range with {
		o := Object{Unstructured: u, Namespace: references.IDOf(u, namespace).Namespace, Group: like.Group, Scope: like.Scope}
		nodes = append(nodes, newNode(c.input.Table, o))
	}
	part := newCluster(c.input, nodes)
	part.outside = c.outside
	return part
}

// Has reports whether something provides an object, or may do so.
func (c *Cluster) Has(id references.ID) bool { return len(c.index.Find(id)) > 0 }

// mayMakeObjects is false for the built-in kinds, and for add-ons that make no pods or Services, and only the Secrets that the table knows.
func mayMakeObjects(kind schema.GroupKind) bool {
	switch kind.Group {
	case "cert-manager.io", "external-secrets.io", "bitnami.com", "traefik.io", "traefik.containo.us", "cilium.io", "metallb.io", "kyverno.io",
		"route.openshift.io", "networking.istio.io", "security.istio.io", "onepassword.com", "secrets.hashicorp.com":
		return false
	case "monitoring.coreos.com":
		return slices.Contains([]string{"Prometheus", "PrometheusAgent", "Alertmanager", "ThanosRuler"}, kind.Kind)
	case "gateway.networking.k8s.io":
		return kind.Kind == "Gateway"
	case "argoproj.io":
		return !strings.HasPrefix(kind.Kind, "App")
	case "keda.sh":
		return kind.Kind == "ScaledJob"
	}
	return isCustom(kind) && !strings.HasSuffix(kind.Group, ".toolkit.fluxcd.io")
}

func isCustom(kind schema.GroupKind) bool {
	return strings.Contains(kind.Group, ".") && (!strings.HasSuffix(kind.Group, ".k8s.io") || kind.Group == "gateway.networking.k8s.io")
}
