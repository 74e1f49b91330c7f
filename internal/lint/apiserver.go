package lint

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/gitopscrds"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// APIServer is what is applied to one API server.
type APIServer struct {
	Name    string
	Objects []Object

	// index and applied are made on first use.
	index   *Index
	applied []Applied
	crds    crds
	known   *KnownCRDs
	// namespaces are the labels of each declaration of a Namespace.
	namespaces map[string][]map[string]string
	// mutated are the API groups that a mutating webhook names.
	mutated map[string]bool
}

// crds has the CRDs of each kind. There are several when more than one chart ships it.
type crds map[schema.GroupKind][]crd

type crd struct {
	*definition.CRD
	digest func() memo.Digest
}

func (c *crds) add(u *unstructured.Unstructured) {
	read := definition.ReadCRD(u)
	if read == nil {
		return
	}
	if *c == nil {
		*c = crds{}
	}
	(*c)[read.Kind] = append((*c)[read.Kind], crd{read, sync.OnceValue(func() memo.Digest {
		return memo.Sum(u.Object["spec"])
	})})
}

// KnownCRDs are those that every cluster has besides the ones it installs.
type KnownCRDs struct {
	given   crds
	bundled *gitopscrds.Bundle
	// deferred are read when an object has their kind.
	deferred map[schema.GroupKind]func() ([]crd, error)
}

// AddDeferred adds the CRD of a kind that few repositories have. A given one comes first.
func (k *KnownCRDs) AddDeferred(kind schema.GroupKind, read func() (*unstructured.Unstructured, error)) {
	k.deferred[kind] = sync.OnceValues(func() ([]crd, error) {
		u, err := read()
		if err != nil {
			return nil, fmt.Errorf("read the CRD of %s: %w", kind, err)
		}
		var one crds
		one.add(u)
		return one[kind], nil
	})
}

// has reports whether a kind has a given or a deferred CRD.
func (k *KnownCRDs) has(kind schema.GroupKind) bool {
	return len(k.given[kind]) > 0 || k.deferred[kind] != nil
}

// of returns the given CRDs of a kind, or else its deferred one.
func (k *KnownCRDs) of(kind schema.GroupKind) ([]crd, error) {
	if len(k.given[kind]) == 0 && k.deferred[kind] != nil {
		return k.deferred[kind]()
	}
	return k.given[kind], nil
}

// NewKnownCRDs returns some CRDs with the bundled ones of Flux and Argo CD.
func NewKnownCRDs(given []*unstructured.Unstructured) (*KnownCRDs, error) {
	bundled, err := gitopscrds.Open()
	known := &KnownCRDs{bundled: bundled, deferred: map[schema.GroupKind]func() ([]crd, error){}}
	for _, u := range given {
		known.given.add(u)
	}
	return known, err
}

// Schema is what describes a custom resource at an API server.
type Schema struct {
	objectcheck.Schema
	written []crd
}

// Digest is equal for schemas that judge alike.
func (s Schema) Digest() memo.Digest {
	written := make([]any, len(s.written))
	for i, c := range s.written {
		written[i] = c.digest()
	}
	return memo.Sum(s.Bundled, s.Mutated, written)
}

// Schema prefers the CRDs that the cluster installs, then the given ones, then the bundled ones.
// The error says that the bundle is damaged.
func (s *APIServer) Schema(u *unstructured.Unstructured) (Schema, error) {
	kind := u.GroupVersionKind().GroupKind()
	out := Schema{Schema: objectcheck.Schema{Mutated: s.mutated[kind.Group]}, written: s.crds[kind]}
	if len(out.written) == 0 && s.known != nil {
		known, err := s.known.of(kind)
		if err != nil {
			return out, err
		}
		out.written = known
	}

	for _, c := range out.written {
		out.CRDs = append(out.CRDs, c.CRD)
	}

	if len(out.CRDs) > 0 || s.known == nil {
		return out, nil
	}

	bundled, err := s.known.bundled.Lookup(kind)
	if bundled != nil {
		if _, served := bundled.Version(u.GroupVersionKind().Version); served {
			out.CRDs = []*definition.CRD{bundled}
			out.Bundled = true
		}
	}

	return out, err
}

// KnowsKind reports whether the kind of an object is built in or has a CRD.
func (s *APIServer) KnowsKind(u *unstructured.Unstructured) bool {
	if objectcheck.IsBuiltIn(u.GroupVersionKind()) {
		return true
	}
	found, _ := s.Schema(u) // The check of the object reports the error.
	return len(found.CRDs) > 0
}

func (s *APIServer) add(o Object) {
	s.Objects = append(s.Objects, o)
	switch o.GetKind() {
	case "CustomResourceDefinition":
		s.crds.add(o.Unstructured)
	case "Namespace":
		s.namespaces[o.GetName()] = append(s.namespaces[o.GetName()], o.GetLabels())
	case "MutatingWebhookConfiguration":
		for _, webhook := range values.MapsAt(o.Object, "webhooks") {
			for _, rule := range values.MapsAt(webhook, "rules") {
				groups, _, _ := unstructured.NestedStringSlice(rule, "apiGroups")
				for _, group := range groups {
					s.mutated[group] = true
				}
			}
		}
	}
}

func (s *APIServer) addManagedNamespace(application *unstructured.Unstructured) {
	labels, found, _ := unstructured.NestedStringMap(
		application.Object,
		"spec",
		"syncPolicy",
		"managedNamespaceMetadata",
		"labels",
	)
	if name := argocd.DestinationOf(application).Namespace; found {
		s.namespaces[name] = append(s.namespaces[name], labels)
	}
}

// NamespaceLabels returns those of a Namespace, and nil where its declarations disagree.
func (s *APIServer) NamespaceLabels(namespace string) map[string]string {
	all := s.namespaces[namespace]
	if len(all) == 0 || slices.ContainsFunc(all, func(labels map[string]string) bool {
		return !maps.Equal(labels, all[0])
	}) {
		return nil
	}
	return all[0]
}
