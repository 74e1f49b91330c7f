package release

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// Reader observes releases. Its clients cannot write.
type Reader struct {
	// Live reads without a cache.
	Live client.Reader
	// SecretVersions reads the resource versions of Secrets.
	SecretVersions client.Reader

	tenant   func(namespace string) (client.Reader, error)
	metadata client.Reader
	memory   *Memory
}

// Reader returns the part of the engine that cannot write to the cluster.
func (e *Engine) Reader() Reader {
	return Reader{
		Live:           e.Client,
		SecretVersions: cmp.Or[client.Reader](e.SecretVersions, e.Client),
		metadata:       e.Metadata,
		memory:         e.Memory,
		tenant:         func(namespace string) (client.Reader, error) { return e.ClientFor(namespace) },
	}
}

// The kinds that List takes.
const (
	Deployments  = "apps/v1/Deployment"
	StatefulSets = "apps/v1/StatefulSet"
	Jobs         = "batch/v1/Job"
)

// List returns the live objects of the instance's namespace that have the labels. A kind is written apiVersion/Kind.
func (r Reader) List(
	ctx context.Context,
	inst Instance,
	labels map[string]string,
	kinds ...string,
) ([]*unstructured.Unstructured, error) {
	var out []*unstructured.Unstructured
	for _, kind := range kinds {
		gvk, _ := object.ParseKind(kind + "List")
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(gvk)
		err := r.Live.List(ctx, list, client.InNamespace(inst.Owner.Release.Namespace), client.MatchingLabels(labels))
		if err != nil {
			return nil, fmt.Errorf("read the %s of the instance: %w", gvk.Kind, err)
		}
		for i := range list.Items {
			out = append(out, &list.Items[i])
		}
	}

	return out, nil
}

// ListOwn is List for the objects that belong to the release, under this operator or under Helm.
func (r Reader) ListOwn(
	ctx context.Context,
	inst Instance,
	labels map[string]string,
	kinds ...string,
) ([]*unstructured.Unstructured, error) {
	all, err := r.List(ctx, inst, labels, kinds...)
	return slices.DeleteFunc(all, func(live *unstructured.Unstructured) bool {
		of, _ := object.ReleaseOf(live)
		return of != inst.Owner.Release && !apply.HelmOwns(inst.Owner.Release, live)
	}), err
}

// HaveVersions reports whether each named ConfigMap or Secret has its resource version, which is
// empty for a missing object.
func HaveVersions(ctx context.Context, cached client.Reader, kind, namespace string, versions map[string]string) bool {
	for name, version := range versions {
		live := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: kind}}
		err := cached.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, live)
		if client.IgnoreNotFound(err) != nil || live.ResourceVersion != version {
			return false
		}
	}
	return true
}

// metadataOf reads the metadata of an object live. It is empty where the object does not exist.
func (r Reader) metadataOf(ctx context.Context, ref object.Ref) (*metav1.PartialObjectMetadata, error) {
	live := &metav1.PartialObjectMetadata{}
	live.SetGroupVersionKind(ref.GVK)
	err := r.Live.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, live)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read %s: %w", ref, err)
	}
	return live, nil
}
