package admissionpolicy

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/policy/validating"
)

// parameter is an object, such as a ConfigMap, that spec.paramRef of a binding selects, and that the expressions of
// the policy read as "params". A binding that uses no parameters is evaluated once, with the zero value.
type parameter struct {
	// object is the parameter with the defaults that the API server adds.
	object *unstructured.Unstructured
	// digest identifies the content of the object in cache keys.
	digest memo.Digest
	// source is the object as it is written or rendered.
	source lint.Object
}

// parametersFor returns the parameters of a binding for the requests in a namespace.
// The result is empty if the binding needs a parameter that the cluster does not get.
func (s *server) parametersFor(b binding, namespace string) []parameter {
	return b.parametersByNamespace.Get(namespace, func() []parameter { return s.findParameters(b, namespace) })
}

func (s *server) findParameters(b binding, requestNamespace string) []parameter {
	paramKind := b.Policy.ParamKind()
	ref := b.ParamRef
	if paramKind == nil || ref == nil {
		return []parameter{{}}
	}

	selector, err := metav1.LabelSelectorAsSelector(ref.Selector)
	if err != nil {
		selector = labels.Nothing() // An invalid selector selects no parameter.
	}

	kind := schema.FromAPIVersionAndKind(paramKind.APIVersion, paramKind.Kind).GroupKind()
	namespace := cmp.Or(ref.Namespace, requestNamespace)
	selected := s.findReferencedObjects(b.manifest, kind, func(obj *unstructured.Unstructured) bool {
		if obj.GetNamespace() != "" && obj.GetNamespace() != namespace {
			return false
		}
		if ref.Name != "" {
			return obj.GetName() == ref.Name
		}
		return selector.Matches(labels.Set(obj.GetLabels()))
	})

	parameters := make([]parameter, len(selected))
	for i, applied := range selected {
		defaulted, _ := s.withDefaults(applied.Submitted) // A parameter is used even if its defaults are unknown.
		parameters[i] = parameter{object: defaulted, digest: memo.Sum(defaulted.Object), source: applied.Source}
	}

	return parameters
}

// recordMissingParameter records that the reviewed object was not checked, because a binding has no parameter for it.
func (r review) recordMissingParameter(b binding, match validating.Match, namespace string) {
	if r.isTrial {
		return
	}

	reason := "its parameter " + b.Policy.ParamKind().Kind
	if b.ParamRef.Name != "" {
		reason += " " + b.ParamRef.Name
	}
	reason += " is not among the objects of the cluster"
	if b.DeniesWithoutParams() && match >= validating.Probably {
		reason += ", and binding " + b.manifest.Submitted.GetName() + " denies every request without it"
	}
	r.recordGap(b, reason)

	coveredObject := ""
	if match == validating.Always && r.server.areInSameCluster(r.applied, b.manifest) {
		coveredObject = r.objectName()
	}
	r.server.recordIfParameterLost(b, namespace, coveredObject)
}
