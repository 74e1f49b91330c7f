package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// User is a local account in Harbor. Its name there is spec.name, or that of the resource.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=harbor
// +kubebuilder:printcolumn:name="USERNAME",type=string,JSONPath=`.metadata.name`
// +kubebuilder:printcolumn:name="READY",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="REASON",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="MESSAGE",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:printcolumn:name="AGE",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="WARNING",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="SpecWarning")].reason`
type User struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec UserSpec `json:"spec"`
	// +optional
	// +kubebuilder:default={"observedGeneration":-1}
	Status UserStatus `json:"status,omitempty"`
}

// UserList is a list of User resources.
//
// +kubebuilder:object:root=true
type UserList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []User `json:"items"`
}

// UserSpec is a local account.
//
// +kubebuilder:validation:XValidation:rule="has(self.name) == has(oldSelf.name) && (!has(self.name) || self.name == oldSelf.name)",fieldPath=".name",message="cannot be changed: create another User"
// +kubebuilder:validation:XValidation:rule="has(self.passwordSecretRef) || has(self.creationPolicy) && self.creationPolicy == 'Adopt'",fieldPath=".passwordSecretRef",reason=FieldValueRequired,message="is required unless creationPolicy is Adopt"
type UserSpec struct {
	OwnedSpec `json:",inline"`
	// Name is the name in Harbor, for one that Kubernetes does not allow, such as "Jane_Doe". Defaults to metadata.name. Immutable.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:XValidation:rule="!self.matches('[,\"~#%$]')",message="must not contain any of , \" ~ # % $"
	// +optional
	Name string `json:"name,omitempty"`
	// Email is the address of the user.
	// +kubebuilder:validation:Format=email
	// +kubebuilder:validation:MaxLength=255
	Email string `json:"email"`
	// Realname is the name that Harbor shows. Absent means the username.
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:XValidation:rule="!self.matches('[,\"~#%$]')",message="must not hold any of , \" ~ # % $"
	// +optional
	Realname string `json:"realname,omitempty"`
	// Comment is shown in Harbor.
	// +kubebuilder:validation:MaxLength=30
	// +optional
	Comment string `json:"comment,omitempty"`
	// PasswordSecretRef names a key of a Secret of this namespace. A password that changes there is set in Harbor; until then people keep one
	// that they set themselves. Adoption does not set it. Required unless creationPolicy is Adopt.
	// +optional
	PasswordSecretRef SecretKeySelector `json:"passwordSecretRef,omitzero"`
	// SysAdmin grants or revokes the Harbor administrator role. Removing it revokes the role; if it was never set, Harbor's value stays.
	// The connection must log in as an administrator to change it.
	// +optional
	SysAdmin *bool `json:"sysadmin,omitempty"`
}

// SecretKeySelector names a key of a Secret of the same namespace.
type SecretKeySelector struct {
	// Name of the Secret.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
	// Key inside the Secret.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Key string `json:"key"`
}

// UserStatus is what a User reports.
type UserStatus struct {
	HarborStatus `json:",inline"`
	// HarborUserID is the id in Harbor.
	// +optional
	HarborUserID int64 `json:"harborUserID,omitempty"`
}
