package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Robot is a robot account in Harbor. Its token is written into a Secret.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=harbor
// +kubebuilder:printcolumn:name="USERNAME",type=string,JSONPath=`.status.username`
// +kubebuilder:printcolumn:name="LEVEL",type=string,JSONPath=`.spec.level`
// +kubebuilder:printcolumn:name="EXPIRES",type=string,JSONPath=`.status.expiresAt`
// +kubebuilder:printcolumn:name="READY",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="REASON",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="MESSAGE",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:printcolumn:name="AGE",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="WARNING",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="SpecWarning")].reason`
// +kubebuilder:validation:XValidation:rule="has(self.status) || has(self.spec) && has(self.spec.name) || self.metadata.name.size() <= 255 && self.metadata.name.matches('^[a-z0-9]+([._-][a-z0-9]+)*$')",fieldPath=".metadata",message="must be a name that Harbor takes for a robot: lower-case letters and digits, with single dots, dashes or underscores between them"
type Robot struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec RobotSpec `json:"spec"`
	// +optional
	// +kubebuilder:default={"observedGeneration":-1}
	Status RobotStatus `json:"status,omitempty"`
}

// RobotList is a list of Robot resources.
//
// +kubebuilder:object:root=true
type RobotList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Robot `json:"items"`
}

// RobotSpec is a robot account.
//
// +kubebuilder:validation:XValidation:rule="self.level != 'project' || self.permissions.size() == 1",fieldPath=".permissions",message="a robot of level project has exactly one entry"
// +kubebuilder:validation:XValidation:rule="self.level != 'project' || self.permissions.all(p, p.kind == 'project' && has(p.projectRef))",fieldPath=".permissions",message="a robot of level project needs kind project and a projectRef"
// +kubebuilder:validation:XValidation:rule="self.level != 'project' || oldSelf.level != 'project' || self.permissions[0].projectRef.name == oldSelf.permissions[0].projectRef.name",fieldPath=".permissions",message="the project of a robot of level project cannot be changed: create another Robot"
// +kubebuilder:validation:XValidation:rule="has(self.name) == has(oldSelf.name) && (!has(self.name) || self.name == oldSelf.name)",fieldPath=".name",message="cannot be changed: create another Robot"
// +kubebuilder:validation:XValidation:rule="!has(self.tokenFrom) || !has(self.tokenNonce)",fieldPath=".tokenNonce",message="cannot be used with tokenFrom: change the value in that Secret instead"
type RobotSpec struct {
	OwnedSpec `json:",inline"`
	// Name is the name in Harbor, for one that Kubernetes does not allow, such as "ci_push". Defaults to metadata.name. Immutable.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]+([._-][a-z0-9]+)*$')",message="must be lower-case letters and digits, with single dots, dashes or underscores between them"
	// +optional
	Name string `json:"name,omitempty"`
	// Level is project for a robot of one project, system for one of all of Harbor.
	// +kubebuilder:validation:Enum=system;project
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="cannot be changed: create another Robot"
	Level string `json:"level"`
	// Description is shown in Harbor.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Description string `json:"description,omitempty"`
	// Permissions are what it may do, and where.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +listType=atomic
	Permissions []RobotPermission `json:"permissions"`
	// Disable keeps it from logging in. Removing it enables the account; if it was never set, Harbor's value stays.
	// +optional
	Disable *bool `json:"disable,omitempty"`
	// Duration is how many days its token is valid, -1 for ever. The Operator replaces the token before it expires.
	// Absent means -1, except that an adopted account keeps its expiry.
	// +kubebuilder:validation:XValidation:rule="self == -1 || self > 0 && self <= 2147483646",message="must be -1 for ever, or a number of days"
	// +optional
	Duration int64 `json:"duration,omitempty"`
	// SecretRef names the Secret that the token is written into. Absent means NAME-secret with the key secret; the key username has the name
	// of the account. The Secret stays when this resource is deleted. Deleted itself, it is written again with another token.
	// +kubebuilder:validation:XValidation:rule="!has(self.key) || self.key != 'username'",fieldPath=".key",message="must not be username: that key has the name of the account"
	// +optional
	SecretRef *SecretReference `json:"secretRef,omitempty"`
	// PullSecret writes, besides, a Secret of type kubernetes.io/dockerconfigjson with this name, for imagePullSecrets.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	PullSecret string `json:"pullSecret,omitempty"`
	// TokenNonce revokes the token and writes a new one into the Secret each time it gets a new value. An adopted account keeps its token
	// until this is set.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	TokenNonce string `json:"tokenNonce,omitempty"`
	// TokenFrom names an existing Secret whose value becomes the token, in place of one that Harbor generates. The key defaults to secret.
	// Harbor requires 8 to 128 characters with an upper-case letter, a lower-case letter and a digit. The token is copied into the Secret of
	// secretRef, and is renewed only when the value changes. A value that a person has replaced in Harbor is not set again.
	// +optional
	TokenFrom *SecretReference `json:"tokenFrom,omitempty"`
}

// RobotPermission is what a robot may do in one place.
//
// +kubebuilder:validation:XValidation:rule="self.kind != 'system' || !has(self.projectRef)",fieldPath=".projectRef",message="belongs to kind project"
type RobotPermission struct {
	// Kind is project for one project, or all where projectRef is absent, and system for what is no part of a project.
	// +kubebuilder:validation:Enum=project;system
	Kind string `json:"kind"`
	// ProjectRef names the Project. Absent means all projects.
	// +optional
	ProjectRef *ResourceReference `json:"projectRef,omitempty"`
	// Access lists what it may do.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=200
	// +listType=atomic
	Access []RobotAccess `json:"access"`
}

// RobotAccess is one action on one kind of resource.
type RobotAccess struct {
	// Resource is the kind of resource, such as repository.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Resource string `json:"resource"`
	// Action is what may be done with it, such as pull.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Action string `json:"action"`
	// Effect is allow, also when absent.
	// +kubebuilder:validation:Enum=allow
	// +optional
	Effect string `json:"effect,omitempty"`
}

// RobotStatus is what a Robot reports.
type RobotStatus struct {
	HarborStatus `json:",inline"`
	// HarborRobotID is the id in Harbor.
	// +optional
	HarborRobotID int64 `json:"harborRobotID,omitempty"`
	// Username is the name the robot logs in with.
	// +optional
	Username string `json:"username,omitempty"`
	// LastRotatedAt is when its token was made, absent while the Secret does not have it. With tokenFrom, a change of duration sets it too.
	// +optional
	LastRotatedAt *metav1.Time `json:"lastRotatedAt,omitempty"`
	// AppliedDuration is the last spec.duration that Harbor accepted, -1 for ever. It counts from lastRotatedAt.
	// +optional
	AppliedDuration int64 `json:"appliedDuration,omitempty"`
	// ExpiresAt is when its token expires, absent for never.
	// +optional
	ExpiresAt *metav1.Time `json:"expiresAt,omitempty"`
}
