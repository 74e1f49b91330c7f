package webhooks

import (
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// The API server's rules for the keys of labels and annotations and for the values of labels. CEL
// has them as functions only from Kubernetes 1.31 on.
const (
	labelName   = `[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?`
	domainPart  = `[a-z0-9]([-a-z0-9]*[a-z0-9])?`
	keyPattern  = `^(` + domainPart + `([.]` + domainPart + `)*/)?` + labelName + `$`
	longPrefix  = `key.indexOf('/') > 253`
	badMetadata = `object.metadata.?labels.orValue({}).exists(key, !key.matches('` + keyPattern + `') || ` + longPrefix +
		` || !object.metadata.labels[key].matches('^(` + labelName + `)?$'))` +
		` || object.metadata.?annotations.orValue({}).exists(key, !key.lowerAscii().matches('` + keyPattern + `') || ` + longPrefix + `)`
)

// metadataRefusal is what the API server would answer to the labels and annotations of an object,
// nil if it takes them. It would call an update Invalid, and a forced apply would then delete the
// object and fail to create it again.
func metadataRefusal(u *unstructured.Unstructured) *metav1.Status {
	at := field.NewPath("metadata")
	faults := metav1validation.ValidateLabels(u.GetLabels(), at.Child("labels"))
	faults = append(faults, apivalidation.ValidateAnnotations(u.GetAnnotations(), at.Child("annotations"))...)
	if len(faults) == 0 {
		return nil
	}
	return &apierrors.NewInvalid(u.GroupVersionKind().GroupKind(), u.GetName(), faults).ErrStatus
}
