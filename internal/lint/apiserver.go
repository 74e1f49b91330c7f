package lint

import (
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// APIServer holds the objects of a Cluster that are applied to one Kubernetes API server.
// A Cluster can have several, because Flux and Argo CD can apply objects to remote servers.
type APIServer struct {
	// Name is empty for the cluster's own API server.
	Name    string
	Objects []Object

	// index caches the result of Cluster.ProviderIndex.
	index *Index
	// applied caches the result of Cluster.AppliedToServer.
	applied []Applied
	// installedCRDs are the CRDs among the Objects.
	installedCRDs crdsByKind
	// knownCRDs are the CRDs that every cluster is assumed to have. The field may be nil.
	knownCRDs *KnownCRDs
	// namespaceLabels maps a namespace to one set of labels for each of its declarations.
	namespaceLabels map[string][]map[string]string
	// mutatedGroups are the API groups that the rules of a mutating webhook name.
	mutatedGroups map[string]bool
}

// Schema describes how an API server validates a custom resource.
type Schema struct {
	objectcheck.Schema
	// sources are the CRDs of the schema with their digests. A bundled CRD is not listed.
	sources []digestedCRD
}

// Digest returns a cache key for the schema. Schemas with equal digests give an object the same findings.
func (s Schema) Digest() memo.Digest {
	digests := make([]any, len(s.sources))
	for i, crd := range s.sources {
		digests[i] = crd.digest()
	}

	return memo.Sum(s.Bundled, s.Mutated, len(s.CRDs), digests)
}

// ForFlux leaves out the bundled CRD of the newest Flux if the cluster certainly runs an earlier release.
func (s Schema) ForFlux(running flux.Version) Schema {
	if s.Bundled && running.Before(flux.NewestMinor) {
		s.CRDs = s.CRDs[:1]
	}

	return s
}

// Schema returns the schema of a custom resource. It prefers the CRDs that the cluster installs, then the CRDs
// that were given to the run, and then the bundled CRDs of Flux and Argo CD.
// An error means that a CRD which ships with the program is damaged.
func (s *APIServer) Schema(obj *unstructured.Unstructured) (Schema, error) {
	gvk := obj.GroupVersionKind()
	kind := gvk.GroupKind()
	result := Schema{
		Mutated: s.mutatedGroups[kind.Group],
		sources: s.installedCRDs[kind],
	}

	if len(result.sources) == 0 && s.knownCRDs != nil {
		given, err := s.knownCRDs.lookup(kind)
		if err != nil {
			return result, err
		}
		result.sources = given
	}

	for _, crd := range result.sources {
		result.CRDs = append(result.CRDs, crd.CRD)
	}
	if len(result.CRDs) > 0 || s.knownCRDs == nil {
		return result, nil
	}

	bundled, err := s.knownCRDs.lookupBundled(gvk)
	result.CRDs = bundled
	result.Bundled = len(bundled) > 0

	return result, err
}

// KnowsKind reports whether the kind of an object is built in or has a CRD.
func (s *APIServer) KnowsKind(obj *unstructured.Unstructured) bool {
	if objectcheck.IsBuiltIn(obj.GroupVersionKind()) {
		return true
	}

	objectSchema, _ := s.Schema(obj) // The check of the object reports the error.
	return len(objectSchema.CRDs) > 0
}

// IsKindPreinstalled reports whether the kind of an object needs no CRD from the repository,
// for example because its CRD was given with --crds.
func (s *APIServer) IsKindPreinstalled(obj *unstructured.Unstructured) bool {
	// Flux and Argo CD are installed before they apply anything.
	if tools.IsGitOpsResource(obj) || tools.IsOwner(deploy.KindOf(obj)) {
		return true
	}

	return s.knownCRDs != nil && s.knownCRDs.hasKind(obj.GroupVersionKind().GroupKind())
}

// NamespaceLabels returns the labels of a namespace.
// It returns nil if the namespace is not declared, or is declared several times with different labels.
func (s *APIServer) NamespaceLabels(namespace string) map[string]string {
	declarations := s.namespaceLabels[namespace]
	if len(declarations) == 0 {
		return nil
	}

	first := declarations[0]
	for _, labels := range declarations[1:] {
		if !maps.Equal(labels, first) {
			return nil
		}
	}

	return first
}

// addObject adds an object, and indexes the kinds that affect the validation of other objects.
func (s *APIServer) addObject(obj Object) {
	s.Objects = append(s.Objects, obj)

	switch obj.GetKind() {
	case "CustomResourceDefinition":
		s.installedCRDs.add(obj.Unstructured)
	case "Namespace":
		name := obj.GetName()
		s.namespaceLabels[name] = append(s.namespaceLabels[name], obj.GetLabels())
	case "MutatingWebhookConfiguration":
		s.addMutatedGroups(obj.Unstructured)
	}
}

func (s *APIServer) addMutatedGroups(webhookConfig *unstructured.Unstructured) {
	for _, webhook := range values.MapsAt(webhookConfig.Object, "webhooks") {
		for _, rule := range values.MapsAt(webhook, "rules") {
			groups, _, _ := unstructured.NestedStringSlice(rule, "apiGroups") // A malformed list names no group.
			for _, group := range groups {
				s.mutatedGroups[group] = true
			}
		}
	}
}

// addManagedNamespace records the labels that an Argo CD Application sets on its destination namespace.
func (s *APIServer) addManagedNamespace(application *unstructured.Unstructured) {
	labelsField := []string{"spec", "syncPolicy", "managedNamespaceMetadata", "labels"}
	labels, found, err := unstructured.NestedStringMap(application.Object, labelsField...)
	if err != nil || !found {
		return
	}

	namespace := argocd.DestinationOf(application).Namespace
	s.namespaceLabels[namespace] = append(s.namespaceLabels[namespace], labels)
}
