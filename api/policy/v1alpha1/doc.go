// Package v1alpha1 is version v1alpha1 of the group portcullis.dev: rules of a cluster's administrators for what releases look like.
//
// Names and meanings are those of a ValidatingAdmissionPolicy, wherever it has the same thing.
//
// +kubebuilder:object:generate=true
// +groupName=portcullis.dev
package v1alpha1
