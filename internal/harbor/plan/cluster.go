package plan

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
)

// key names a resource or a Secret.
type key struct{ kind, namespace, name string }

func keyOf(u *unstructured.Unstructured) key { return key{u.GetKind(), u.GetNamespace(), u.GetName()} }

func (k key) compare(other key) int {
	return cmp.Or(
		cmp.Compare(k.kind, other.kind),
		cmp.Compare(k.namespace, other.namespace),
		cmp.Compare(k.name, other.name),
	)
}

// cluster is the cluster that the reconcilers see in a plan: objects in memory.
type cluster struct {
	// Client is nil. A plan only calls Get, List and Scheme.
	client.Client

	scheme  *runtime.Scheme
	objects map[key]*unstructured.Unstructured
	// typed has the same objects by kind, decoded once: each resource is compared with all others of its kind.
	typed map[string]map[key]runtime.Object
}

func (c *cluster) put(u *unstructured.Unstructured) error {
	object, err := c.scheme.New(u.GroupVersionKind())
	if err == nil {
		err = runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, object)
	}
	if err != nil {
		return fmt.Errorf("read %s %s: %w", u.GetKind(), client.ObjectKeyFromObject(u), err)
	}
	if c.typed[u.GetKind()] == nil {
		c.typed[u.GetKind()] = map[key]runtime.Object{}
	}
	c.objects[keyOf(u)], c.typed[u.GetKind()][keyOf(u)] = u, object
	return nil
}

func (c *cluster) remove(k key) {
	delete(c.objects, k)
	delete(c.typed[k.kind], k)
}

// Scheme knows the Harbor kinds and Secrets.
func (c *cluster) Scheme() *runtime.Scheme { return c.scheme }

// Get reads one object.
func (c *cluster) Get(_ context.Context, name client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	gvk, err := apiutil.GVKForObject(into, c.scheme)
	if err != nil {
		return fmt.Errorf("find the kind: %w", err)
	}

	found := c.objects[key{gvk.Kind, name.Namespace, name.Name}]
	if found == nil {
		return apierrors.NewNotFound(schema.GroupResource{Group: gvk.Group, Resource: gvk.Kind}, name.Name)
	}
	if u, ok := into.(*unstructured.Unstructured); ok {
		found.DeepCopyInto(u)
	} else if err := runtime.DefaultUnstructuredConverter.FromUnstructured(found.Object, into); err != nil {
		return fmt.Errorf("decode it: %w", err)
	}

	return nil
}

// List reads the objects of a kind, in one namespace or in all.
func (c *cluster) List(_ context.Context, into client.ObjectList, options ...client.ListOption) error {
	gvk, err := apiutil.GVKForObject(into, c.scheme)
	if err != nil {
		return fmt.Errorf("find the kind: %w", err)
	}

	namespace := new(client.ListOptions).ApplyOptions(options).Namespace
	all := c.typed[strings.TrimSuffix(gvk.Kind, "List")]
	var items []runtime.Object
	for _, k := range slices.SortedFunc(maps.Keys(all), key.compare) {
		if namespace == "" || k.namespace == namespace {
			items = append(items, all[k])
		}
	}

	if err := apimeta.SetList(into, items); err != nil {
		return fmt.Errorf("fill the list: %w", err)
	}

	return nil
}
