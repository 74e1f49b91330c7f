// Package crosscheck checks that individually valid objects work together: pods find their Secrets and volumes,
// traffic reaches the pods, and autoscalers, monitors and disruption budgets have their targets.
//
// A live cluster may have more objects than the repository declares. Every problem is therefore a warning, and a
// missing object counts only if there is evidence of a mistake, such as an object with nearly the same name.
package crosscheck

import (
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// Object is a manifest with the facts about how it is applied.
type Object struct {
	*unstructured.Unstructured
	// Namespace is the namespace that the object is applied to.
	Namespace string
	// Namespaced is true if the kind is known to be namespaced.
	Namespaced bool
	// NamespaceAssumed is true if neither the manifest nor a resource that applies it sets the Namespace.
	NamespaceAssumed bool
	// ApplyGroup is an opaque key that is equal for objects that are written or applied together. It is not an API
	// group.
	ApplyGroup string
	// Scope is an opaque key that is equal for objects that certainly go to the same cluster.
	Scope string
	// CreatedNamespace is the namespace that the object's release or Application creates, if any.
	CreatedNamespace string
}

// Input describes everything that is applied to one API server.
type Input struct {
	// Table knows the references between kinds.
	Table *references.Table
	// Objects are the manifests that can be checked.
	Objects []Object
	// Index must cover the Objects, and may contain more. If it is nil, it is built from the Objects.
	Index *references.Index
	// Gaps are the releases and manifests whose objects are unknown, because they were not rendered or built.
	Gaps references.Gaps
	// Before is the same cluster before the change under review, or nil.
	Before *Cluster
	// OnHiddenByGap is called, possibly concurrently, with each problem that a gap may resolve. It may be nil.
	OnHiddenByGap func(Problem)
	// MadeElsewhere reports whether a tool such as Terraform creates an object, in any cluster. It may be nil.
	MadeElsewhere func(kind, name string) bool
	// Complete is true if the Objects and Gaps cover all files, rather than a single release.
	Complete bool
	// IsWholeCluster is true if, in addition, the files describe an entire cluster.
	IsWholeCluster bool
}

// Cluster indexes an Input so that each object can be checked against the others. It is safe for concurrent use.
type Cluster struct {
	input Input
	index *references.Index

	// objects lists all objects in the order of the input.
	objects    []*node
	byManifest map[*unstructured.Unstructured]*node
	// byNamespace has the cluster-scoped objects under the empty name.
	byNamespace map[string]*namespaceIndex
	// referenced has an entry for the target of each reference. The value is false if all references are optional.
	referenced map[object.ID]bool

	// These functions compute their result on first use. See the find methods with the same names.
	namespaceProblems func() map[*node]Problem
	externalKinds     func() map[schema.GroupKind]bool
}

// namespaceIndex holds the objects of one namespace.
type namespaceIndex struct {
	objects []*node
	// byKind has keys such as "Deployment.apps".
	byKind map[string][]*node
	// workloads are indexed by the labels of their pods.
	workloads labelIndex
	// services are indexed by their own labels.
	services labelIndex
	// autoscalers are keyed by the workload that they scale.
	autoscalers map[object.ID]*node
	// operatorResources are the custom resources whose operators may create further objects.
	operatorResources []*node

	// These functions compute their result on first use. See the find methods with the same names.
	possiblyUsedNames    func() references.Mentions
	possiblyCreatedNames func() references.Mentions
	targetedPorts        func() map[string]bool
}

// New returns a Cluster for checking the objects of the input.
func New(input Input) *Cluster {
	objects := make([]*node, len(input.Objects))
	for i, obj := range input.Objects {
		objects[i] = newNode(input.Table, obj)
	}
	return newCluster(input, objects)
}

func newCluster(input Input, objects []*node) *Cluster {
	c := &Cluster{
		input:       input,
		index:       input.Index,
		objects:     objects,
		byManifest:  make(map[*unstructured.Unstructured]*node, len(objects)),
		byNamespace: map[string]*namespaceIndex{},
		referenced:  map[object.ID]bool{},
	}
	c.namespaceProblems = sync.OnceValue(c.findNamespaceProblems)
	c.externalKinds = sync.OnceValue(c.findExternalKinds)

	if c.index == nil {
		c.index = input.Table.NewIndex()
		for _, obj := range objects {
			c.index.Add(obj.Unstructured, obj.Namespace)
		}
	}

	c.ensureNamespace("")
	for _, obj := range objects {
		c.addObject(obj)
	}

	return c
}

func (c *Cluster) addObject(obj *node) {
	c.byManifest[obj.Unstructured] = obj

	namespace := c.ensureNamespace(obj.id.Namespace)
	kind := obj.id.GroupKind.String()
	namespace.objects = append(namespace.objects, obj)
	namespace.byKind[kind] = append(namespace.byKind[kind], obj)

	for _, need := range obj.needs {
		c.referenced[need.ID] = c.referenced[need.ID] || !need.Optional
		c.ensureNamespace(need.Namespace)
		if obj.isAutoscaler() {
			namespace.autoscalers[need.ID] = obj
		}
	}

	switch {
	case obj.pod.Spec != nil:
		namespace.workloads.add(obj)
	case obj.isKind("Service"):
		namespace.services.add(obj)
	case references.MayMakeObjects(obj.id.GroupKind):
		namespace.operatorResources = append(namespace.operatorResources, obj)
	}
}

// ensureNamespace returns the index of a namespace, adding it if needed. It is only for building the Cluster.
func (c *Cluster) ensureNamespace(name string) *namespaceIndex {
	if c.byNamespace[name] == nil {
		c.byNamespace[name] = newNamespaceIndex(c.input.Table)
	}
	return c.byNamespace[name]
}

func newNamespaceIndex(table *references.Table) *namespaceIndex {
	ns := &namespaceIndex{byKind: map[string][]*node{}, autoscalers: map[object.ID]*node{}}
	ns.targetedPorts = sync.OnceValue(ns.findTargetedPorts)
	ns.possiblyUsedNames = sync.OnceValue(func() references.Mentions { return ns.findPossiblyUsedNames(table) })
	ns.possiblyCreatedNames = sync.OnceValue(func() references.Mentions { return ns.findPossiblyCreatedNames(table) })
	return ns
}

// namespace returns the index of a namespace. The index is empty for an unknown namespace.
func (c *Cluster) namespace(name string) *namespaceIndex {
	if index := c.byNamespace[name]; index != nil {
		return index
	}
	return newNamespaceIndex(c.input.Table)
}

func (c *Cluster) clusterScoped() *namespaceIndex { return c.namespace("") }

// isReferenced reports whether any reference, even an optional one, names an object.
func (c *Cluster) isReferenced(id object.ID) bool {
	_, found := c.referenced[id]
	return found
}

// findManifests returns the manifests that declare an object. It returns none if the object may also come from
// another source, such as a controller, because its content is then unknown.
func (c *Cluster) findManifests(id object.ID) []*node {
	providers := c.index.Find(id)

	manifests := make([]*node, len(providers))
	for i, provider := range providers {
		manifest := c.byManifest[provider.By]
		if manifest == nil || !provider.Itself || provider.ID != id {
			return nil
		}
		manifests[i] = manifest
	}
	return manifests
}

// WithReplacedObjects returns a cluster in which a release has newObjects instead of oldObjects, for testing whether
// another render fixes some problems. It contains only the namespaces that matter to the release and the problems.
// There must be at least one problem.
func (c *Cluster) WithReplacedObjects(
	problems []Problem, oldObjects, newObjects []*unstructured.Unstructured, releaseNamespace string,
) *Cluster {
	isReplaced := map[*unstructured.Unstructured]bool{}
	for _, manifest := range oldObjects {
		isReplaced[manifest] = true
	}

	var objects []*node
	for _, name := range c.affectedNamespaces(problems, releaseNamespace) {
		for _, obj := range c.namespace(name).objects {
			if !isReplaced[obj.Unstructured] {
				objects = append(objects, obj)
			}
		}
	}

	releaseMember := c.byManifest[problems[0].Object]
	for _, manifest := range newObjects {
		objects = append(objects, newNode(c.input.Table, Object{
			Unstructured: manifest,
			Namespace:    references.IDOf(manifest, releaseNamespace).Namespace,
			ApplyGroup:   releaseMember.ApplyGroup,
			Scope:        releaseMember.Scope,
		}))
	}

	input := c.input
	input.Index = nil
	input.OnHiddenByGap = nil

	partial := newCluster(input, objects)
	// This statistic describes the whole cluster, so it must not be recomputed from a part.
	partial.externalKinds = c.externalKinds
	return partial
}

// affectedNamespaces returns the namespaces of a release and of the objects in its problems, and "" for the
// cluster-scoped objects.
func (c *Cluster) affectedNamespaces(problems []Problem, releaseNamespace string) []string {
	names := []string{"", releaseNamespace}
	for _, problem := range problems {
		names = append(names, c.byManifest[problem.Object].id.Namespace, problem.Missing.Namespace)
		if other := c.byManifest[problem.Other]; other != nil {
			names = append(names, other.id.Namespace)
		}
	}
	return sortedUnique(names)
}

// Has reports whether an object is declared by a manifest or may exist at run time.
func (c *Cluster) Has(id object.ID) bool { return c.index.Has(id) }

// Provider returns the manifest that declares an object or causes its creation under that exact name, or nil.
func (c *Cluster) Provider(id object.ID) *unstructured.Unstructured {
	for _, provided := range c.index.Find(id) {
		if provided.By != nil && !provided.IsPattern() {
			return provided.By
		}
	}
	return nil
}

// Generates reports whether Kustomize generates an object and adds a hash suffix to its name.
func (c *Cluster) Generates(id object.ID) bool {
	differsInHash := func(match references.Match) bool { return match.Evidence == references.Hash }
	_, found := c.index.FindClosestMatch(id, differsInHash)
	return found
}

// NeedsExternalObject reports whether the manifests require an object of a kind that none of them provides.
func (c *Cluster) NeedsExternalObject(kind schema.GroupKind) bool {
	for id, required := range c.referenced {
		if !required || id.GroupKind != kind {
			continue
		}
		if !hasPlaceholder(id.Name+id.Namespace) && !c.index.Has(id) {
			return true
		}
	}
	return false
}
