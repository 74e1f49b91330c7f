package release

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// These are common kinds in the form "apiVersion/Kind", which List takes.
const (
	Deployments  = "apps/v1/Deployment"
	StatefulSets = "apps/v1/StatefulSet"
	Jobs         = "batch/v1/Job"
)

// Reader is the read-only part of an Engine. The phase of a reconcile that observes a release gets only
// a Reader, so it cannot change the cluster by accident.
type Reader struct {
	// Live reads from the API server, without a cache.
	Live client.Reader
	// SecretVersions reads the resource versions of Secrets, from a cache if the engine has one.
	SecretVersions client.Reader

	// tenantReader returns the client that acts for the releases of a namespace.
	tenantReader func(namespace string) (client.Reader, error)
	// metadataCache holds the metadata of applied objects. It may be nil.
	metadataCache client.Reader
	// memory holds the results of earlier reconciles, and is shared with the engine.
	memory *Memory
}

// Reader returns the part of the engine that cannot write to the cluster.
func (e *Engine) Reader() Reader {
	secretVersions := e.SecretVersions
	if secretVersions == nil {
		secretVersions = e.Client
	}

	return Reader{
		Live:           e.Client,
		SecretVersions: secretVersions,
		tenantReader:   func(namespace string) (client.Reader, error) { return e.ClientFor(namespace) },
		metadataCache:  e.Metadata,
		memory:         e.Memory,
	}
}

// List returns the live objects in the instance's namespace that have one of the kinds and all of the
// labels. Each kind is written as "apiVersion/Kind", such as "v1/Service".
func (r Reader) List(
	ctx context.Context, inst Instance, labels map[string]string, kinds ...string,
) ([]*unstructured.Unstructured, error) {
	inNamespace := client.InNamespace(inst.Owner.Release.Namespace)

	var objects []*unstructured.Unstructured
	for _, kind := range kinds {
		gvk, _ := object.ParseKind(kind + "List") // A malformed kind makes the request below fail.
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(gvk)
		if err := r.Live.List(ctx, list, inNamespace, client.MatchingLabels(labels)); err != nil {
			return nil, fmt.Errorf("read the %s of the instance: %w", gvk.Kind, err)
		}

		for i := range list.Items {
			objects = append(objects, &list.Items[i])
		}
	}

	return objects, nil
}

// ListOwn is like List, but returns only the objects of the release, whether the operator or Helm manages them.
func (r Reader) ListOwn(
	ctx context.Context, inst Instance, labels map[string]string, kinds ...string,
) ([]*unstructured.Unstructured, error) {
	objects, err := r.List(ctx, inst, labels, kinds...)
	if err != nil {
		return nil, err
	}

	isUnrelated := func(live *unstructured.Unstructured) bool {
		owningRelease, _ := object.ReleaseOf(live)
		return owningRelease != inst.Owner.Release && !apply.HelmOwns(inst.Owner.Release, live)
	}
	return slices.DeleteFunc(objects, isUnrelated), nil
}

// HaveVersions reports whether ConfigMaps or Secrets still have the given resource versions, which are
// indexed by name. An empty version stands for a missing object. A failed read counts as a change.
func HaveVersions(ctx context.Context, cached client.Reader, kind, namespace string, versions map[string]string) bool {
	for name, expected := range versions {
		live := &metav1.PartialObjectMetadata{APIVersion: "v1", Kind: kind}
		err := cached.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, live)
		if client.IgnoreNotFound(err) != nil || live.ResourceVersion != expected {
			return false
		}
	}

	return true
}

// getLive reads an object from the API server. The error leaves it to the caller to name the object.
func (r Reader) getLive(ctx context.Context, ref object.Ref) (*unstructured.Unstructured, error) {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(ref.GVK)
	if err := r.Live.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, live); err != nil {
		return nil, fmt.Errorf("get it: %w", err)
	}

	return live, nil
}

// getLiveMetadata reads the metadata of an object from the API server. A missing object has empty metadata.
func (r Reader) getLiveMetadata(ctx context.Context, ref object.Ref) (*metav1.PartialObjectMetadata, error) {
	live := &metav1.PartialObjectMetadata{}
	live.SetGroupVersionKind(ref.GVK)
	err := r.Live.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, live)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read %s: %w", ref, err)
	}

	return live, nil
}

// metadataReader returns the metadata cache, or the live client if there is no cache.
func (r Reader) metadataReader() client.Reader {
	if r.metadataCache == nil {
		return r.Live
	}
	return r.metadataCache
}
