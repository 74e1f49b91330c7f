package render

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
)

// foundClient is a fake cluster for the template function lookup in Helm's own engine. With it, the comparisons in
// helm_test.go show Helm the same live objects as our engine.
//
// Helm calls GetClientFor, Namespace, and then Get or List. Each call fills in a part of the key, in a copy.
type foundClient struct {
	dynamic.NamespaceableResourceInterface // Nil, because lookup calls no other method.

	found map[LookupKey]map[string]any // The live objects. A list has a key without a name.
	key   LookupKey                    // What the calls so far have selected.
}

// GetClientFor selects a kind, and reports it as namespaced.
func (c foundClient) GetClientFor(apiVersion, kind string) (dynamic.NamespaceableResourceInterface, bool, error) {
	c.key = LookupKey{APIVersion: apiVersion, Kind: kind}
	return c, true, nil
}

// Namespace selects a namespace.
func (c foundClient) Namespace(namespace string) dynamic.ResourceInterface {
	c.key.Namespace = namespace
	return c
}

// Get returns a copy of the named object, or a NotFound error.
func (c foundClient) Get(
	_ context.Context,
	name string,
	_ metav1.GetOptions,
	_ ...string,
) (*unstructured.Unstructured, error) {
	c.key.Name = name
	content := c.found[c.key]
	if content == nil {
		return nil, apierrors.NewNotFound(schema.GroupResource{Resource: c.key.Kind}, name)
	}

	object := &unstructured.Unstructured{Object: content}
	return object.DeepCopy(), nil
}

// List returns the list of the selected kind and namespace, or a NotFound error.
func (c foundClient) List(ctx context.Context, _ metav1.ListOptions) (*unstructured.UnstructuredList, error) {
	found, err := c.Get(ctx, "", metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	return found.ToList()
}
