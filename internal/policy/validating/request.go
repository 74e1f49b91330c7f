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

// Request creates, updates or deletes one object.
type Request struct {
	// Object is nil in a deletion, and OldObject in a creation. Both have their namespace.
	Object, OldObject *unstructured.Unstructured
	Resource          schema.GroupVersionResource
	// OtherVersions are those in which the resource is served too.
	OtherVersions []string
	// Namespace is nil for an object without one. NamespaceKnown says that it has no further labels or annotations.
	Namespace      *corev1.Namespace
	NamespaceKnown bool
	// Placeholder reports whether a string stands for a value that is not known.
	Placeholder func(string) bool
	// Confidential keeps the values of the request out of messages.
	Confidential bool

	selectors *selectors
}

func (r Request) subject() *unstructured.Unstructured {
	if r.Object == nil {
		return r.OldObject
	}
	return r.Object
}

func (r Request) attributes() admission.Attributes {
	var object, old, options runtime.Object
	var operation admission.Operation
	switch {
	case r.OldObject == nil:
		object = r.Object
		operation = admission.Create
		options = &metav1.CreateOptions{}
	case r.Object == nil:
		old = r.OldObject
		operation = admission.Delete
		options = &metav1.DeleteOptions{}
	default:
		object = r.Object
		old = r.OldObject
		operation = admission.Update
		options = &metav1.UpdateOptions{}
	}

	u := r.subject()
	namespace := u.GetNamespace()
	if r.isNamespace() {
		namespace = u.GetName()
	}

	return admission.NewAttributesRecord(
		object,
		old,
		u.GroupVersionKind(),
		namespace,
		u.GetName(),
		r.Resource,
		"",
		operation,
		options,
		false,
		&user.DefaultInfo{},
	)
}

func (r Request) isNamespace() bool { return r.Resource.GroupResource().String() == "namespaces" }

// traced returns the request with what is not known about it.
func (r Request) traced(params *unstructured.Unstructured) policy.TracedRequest {
	object := func(u *unstructured.Unstructured) policy.TracedValue {
		if u == nil {
			return policy.TracedValue{}
		}
		return policy.TracedValue{
			Content: u.Object,
			Unknown: func(at values.Path, found bool) bool { return !found && setByServer(u.GetKind(), at) },
		}
	}
	out := policy.TracedRequest{
		Object:      object(r.Object),
		OldObject:   object(r.OldObject),
		Params:      object(params),
		Placeholder: r.Placeholder,
	}
	if out.OldObject.Content != nil { // Controllers have written its status and its finalizers.
		out.OldObject.Unknown = func(at values.Path, found bool) bool {
			return at[0] == "status" ||
				(!found && (at.String() == "metadata.finalizers" || setByServer(r.OldObject.GetKind(), at)))
		}
	}

	request := cel.CreateAdmissionRequest(
		r.attributes(),
		metav1.GroupVersionResource(r.Resource),
		metav1.GroupVersionKind(r.subject().GroupVersionKind()),
	)
	out.Request.Content, _ = runtime.DefaultUnstructuredConverter.ToUnstructured(
		request,
	) // It fails only for types without a JSON form.
	delete(out.Request.Content, "userInfo")
	delete(out.Request.Content, "options")
	out.Request.Unknown = func(at values.Path, _ bool) bool { return at[0] == "userInfo" || at[0] == "options" }
	if r.Namespace != nil {
		out.Namespace.Content, _ = runtime.DefaultUnstructuredConverter.ToUnstructured(r.Namespace)
		out.Namespace.Unknown = func(at values.Path, found bool) bool {
			return !found && (!r.NamespaceKnown || setByServer("Namespace", at))
		}
	}

	return out
}

// setByServer reports whether the API server or a built-in admission plugin fills in a field before policies see it.
func setByServer(kind string, at values.Path) bool {
	field := strings.Join(slices.DeleteFunc(slices.Clone(at), func(key string) bool {
		return strings.Trim(key, "0123456789") == ""
	}), ".")
	fields := map[string][]string{
		"Service": {
			"clusterIP",
			"clusterIPs",
			"ipFamilies",
			"ipFamilyPolicy",
			"ports.nodePort",
			"healthCheckNodePort",
		},
		"PersistentVolumeClaim": {"storageClassName"},
		"Ingress":               {"ingressClassName"},
		"Job":                   {"selector"},
		"Namespace":             {"finalizers"},
		"Pod": {
			"serviceAccountName",
			"serviceAccount",
			"imagePullSecrets",
			"tolerations",
			"priority",
			"priorityClassName",
			"preemptionPolicy",
		},
	}
	if below, ok := strings.CutPrefix(field, "spec."); ok {
		return slices.Contains(fields[kind], below)
	}

	return slices.Contains(
		[]string{
			"metadata.uid",
			"metadata.creationTimestamp",
			"metadata.generation",
			"metadata.resourceVersion",
			"metadata.managedFields",
		},
		field,
	)
}
