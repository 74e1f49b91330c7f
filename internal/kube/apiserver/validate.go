// Package apiserver runs Kubernetes' own decoding, defaulting and validation on built-in objects, without a cluster.
// Its exported functions are safe for concurrent use and do not modify their arguments.
//
// The package links k8s.io/kubernetes, so the project's base packages must not import it.
package apiserver

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/go-logr/logr"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage/names"
	"k8s.io/kubernetes/pkg/apis/batch"
	"k8s.io/kubernetes/pkg/apis/core"
	"k8s.io/kubernetes/pkg/capabilities"
)

// These constants stand for values that the API server generates at random.
const (
	exampleNameSuffix = "xxxxx"
	exampleUID        = "00000000-0000-0000-0000-000000000000"
)

// Result holds the API server's objections to the creation of an object.
type Result struct {
	// Malformed lists the fields that do not decode. The object was validated without them.
	Malformed []Malformed
	// Violations lists the validation errors.
	Violations []Violation
}

// Violation is one validation error.
type Violation struct {
	// Err is the error as Kubernetes reports it. Its BadValue may be a secret.
	Err *field.Error
	// Reach says whether every cluster reports the error, or only some versions and configurations do.
	Reach Reach
}

// IsBuiltIn reports whether Kubernetes itself defines a kind in the given API version.
func IsBuiltIn(gvk schema.GroupVersionKind) bool {
	return schemeOf(gvk) != nil
}

// Default returns a copy of an object with defaults and canonical quantities, and without unknown fields.
// For a custom resource, or an object that does not decode, it returns obj and false.
func Default(obj *unstructured.Unstructured) (*unstructured.Unstructured, bool) {
	typed, malformed := decode(obj)
	if typed == nil || hasTypeMismatch(malformed) {
		return obj, false
	}

	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
	if err != nil {
		return obj, false
	}
	return &unstructured.Unstructured{Object: content}, true
}

// Validate checks the creation of a built-in object. The result is empty for any other kind.
// If Kubernetes' code panics on the object, the only violation is of type field.ErrorTypeInternal.
func Validate(ctx context.Context, obj *unstructured.Unstructured) (result Result) {
	defer func() {
		if cause := recover(); cause != nil {
			result.Violations = []Violation{{Err: field.InternalError(nil, fmt.Errorf("%v", cause))}}
		}
	}()

	gvk := obj.GroupVersionKind()
	typed, malformed := decode(obj)
	result.Malformed = malformed
	kindStrategy, internal := toInternal(gvk, typed)
	if internal == nil {
		return result
	}

	ctx = requestContext(ctx, gvk)
	errs := validateCreate(ctx, kindStrategy, internal)
	if len(errs) > 0 {
		// Decode again: validateCreate has dropped the fields of disabled features, and typed shares that memory.
		typed, _ = decode(obj)
		_, internal = toInternal(gvk, typed)
		tolerated := errorsToleratedOnUpdate(ctx, kindStrategy, internal)
		result.Violations = classifyErrors(errs, tolerated)
	}

	// The API server makes these checks outside the kind's strategy.
	portViolations := nodePortViolations(internal)
	labelViolations := podSecurityLabelViolations(internal)
	result.Violations = slices.Concat(result.Violations, portViolations, labelViolations)
	return result
}

// ValidateUpdate returns the errors that are specific to an update, such as a changed immutable field.
// The old object may be a manifest or a live object, and its status is kept.
// There are no errors if either object does not decode.
func ValidateUpdate(ctx context.Context, old, updated *unstructured.Unstructured) (errs field.ErrorList) {
	defer func() {
		if recover() != nil {
			errs = nil // Validate reports an object on which Kubernetes' code panics.
		}
	}()

	oldTyped, oldMalformed := decode(old)
	newTyped, newMalformed := decode(updated)
	if hasTypeMismatch(oldMalformed) || hasTypeMismatch(newMalformed) {
		return nil
	}
	_, before := toInternal(old.GroupVersionKind(), oldTyped)
	kindStrategy, after := toInternal(updated.GroupVersionKind(), newTyped)
	if before == nil || after == nil {
		return nil
	}

	ctx = requestContext(ctx, updated.GroupVersionKind())
	unmodified := after.DeepCopyObject()

	after.SetUID(before.GetUID())
	after.SetNamespace(before.GetNamespace())
	keepServerFields(ctx, kindStrategy, before, after)
	kindStrategy.PrepareForUpdate(ctx, after, before)
	errs = rest.ValidateUpdate(ctx, after, before, kindStrategy)
	if len(errs) == 0 {
		return errs
	}

	// Errors that a create would give too are left to Validate.
	for _, createErr := range validateCreate(ctx, kindStrategy, unmodified) {
		errs = slices.DeleteFunc(errs, func(err *field.Error) bool { return isSameError(createErr, err) })
	}
	return slices.CompactFunc(errs, isSameError)
}

