package webhooks

import (
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// metadataRefusal returns the status with which the API server would refuse an object's labels or annotations, or nil
// if they are valid.
//
// The webhook has to refuse such an update first. The API server would answer Invalid, and a forced apply would then
// delete the object and fail to create it again.
func metadataRefusal(obj *unstructured.Unstructured) *metav1.Status {
	metadataPath := field.NewPath("metadata")
	errs := metav1validation.ValidateLabels(obj.GetLabels(), metadataPath.Child("labels"))
	errs = append(errs, apivalidation.ValidateAnnotations(obj.GetAnnotations(), metadataPath.Child("annotations"))...)
	if len(errs) == 0 {
		return nil
	}

	return &apierrors.NewInvalid(obj.GroupVersionKind().GroupKind(), obj.GetName(), errs).ErrStatus
}

// badMetadata is a CEL expression that is true for an object with an invalid label or annotation key, or an invalid
// label value. As a match condition, it sends such an update to the webhook even if the spec is unchanged.
const badMetadata = celHasInvalidLabel + ` || ` + celHasInvalidAnnotation

// The parts of badMetadata. They spell out the API server's rules, because CEL has functions for these formats only
// from Kubernetes 1.31 on.
const (
	celHasInvalidLabel = `object.metadata.?labels.orValue({}).exists(key, ` +
		`!key.matches('` + keyPattern + `') || ` +
		celPrefixTooLong + ` || ` +
		`!object.metadata.labels[key].matches('` + labelValuePattern + `'))`

	celHasInvalidAnnotation = `object.metadata.?annotations.orValue({}).exists(key, ` +
		`!key.lowerAscii().matches('` + keyPattern + `') || ` +
		celPrefixTooLong + `)`

	celPrefixTooLong = `key.indexOf('/') > 253`
)

const (
	// keyPattern matches a name with an optional DNS prefix, such as "app.kubernetes.io/name".
	keyPattern = `^(` + dnsLabelPattern + `([.]` + dnsLabelPattern + `)*/)?` + namePattern + `$`
	// labelValuePattern matches a name or the empty string.
	labelValuePattern = `^(` + namePattern + `)?$`
	// namePattern matches up to 63 characters that begin and end with a letter or digit.
	namePattern = `[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?`
	// dnsLabelPattern matches one part of a DNS name, such as "kubernetes".
	dnsLabelPattern = `[a-z0-9]([-a-z0-9]*[a-z0-9])?`
)
