package render

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
)

// foundClient gives Helm's own engine the live objects of a request.
type foundClient struct {
	dynamic.NamespaceableResourceInterface
	found map[LookupKey]map[string]any
	key   LookupKey
}

func (c foundClient) GetClientFor(apiVersion, kind string) (dynamic.NamespaceableResourceInterface, bool, error) {
	c.key = LookupKey{APIVersion: apiVersion, Kind: kind}
	return c, true, nil
}

func (c foundClient) Namespace(namespace string) dynamic.ResourceInterface {
	c.key.Namespace = namespace
	return c
}

func (c foundClient) Get(_ context.Context, name string, _ metav1.GetOptions, _ ...string) (*unstructured.Unstructured, error) {
	if c.key.Name = name; c.found[c.key] == nil {
		return nil, apierrors.NewNotFound(schema.GroupResource{Resource: c.key.Kind}, name)
	}
	return (&unstructured.Unstructured{Object: c.found[c.key]}).DeepCopy(), nil
}

func (c foundClient) List(ctx context.Context, _ metav1.ListOptions) (*unstructured.UnstructuredList, error) {
	found, err := c.Get(ctx, "", metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	return found.ToList()
}