// keepServerFields gives both sides of an update the fields that the cluster added when it created the object,
// such as the generated selector of a Job.
func keepServerFields(ctx context.Context, kindStrategy strategy, before, after runtime.Object) {
	switch old := before.(type) {
	case *core.Service:
		keepAllocations(old, after.(*core.Service))

	case *batch.Job:
		status := old.Status // PrepareForCreate clears the status.
		kindStrategy.PrepareForCreate(ctx, old)
		kindStrategy.PrepareForCreate(ctx, after)
		old.Status = status

	case *core.Pod, *core.Namespace:
		kindStrategy.PrepareForCreate(ctx, old)
		kindStrategy.PrepareForCreate(ctx, after)

	case *core.PersistentVolumeClaim:
		claim := after.(*core.PersistentVolumeClaim)
		status := old.Status
		kindStrategy.PrepareForCreate(ctx, old)
		old.Status = status

		// Controllers have filled in the volume and the class of a live claim that is bound.
		if old.Annotations["pv.kubernetes.io/bind-completed"] != "" {
			claim.Spec.VolumeName = cmp.Or(claim.Spec.VolumeName, old.Spec.VolumeName)
			claim.Spec.StorageClassName = cmp.Or(claim.Spec.StorageClassName, old.Spec.StorageClassName)
		}

	case *apiextensions.CustomResourceDefinition:
		// The scope and the kind are immutable only in an established CRD, so a manifest is marked as established.
		if len(old.Status.Conditions) == 0 {
			kindStrategy.PrepareForCreate(ctx, old)
			old.Status.Conditions = []apiextensions.CustomResourceDefinitionCondition{{
				Type:   apiextensions.Established,
				Status: apiextensions.ConditionTrue,
			}}
		}
	}
}

func isSameRule(a, b *field.Error) bool {
	return a.Field == b.Field && a.Type == b.Type
}

func isSameError(a, b *field.Error) bool {
	return isSameRule(a, b) && a.Detail == b.Detail
}

// validateCreate prepares an object for creation as the API server does, which modifies it, and then validates it.
func validateCreate(ctx context.Context, kindStrategy strategy, obj runtime.Object) field.ErrorList {
	if service, ok := obj.(*core.Service); ok {
		fillAllocatedFields(service)
	}
	kindStrategy.PrepareForCreate(ctx, obj)
	return rest.ValidateCreate(ctx, obj, kindStrategy)
}

// internalObject is an object in the API server's internal version, on which strategies work.
type internalObject interface {
	runtime.Object
	metav1.Object
}

// toInternal converts a decoded object to its internal version, and returns it with the strategy of its kind.
// Both results are nil if the kind cannot be validated.
func toInternal(gvk schema.GroupVersionKind, typed runtime.Object) (strategy, internalObject) {
	kindStrategy := strategyOf(gvk.GroupKind())
	// Beta versions had laxer rules, which Kubernetes' code no longer contains.
	if typed == nil || kindStrategy == nil || !isStableVersion(gvk.Version) {
		return nil, nil
	}

	converted, err := schemeOf(gvk).UnsafeConvertToVersion(typed, runtime.InternalGroupVersioner)
	if err != nil {
		return nil, nil
	}
	obj, ok := converted.(internalObject)
	if !ok {
		return nil, nil
	}

	setServerMetadata(obj, kindStrategy)
	return kindStrategy, obj
}

// setServerMetadata sets the metadata that the API server owns, so that validation does not miss it.
func setServerMetadata(obj metav1.Object, kindStrategy strategy) {
	namespace := ""
	if kindStrategy.NamespaceScoped() {
		namespace = cmp.Or(obj.GetNamespace(), metav1.NamespaceDefault)
	}
	if prefix := obj.GetGenerateName(); prefix != "" && obj.GetName() == "" {
		prefixLength := min(len(prefix), names.MaxGeneratedNameLength)
		obj.SetName(prefix[:prefixLength] + exampleNameSuffix)
	}

	uid := cmp.Or(obj.GetUID(), exampleUID)
	rest.WipeObjectMetaSystemFields(obj)
	obj.SetUID(uid)
	obj.SetNamespace(namespace)
	obj.SetResourceVersion("1")
	obj.SetGeneration(1)
	obj.SetManagedFields(nil)
}

// requestContext sets up the environment that strategies expect from a request to the API server.
func requestContext(ctx context.Context, gvk schema.GroupVersionKind) context.Context {
	// Every distribution sets --allow-privileged. Only the first call of Setup has an effect.
	const allowPrivileged = true
	capabilities.Setup(allowPrivileged, 0)

	// Validation would log the values on which its declarative and handwritten rules disagree.
	ctx = logr.NewContext(ctx, logr.Discard())
	return request.WithRequestInfo(ctx, &request.RequestInfo{
		IsResourceRequest: true,
		APIGroup:          gvk.Group,
		APIVersion:        gvk.Version,
	})
}
