package admissionpolicy

import (
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// namespaceInfo is the Namespace of an admission request, as far as the repository shows it.
// Policies read it through namespaceSelector and the variable namespaceObject.
type namespaceInfo struct {
	object *corev1.Namespace
	// isFullyKnown is true if exactly one manifest declares the Namespace, so that all its labels and annotations
	// are known.
	isFullyKnown bool
	// digest identifies the other two fields in cache keys.
	digest memo.Digest
}

// lookUpNamespace returns the cached description of a Namespace.
// It returns the zero value for the empty namespace of a cluster-scoped object.
func (s *server) lookUpNamespace(name string) namespaceInfo {
	if name == "" {
		return namespaceInfo{}
	}

	return s.namespaceCache.Get(name, func() namespaceInfo {
		return newNamespaceInfo(name, s.namespaceDeclarations[name])
	})
}

// newNamespaceInfo combines the declarations of a Namespace, of which there may be none.
func newNamespaceInfo(name string, declarations []lint.Applied) namespaceInfo {
	namespace := &corev1.Namespace{
		Name:   name,
		Status: corev1.NamespaceStatus{Phase: corev1.NamespaceActive},
	}

	// Any declaration may be applied last, so only the metadata on which they all agree is certain.
	if len(declarations) > 0 {
		namespace.Labels = declarations[0].Submitted.GetLabels()
		namespace.Annotations = declarations[0].Submitted.GetAnnotations()
		for _, other := range declarations[1:] {
			deleteDifferingKeys(namespace.Labels, other.Submitted.GetLabels())
			deleteDifferingKeys(namespace.Annotations, other.Submitted.GetAnnotations())
		}
	}

	// The API server adds this label to every Namespace.
	namespace.Labels = labels.Merge(namespace.Labels, labels.Set{corev1.LabelMetadataName: name})

	isFullyKnown := len(declarations) == 1 && !declarations[0].Implied
	return namespaceInfo{object: namespace, isFullyKnown: isFullyKnown, digest: memo.Sum(namespace, isFullyKnown)}
}

// deleteDifferingKeys deletes each key from target that has a different value in other.
func deleteDifferingKeys(target, other map[string]string) {
	maps.DeleteFunc(target, func(key, value string) bool { return other[key] != value })
}
