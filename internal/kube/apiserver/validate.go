// Package apiserver runs Kubernetes' own decoding, defaulting and validation on built-in objects, without a cluster.
//
// It links k8s.io/kubernetes, so low packages must not import it. Its functions are safe for concurrent use and change no argument.
package apiserver

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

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

// Result is what the API server says about the creation of an object.
type Result struct {
	// Malformed are the fields that do not decode. Validation ran without them.
	Malformed []Malformed
	// Violations are the errors of validation.
	Violations []Violation
}

// Violation is one error of validation. Its BadValue may be a secret.
type Violation struct {
	Err *field.Error
	// Reach says which clusters report it.
	Reach Reach
}

// IsBuiltIn reports whether a kind is built in, in this API version.
func IsBuiltIn(gvk schema.GroupVersionKind) bool { return schemeOf(gvk) != nil }

// Default returns a copy of an object as admission sees it: with defaults and canonical quantities,
// and without unknown fields. For a custom resource, or an object that does not decode, it returns
// u and false.
func Default(u *unstructured.Unstructured) (*unstructured.Unstructured, bool) {
	typed, malformed := decode(u)
	if typed == nil || !onlyUnknown(malformed) {
		return u, false
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
	if err != nil {
		return u, false
	}
	return &unstructured.Unstructured{Object: content}, true
}

// Validate checks the creation of a built-in object. The result is empty for any other kind.
// If Kubernetes' code fails on the object, the only violation is of type field.ErrorTypeInternal.
func Validate(ctx context.Context, u *unstructured.Unstructured) (result Result) {
	defer func() {
		if cause := recover(); cause != nil {
			result.Violations = []Violation{{Err: field.InternalError(nil, fmt.Errorf("%v", cause))}}
		}
	}()
	typed, malformed := decode(u)
	result.Malformed = malformed
	s, obj := internal(u.GroupVersionKind(), typed)
	if obj == nil {
		return result
	}

	ctx = requestContext(ctx, u.GroupVersionKind())
	errs := create(ctx, s, obj)
	if len(errs) > 0 {
		// The conversion shares memory with typed, and create has dropped the fields of disabled features.
		typed, _ = decode(u)
		_, obj = internal(u.GroupVersionKind(), typed)
		result.Violations = withReach(errs, tolerated(ctx, s, obj))
	}

	result.Violations = slices.Concat(result.Violations, nodePortViolations(obj), podSecurityLabels(obj))
	return result
}

// ValidateUpdate returns the errors of replacing old with updated that creating updated would not
// give, such as those of immutable fields. Old is a manifest or a live object; its status is kept.
// Objects that do not decode give no errors.
func ValidateUpdate(ctx context.Context, old, updated *unstructured.Unstructured) (errs field.ErrorList) {
	defer func() {
		if recover() != nil {
			errs = nil // Validate reports an object that Kubernetes' code fails on.
		}
	}()
	oldTyped, oldMalformed := decode(old)
	typed, malformed := decode(updated)
	_, before := internal(old.GroupVersionKind(), oldTyped)
	s, after := internal(updated.GroupVersionKind(), typed)
	if before == nil || after == nil || !onlyUnknown(slices.Concat(oldMalformed, malformed)) {
		return nil
	}

	ctx = requestContext(ctx, updated.GroupVersionKind())
	created := after.DeepCopyObject()
	onCreate := sync.OnceValue(func() field.ErrorList { return create(ctx, s, created) }) // Most updates have no error.
	after.SetUID(before.GetUID())
	after.SetNamespace(before.GetNamespace())
	keepServerFields(ctx, s, before, after)
	s.PrepareForUpdate(ctx, after, before)
	errs = slices.DeleteFunc(rest.ValidateUpdate(ctx, after, before, s), func(e *field.Error) bool {
		return slices.ContainsFunc(onCreate(), func(c *field.Error) bool {
			return sameRule(c, e) && c.Detail == e.Detail
		})
	})
	return slices.CompactFunc(errs, func(a, b *field.Error) bool { return sameRule(a, b) && a.Detail == b.Detail })
}

// keepServerFields gives both sides of an update what the server added when it created the object.
func keepServerFields(ctx context.Context, s strategy, before, after runtime.Object) {
	switch old := before.(type) {
	case *core.Service:
		keepAllocations(old, after.(*core.Service))
	case *batch.Job:
		status := old.Status
		s.PrepareForCreate(ctx, old)
		s.PrepareForCreate(ctx, after)
		old.Status = status
	case *core.Pod, *core.Namespace:
		s.PrepareForCreate(ctx, old)
		s.PrepareForCreate(ctx, after)
	case *core.PersistentVolumeClaim:
		claim := after.(*core.PersistentVolumeClaim)
		status := old.Status
		s.PrepareForCreate(ctx, old)
		old.Status = status
		if old.Annotations["pv.kubernetes.io/bind-completed"] != "" { // A live claim: controllers have filled these in.
			claim.Spec.VolumeName = cmp.Or(claim.Spec.VolumeName, old.Spec.VolumeName)
			claim.Spec.StorageClassName = cmp.Or(claim.Spec.StorageClassName, old.Spec.StorageClassName)
		}
	case *apiextensions.CustomResourceDefinition:
		if len(old.Status.Conditions) == 0 { // The scope and kind are immutable only once established.
			s.PrepareForCreate(ctx, old)
			old.Status.Conditions = []apiextensions.CustomResourceDefinitionCondition{{
				Type:   apiextensions.Established,
				Status: apiextensions.ConditionTrue,
			}}
		}
	}
}

func sameRule(a, b *field.Error) bool { return a.Field == b.Field && a.Type == b.Type }

func create(ctx context.Context, s strategy, obj runtime.Object) field.ErrorList {
	if service, ok := obj.(*core.Service); ok {
		allocate(service)
	}
	s.PrepareForCreate(ctx, obj)
	return rest.ValidateCreate(ctx, obj, s)
}

type internalObject interface {
	runtime.Object
	metav1.Object
}

// internal converts a decoded object to the version that strategies work on, and sets the metadata
// that the server owns. The object is nil for a kind without a strategy.
func internal(gvk schema.GroupVersionKind, typed runtime.Object) (strategy, internalObject) {
	s := strategyOf(gvk.GroupKind())
	// Beta versions had laxer rules, which left the library with them.
	if typed == nil || s == nil || !stable(gvk.Version) {
		return nil, nil
	}

	converted, err := schemeOf(gvk).UnsafeConvertToVersion(typed, runtime.InternalGroupVersioner)
	obj, ok := converted.(internalObject)
	if err != nil || !ok {
		return nil, nil
	}

	namespace := ""
	if s.NamespaceScoped() {
		namespace = cmp.Or(obj.GetNamespace(), metav1.NamespaceDefault)
	}
	if base := obj.GetGenerateName(); base != "" && obj.GetName() == "" {
		obj.SetName(base[:min(len(base), names.MaxGeneratedNameLength)] + "xxxxx")
	}

	uid := cmp.Or(obj.GetUID(), "00000000-0000-0000-0000-000000000000")
	rest.WipeObjectMetaSystemFields(obj)
	obj.SetUID(uid)
	obj.SetNamespace(namespace)
	obj.SetResourceVersion("1")
	obj.SetGeneration(1)
	obj.SetManagedFields(nil)
	return s, obj
}

func requestContext(ctx context.Context, gvk schema.GroupVersionKind) context.Context {
	// As --allow-privileged, which every distribution sets. Only the first call has an effect.
	capabilities.Setup(true, 0)
	// Validation logs the values on which its declarative and handwritten rules disagree.
	ctx = logr.NewContext(ctx, logr.Discard())
	return request.WithRequestInfo(ctx, &request.RequestInfo{
		IsResourceRequest: true,
		APIGroup:          gvk.Group,
		APIVersion:        gvk.Version,
	})
}
