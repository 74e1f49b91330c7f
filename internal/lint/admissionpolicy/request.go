package admissionpolicy

import (
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/policy/validating"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// lazyRequest is an admission request whose expensive parts are computed on first use. The digest is needed only if
// a binding matches the request, and the defaults only if the request is not known to pass.
type lazyRequest struct {
	// submitted has the objects as the client sends them, which is enough to match bindings.
	submitted validating.Request
	// digest identifies everything that a policy can see of the request.
	digest func() memo.Digest
	// defaulted returns the request with the defaults that the API server adds before validation.
	defaulted func() (request validating.Request, defaultsKnown bool)
}

// newLazyRequest returns the request that updates oldObject to obj, or that creates obj if oldObject is nil.
func (r review) newLazyRequest(obj, oldObject *unstructured.Unstructured) lazyRequest {
	submitted := r.server.newRequest(obj, oldObject, placeholdersOf(r.applied))
	isConfidential := sync.OnceValue(r.mayContainSecretValues)

	return lazyRequest{
		submitted: submitted,
		digest: sync.OnceValue(func() memo.Digest {
			return r.requestDigest(submitted, isConfidential())
		}),
		defaulted: sync.OnceValues(func() (request validating.Request, defaultsKnown bool) {
			request = submitted
			request.OldObject, _ = r.server.withDefaults(oldObject)
			request.Object, defaultsKnown = r.server.withDefaults(obj)
			request.Confidential = isConfidential()
			return request, defaultsKnown
		}),
	}
}

func (r review) requestDigest(request validating.Request, isConfidential bool) memo.Digest {
	var oldContent any
	if request.OldObject != nil {
		oldContent = request.OldObject.Object
		if r.isUnchanged && !r.isTrial {
			oldContent = "the same" // This saves hashing the same content twice.
		}
	}

	// The schema determines the defaults. The validation of the object reports any error in loading it.
	obj := request.Object
	objectSchema, _ := r.server.apiServer.Schema(obj)

	return memo.Sum(
		obj.Object,
		oldContent,
		objectSchema.Digest(),
		request.Resource.Resource,
		r.server.lookUpNamespace(obj.GetNamespace()).digest,
		r.applied.Source.Entry.SkipsSubstitution(),
		isConfidential,
	)
}

// mayContainSecretValues reports whether the object was rendered with values from a Secret.
// A template can transform such a value, so that masking the output would no longer find it.
func (r review) mayContainSecretValues() bool {
	source := r.applied.Source
	if !source.Rendered {
		return false
	}

	leaves := source.Entry.Release.Effective.Leaves()
	return slices.ContainsFunc(leaves, func(leaf values.Leaf) bool { return leaf.Origin.Sensitive })
}

// newRequest builds an admission request whose objects have no defaults yet. The old object may be nil.
func (s *server) newRequest(
	obj, oldObject *unstructured.Unstructured,
	placeholders values.Placeholders,
) validating.Request {
	namespace := s.lookUpNamespace(obj.GetNamespace())

	return validating.Request{
		Object:         obj,
		OldObject:      oldObject,
		Resource:       s.resourceOf(obj.GroupVersionKind()),
		OtherVersions:  s.equivalentVersions(obj),
		Namespace:      namespace.object,
		NamespaceKnown: namespace.isFullyKnown,
		Placeholder:    func(text string) bool { return placeholders.In(text) },
	}
}

// placeholdersOf says which text in an object stands for a value that only the cluster knows, such as ${DOMAIN}.
func placeholdersOf(applied lint.Applied) values.Placeholders {
	return values.Placeholders{Variables: !applied.Source.Entry.SkipsSubstitution(), Marks: true}
}

// resourceOf returns the resource of a kind, such as "deployments". It guesses the plural if no CRD declares it.
func (s *server) resourceOf(gvk schema.GroupVersionKind) schema.GroupVersionResource {
	if plural := s.pluralByKind[gvk.GroupKind()]; plural != "" {
		return gvk.GroupVersion().WithResource(plural)
	}

	return object.GuessResource(gvk)
}

// equivalentVersions returns the API versions through which a policy with matchPolicy Equivalent can match an object.
func (s *server) equivalentVersions(obj *unstructured.Unstructured) []string {
	gvk := obj.GroupVersionKind()
	if gvk.Kind == "HorizontalPodAutoscaler" {
		return []string{"v1", "v2"}
	}
	if apiserver.IsBuiltIn(gvk) {
		return nil
	}

	objectSchema, _ := s.apiServer.Schema(obj) // The validation of the object reports the error.

	var versions []string
	for _, crd := range objectSchema.CRDs {
		for _, version := range crd.Versions {
			versions = append(versions, version.Name)
		}
	}
	return versions
}

// withDefaults returns an object with the defaults of its kind, and whether those are known. The object may be nil.
func (s *server) withDefaults(obj *unstructured.Unstructured) (*unstructured.Unstructured, bool) {
	if obj == nil {
		return nil, true
	}
	if apiserver.IsBuiltIn(obj.GroupVersionKind()) {
		return apiserver.DefaultAndConvert(obj)
	}

	objectSchema, _ := s.apiServer.Schema(obj) // The validation of the object reports the error.
	if len(objectSchema.CRDs) == 0 {
		return obj, false
	}
	return objectSchema.CRDs[0].Default(obj)
}
