package apiserver

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
)

// Lifecycle holds the minor versions of Kubernetes 1.x in which an API version of a kind changes
// its state. Zero is never.
type Lifecycle struct {
	Introduced, Deprecated, Removed int
}

// LifecycleOf returns what Kubernetes' API types say about themselves, and false for a kind that was never built in.
func LifecycleOf(gvk schema.GroupVersionKind) (Lifecycle, bool) {
	scheme := schemeOf(gvk)
	if scheme == nil {
		life := deletedType(gvk)
		return life, life.Removed > 0
	}

	var life Lifecycle
	typed, err := scheme.New(gvk)
	if t, ok := typed.(interface{ APILifecycleIntroduced() (int, int) }); ok {
		_, life.Introduced = t.APILifecycleIntroduced()
	}
	if t, ok := typed.(interface{ APILifecycleDeprecated() (int, int) }); ok {
		_, life.Deprecated = t.APILifecycleDeprecated()
	}
	if t, ok := typed.(interface{ APILifecycleRemoved() (int, int) }); ok {
		_, life.Removed = t.APILifecycleRemoved()
	}

	return life, err == nil
}

// deletedType covers the APIs whose Go types are gone from the library.
func deletedType(gvk schema.GroupVersionKind) Lifecycle {
	switch gvk.GroupVersion().String() + "/" + gvk.Kind {
	case "extensions/v1beta1/PodSecurityPolicy":
		return Lifecycle{Deprecated: 11, Removed: 16}
	case "policy/v1beta1/PodSecurityPolicy":
		return Lifecycle{Deprecated: 21, Removed: 25}
	case "autoscaling/v2beta1/HorizontalPodAutoscaler":
		return Lifecycle{Deprecated: 22, Removed: 25}
	case "autoscaling/v2beta2/HorizontalPodAutoscaler":
		return Lifecycle{Deprecated: 23, Removed: 26}
	case "batch/v2alpha1/CronJob":
		return Lifecycle{Removed: 21}
	}
	return Lifecycle{}
}

// IsReservedGroup reports whether no CRD can add a kind to a group: the name of a CRD's group has a dot.
func IsReservedGroup(group string) bool {
	return !strings.Contains(group, ".") && clientscheme.Scheme.IsGroupRegistered(group)
}

// FindStableKind returns the stable built-in kind with the name of the given one, ignoring case and preferring its group.
func FindStableKind(kind schema.GroupKind) (schema.GroupVersionKind, bool) {
	var found schema.GroupVersionKind
	for _, version := range slices.Concat(clientscheme.Scheme.PrioritizedVersionsAllGroups(), extensionScheme().PrioritizedVersionsAllGroups()) {
		if !stable(version.Version) {
			continue
		}
		types := clientscheme.Scheme.KnownTypes(version)
		if len(types) == 0 {
			types = extensionScheme().KnownTypes(version)
		}
		for name := range types {
			if strings.EqualFold(name, kind.Kind) &&
				(found.Empty() || (version.Group == kind.Group && version.Version >= found.Version)) {
				found = version.WithKind(name)
			}
		}
	}

	return found, !found.Empty()
}

func stable(version string) bool {
	return !strings.Contains(version, "alpha") && !strings.Contains(version, "beta")
}
