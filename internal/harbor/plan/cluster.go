package plan

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
)

// memoryCluster stands in for the Kubernetes API, so that the reconcilers can run without a cluster.
// It holds Harbor resources and Secrets.
type memoryCluster struct {
	// Client is nil and only completes the interface. While planning, the reconcilers call just Get, List and Scheme.
	client.Client

	scheme  *runtime.Scheme
	objects map[resourceKey]*unstructured.Unstructured
	// typedByKind caches the decoded objects for List.
	typedByKind map[string]map[resourceKey]runtime.Object

	// kinds computes the index keys of the resources that manage an object in Harbor.
	kinds map[string]lifecycle.Registrable
	// index holds the resources by their index keys.
	index map[indexKey]map[resourceKey]bool
}

// indexKey is a key of lifecycle.WithAnyKey for one kind.
type indexKey struct {
	kind string
	key  string
}

// newMemoryCluster returns an empty cluster.
func newMemoryCluster(kinds map[string]lifecycle.Registrable) (*memoryCluster, error) {
	scheme := runtime.NewScheme()
	schemeBuilder := runtime.NewSchemeBuilder(corev1.AddToScheme, v1alpha1.AddToScheme)
	if err := schemeBuilder.AddToScheme(scheme); err != nil {
		return nil, fmt.Errorf("register the kinds: %w", err)
	}

	return &memoryCluster{
		scheme:      scheme,
		objects:     map[resourceKey]*unstructured.Unstructured{},
		typedByKind: map[string]map[resourceKey]runtime.Object{},
		kinds:       kinds,
		index:       map[indexKey]map[resourceKey]bool{},
	}, nil
}

// put creates or replaces an object. Call it again after changing a stored object, so that List sees the change.
func (c *memoryCluster) put(object *unstructured.Unstructured) error {
	key := keyOf(object)

	typed, err := c.scheme.New(object.GroupVersionKind())
	if err != nil {
		return fmt.Errorf("read %s %s: %w", key.kind, client.ObjectKeyFromObject(object), err)
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, typed); err != nil {
		return fmt.Errorf("read %s %s: %w", key.kind, client.ObjectKeyFromObject(object), err)
	}

	if c.typedByKind[key.kind] == nil {
		c.typedByKind[key.kind] = map[resourceKey]runtime.Object{}
	}
	c.remove(key)
	c.typedByKind[key.kind][key] = typed
	c.objects[key] = object

	for _, indexed := range c.indexKeys(key) {
		if c.index[indexed] == nil {
			c.index[indexed] = map[resourceKey]bool{}
		}
		c.index[indexed][key] = true
	}

	return nil
}

// indexKeys returns the index keys of a stored resource.
func (c *memoryCluster) indexKeys(key resourceKey) []indexKey {
	resource, isStored := c.typedByKind[key.kind][key].(client.Object)
	if !isStored || c.kinds[key.kind] == nil {
		return nil
	}

	var keys []indexKey
	for _, text := range c.kinds[key.kind].IndexKeys(resource) {
		keys = append(keys, indexKey{kind: key.kind, key: text})
	}
	return keys
}

func (c *memoryCluster) remove(key resourceKey) {
	for _, indexed := range c.indexKeys(key) {
		delete(c.index[indexed], key)
	}

	delete(c.objects, key)
	delete(c.typedByKind[key.kind], key)
}

// Scheme returns a scheme with the Harbor kinds and the core kinds.
func (c *memoryCluster) Scheme() *runtime.Scheme {
	return c.scheme
}

// Get implements client.Reader for typed and unstructured objects.
func (c *memoryCluster) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	gvk, err := apiutil.GVKForObject(into, c.scheme)
	if err != nil {
		return fmt.Errorf("find the kind: %w", err)
	}

	stored := c.objects[resourceKey{kind: gvk.Kind, namespace: key.Namespace, name: key.Name}]
	if stored == nil {
		//nolint:wrapcheck // It is the error that a client gives.
		return apierrors.NewNotFound(schema.GroupResource{Group: gvk.Group, Resource: gvk.Kind}, key.Name)
	}

	if untyped, ok := into.(*unstructured.Unstructured); ok {
		stored.DeepCopyInto(untyped)
		return nil
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(stored.Object, into); err != nil {
		return fmt.Errorf("decode it: %w", err)
	}

	return nil
}

// List implements client.Reader for typed lists. It ignores all options except the namespace and WithAnyKey.
func (c *memoryCluster) List(_ context.Context, into client.ObjectList, options ...client.ListOption) error {
	gvk, err := apiutil.GVKForObject(into, c.scheme)
	if err != nil {
		return fmt.Errorf("find the kind: %w", err)
	}

	var listOptions client.ListOptions
	listOptions.ApplyOptions(options)
	objects := c.selectByHint(strings.TrimSuffix(gvk.Kind, "List"), options)

	var items []runtime.Object
	for _, key := range sortedKeys(objects) {
		if listOptions.Namespace == "" || key.namespace == listOptions.Namespace {
			items = append(items, objects[key])
		}
	}

	if err := apimeta.SetList(into, items); err != nil {
		return fmt.Errorf("fill the list: %w", err)
	}

	return nil
}

// selectByHint returns the objects of a kind that match the option WithAnyKey, or all if there is no such option.
func (c *memoryCluster) selectByHint(kind string, options []client.ListOption) map[resourceKey]runtime.Object {
	for _, option := range options {
		hint, isHint := option.(lifecycle.WithAnyKey)
		if !isHint {
			continue
		}

		selected := map[resourceKey]runtime.Object{}
		for _, text := range hint {
			for key := range c.index[indexKey{kind: kind, key: text}] {
				selected[key] = c.typedByKind[kind][key]
			}
		}
		return selected
	}

	return c.typedByKind[kind]
}

// resourceKey identifies a Harbor resource or a Secret in the cluster.
type resourceKey struct {
	kind      string
	namespace string
	name      string
}

func keyOf(object *unstructured.Unstructured) resourceKey {
	return resourceKey{kind: object.GetKind(), namespace: object.GetNamespace(), name: object.GetName()}
}

func (k resourceKey) compare(other resourceKey) int {
	return cmp.Or(
		cmp.Compare(k.kind, other.kind),
		cmp.Compare(k.namespace, other.namespace),
		cmp.Compare(k.name, other.name),
	)
}

// sortedKeys returns the keys of a map in a fixed order, which keeps a plan reproducible.
func sortedKeys[V any](byKey map[resourceKey]V) []resourceKey {
	return slices.SortedFunc(maps.Keys(byKey), resourceKey.compare)
}
