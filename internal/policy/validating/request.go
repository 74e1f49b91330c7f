package validating

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Request is the admission request that would create, update or delete one object. It is built from files, so some of
// the data that a policy sees in the cluster is unknown, such as the user and the fields that the API server fills in.
type Request struct {
	// Object is the new object, with its namespace set. It is nil for a deletion.
	Object *unstructured.Unstructured
	// OldObject is the existing object, with its namespace set. It is nil for a creation.
	OldObject *unstructured.Unstructured
	// Resource is the API resource that the request is sent to.
	Resource schema.GroupVersionResource
	// OtherVersions lists the other API versions in which the resource is served.
	OtherVersions []string
	// Namespace is the object's Namespace, or nil for a cluster-scoped object.
	Namespace *corev1.Namespace
	// NamespaceKnown means that the Namespace has no further labels or annotations in the cluster.
	NamespaceKnown bool
	// Placeholder reports whether a string, such as "${IMAGE}", stands for an unknown value.
	Placeholder func(string) bool
	// Confidential keeps the values of the request out of messages.
	Confidential bool

	// selectors is the cache of the policy that is being matched, or nil.
	selectors *selectorCache
}

// subject returns the new object, or the old object for a deletion.
func (r Request) subject() *unstructured.Unstructured {
	if r.Object == nil {
		return r.OldObject
	}
	return r.Object
}

// isNamespace reports whether the object of the request is itself a Namespace.
func (r Request) isNamespace() bool {
	return r.Resource.GroupResource().String() == "namespaces"
}

// attributes converts the request for the API server's admission code. The user has no name and no groups.
func (r Request) attributes() admission.Attributes {
	const (
		subresource = ""
		dryRun      = false
	)

	var object, oldObject, options runtime.Object
	var operation admission.Operation
	switch {
	case r.OldObject == nil:
		operation = admission.Create
		options = &metav1.CreateOptions{}
		object = r.Object
	case r.Object == nil:
		operation = admission.Delete
		options = &metav1.DeleteOptions{}
		oldObject = r.OldObject
	default:
		operation = admission.Update
		options = &metav1.UpdateOptions{}
		object = r.Object
		oldObject = r.OldObject
	}

	subject := r.subject()
	namespace := subject.GetNamespace()
	if r.isNamespace() {
		namespace = subject.GetName()
	}

	return admission.NewAttributesRecord(
		object, oldObject, subject.GroupVersionKind(), namespace, subject.GetName(),
		r.Resource, subresource, operation, options, dryRun, &user.DefaultInfo{},
	)
}

// toTracedRequest returns the CEL variables of the request, and marks the fields that only the cluster knows.
func (r Request) toTracedRequest(params *unstructured.Unstructured) policy.TracedRequest {
	return policy.TracedRequest{
		Object:      objectVariable(r.Object),
		OldObject:   oldObjectVariable(r.OldObject),
		Params:      objectVariable(params),
		Request:     r.requestVariable(),
		Namespace:   r.namespaceVariable(),
		Placeholder: r.Placeholder,
	}
}

// objectVariable returns an object in which a missing field is unknown if the API server would fill it in.
func objectVariable(object *unstructured.Unstructured) policy.TracedValue {
	if object == nil {
		return policy.TracedValue{}
	}

	isUnknown := func(path values.Path, found bool) bool {
		return !found && isSetByServer(object.GetKind(), path)
	}
	return policy.TracedValue{Content: object.Object, Unknown: isUnknown}
}

// oldObjectVariable is like objectVariable for a stored object, to which controllers may have added a status and
// finalizers.
func oldObjectVariable(object *unstructured.Unstructured) policy.TracedValue {
	if object == nil {
		return policy.TracedValue{}
	}

	isUnknown := func(path values.Path, found bool) bool {
		if path[0] == "status" {
			return true
		}
		if found {
			return false
		}
		return path.String() == "metadata.finalizers" || isSetByServer(object.GetKind(), path)
	}
	return policy.TracedValue{Content: object.Object, Unknown: isUnknown}
}

// requestVariable returns the AdmissionRequest, in which the user and the options are unknown.
func (r Request) requestVariable() policy.TracedValue {
	resource := metav1.GroupVersionResource(r.Resource)
	kind := metav1.GroupVersionKind(r.subject().GroupVersionKind())
	request := cel.CreateAdmissionRequest(r.attributes(), resource, kind)

	// The conversion fails only for types without a JSON form.
	content, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(request)
	delete(content, "userInfo")
	delete(content, "options")

	isUnknown := func(path values.Path, _ bool) bool {
		return path[0] == "userInfo" || path[0] == "options"
	}
	return policy.TracedValue{Content: content, Unknown: isUnknown}
}

// namespaceVariable returns the object's Namespace. Unless NamespaceKnown is set, every missing field is unknown.
func (r Request) namespaceVariable() policy.TracedValue {
	if r.Namespace == nil {
		return policy.TracedValue{}
	}

	// The conversion fails only for types without a JSON form.
	content, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(r.Namespace)

	isUnknown := func(path values.Path, found bool) bool {
		if found {
			return false
		}
		return !r.NamespaceKnown || isSetByServer("Namespace", path)
	}
	return policy.TracedValue{Content: content, Unknown: isUnknown}
}

// isSetByServer reports whether the API server or a built-in admission plugin fills in a field before policies see
// the object. An example is spec.ports[0].nodePort of a Service.
func isSetByServer(kind string, path values.Path) bool {
	keys := slices.DeleteFunc(slices.Clone(path), isListIndex)
	field := strings.Join(keys, ".")
	if specField, isInSpec := strings.CutPrefix(field, "spec."); isInSpec {
		return slices.Contains(specFieldsSetByServer(kind), specField)
	}

	metadataFields := []string{
		"metadata.uid",
		"metadata.creationTimestamp",
		"metadata.generation",
		"metadata.resourceVersion",
		"metadata.managedFields",
	}
	return slices.Contains(metadataFields, field)
}

// specFieldsSetByServer returns the fields below spec that the API server fills in for a kind, without list indexes.
func specFieldsSetByServer(kind string) []string {
	switch kind {
	case "Service":
		return []string{
			"clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy", "ports.nodePort", "healthCheckNodePort",
		}
	case "PersistentVolumeClaim":
		return []string{"storageClassName"}
	case "Ingress":
		return []string{"ingressClassName"}
	case "Job":
		return []string{"selector"}
	case "Namespace":
		return []string{"finalizers"}
	case "Pod":
		return []string{
			"serviceAccountName", "serviceAccount", "imagePullSecrets",
			"tolerations", "priority", "priorityClassName", "preemptionPolicy",
		}
	}
	return nil
}

func isListIndex(key string) bool {
	return strings.Trim(key, "0123456789") == ""
}
