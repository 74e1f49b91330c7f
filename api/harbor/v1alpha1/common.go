package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Finalizer lets the Operator delete the remote object before its resource goes.
const Finalizer = "harbor.harbor-operator.io/finalizer"

// The label and the annotations of a Secret that the Operator writes for a Robot.
const (
	LabelManagedBy           = "harbor.harbor-operator.io/managed-by"
	ManagedBy                = "harbor-operator"
	AnnotationOwnerKind      = "harbor.harbor-operator.io/owner-kind"
	AnnotationOwnerName      = "harbor.harbor-operator.io/owner-name"
	AnnotationOwnerNamespace = "harbor.harbor-operator.io/owner-namespace"
)

// AnnotationTokenNonce on the Secret of a Robot is the spec.tokenNonce that its token was issued for.
const AnnotationTokenNonce = "harbor.harbor-operator.io/token-nonce"

// AnnotationRebind lets a resource go over to the connection its spec names now. Its value is the UID of that connection.
const AnnotationRebind = "harbor.harbor-operator.io/rebind"

// ConnectionKind is the kind of a connection.
//
// +kubebuilder:validation:Enum=HarborConnection;ClusterHarborConnection
type ConnectionKind string

const (
	// KindHarborConnection is a connection of one namespace.
	KindHarborConnection ConnectionKind = "HarborConnection"
	// KindClusterHarborConnection is a connection that several namespaces may use.
	KindClusterHarborConnection ConnectionKind = "ClusterHarborConnection"
)

// HarborConnectionReference names the connection to the Harbor that a resource belongs to.
type HarborConnectionReference struct {
	// Name of the connection.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
	// Kind of the connection.
	// +kubebuilder:default=HarborConnection
	// +optional
	Kind ConnectionKind `json:"kind,omitempty"`
}

// HarborSpec is what every resource says of its Harbor.
type HarborSpec struct {
	// HarborConnectionRef names the connection. It may be left out where the Operator runs with --harbor-connection.
	// +optional
	HarborConnectionRef *HarborConnectionReference `json:"harborConnectionRef,omitempty"`
	// DriftDetectionInterval is how often Harbor is compared with the spec although nothing changed, such as 10m. 0s turns it off.
	// Absent means the Operator's default.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s')",message="must not be negative"
	// +optional
	DriftDetectionInterval *metav1.Duration `json:"driftDetectionInterval,omitempty"`
	// ReconcileNonce makes the Operator compare with Harbor at once when it changes. Its text has no meaning.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	ReconcileNonce string `json:"reconcileNonce,omitempty"`
	// Suspend stops all requests to Harbor for this resource. Deleting a suspended resource leaves its object in Harbor.
	// +optional
	Suspend bool `json:"suspend,omitempty"`
}

// DeletionPolicy says what becomes of the remote object when its resource is deleted.
//
// +kubebuilder:validation:Enum=Delete;Orphan
type DeletionPolicy string

const (
	// DeletionDelete deletes it.
	DeletionDelete DeletionPolicy = "Delete"
	// DeletionOrphan leaves it in Harbor.
	DeletionOrphan DeletionPolicy = "Orphan"
)

// CreationPolicy says what happens when Harbor already has an object of that name.
//
// +kubebuilder:validation:Enum=Create;Adopt;CreateOrAdopt
type CreationPolicy string

const (
	// CreationCreate creates the object and refuses one that is there already.
	CreationCreate CreationPolicy = "Create"
	// CreationAdopt takes the object that is there, or waits for it.
	CreationAdopt CreationPolicy = "Adopt"
	// CreationCreateOrAdopt takes the object that is there, or creates one.
	CreationCreateOrAdopt CreationPolicy = "CreateOrAdopt"
)

// SettingsSpec is that of a resource whose remote object Harbor makes itself, or has one of.
type SettingsSpec struct {
	HarborSpec `json:",inline"`
	// DeletionPolicy says what becomes of the remote object when this resource is deleted. Absent means that a created object is deleted, and
	// that an adopted object stays, except that it loses the access that the spec gave it, and a policy that the resource has changed is stopped.
	// +optional
	DeletionPolicy DeletionPolicy `json:"deletionPolicy,omitempty"`
}

// OwnedSpec is that of a resource with a remote object of its own.
type OwnedSpec struct {
	SettingsSpec `json:",inline"`
	// CreationPolicy says what happens when Harbor already has an object of that name. Absent means the Operator's default.
	// +optional
	CreationPolicy CreationPolicy `json:"creationPolicy,omitempty"`
}

// ResolvedConnection is the connection that a resource was first reconciled with.
type ResolvedConnection struct {
	// Kind, Name and Namespace name it.
	Kind ConnectionKind `json:"kind"`
	Name string         `json:"name"`
	// +optional
	Namespace string `json:"namespace,omitempty"`
	// UID tells it from another one of that name.
	UID string `json:"uid"`
}

// HarborStatus is what every resource reports.
type HarborStatus struct {
	// ObservedGeneration is the generation the conditions describe.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// ResolvedHarborConnection is the connection the remote object was reached with. Another one is refused.
	// +optional
	ResolvedHarborConnection *ResolvedConnection `json:"resolvedHarborConnection,omitempty"`
	// CreationStarted says that Harbor was asked to create the object and its answer is not on record yet.
	// +optional
	CreationStarted bool `json:"creationStarted,omitempty"`
	// AppliedSecretsHash tells the secrets that Harbor has from those it should have: it never shows them. It is salted.
	// +optional
	AppliedSecretsHash string `json:"appliedSecretsHash,omitempty"`
	// Ownership identifies the object in Harbor beyond its id, and says how the resource came to manage it.
	// +optional
	Ownership *Ownership `json:"ownership,omitempty"`
	// Conditions are Ready, and Reconciling, Stalled, Suspended, SpecWarning, UnmanagedFields, Inactive, GroupMismatch or TokenUnavailable while they apply.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// SecretReference names a key of a Secret.
type SecretReference struct {
	// Name of the Secret.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
	// Key inside the Secret. Each field that refers to one says what an absent key means.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Key string `json:"key,omitempty"`
	// Namespace of the Secret. Absent means that of the resource.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Namespace string `json:"namespace,omitempty"`
}

// ResourceReference names a resource of this group.
type ResourceReference struct {
	// Name of the resource.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
	// Namespace of the resource. Absent means that of the resource that refers to it.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Namespace string `json:"namespace,omitempty"`
}

// Policy is what the lifecycle of a remote object depends on.
type Policy struct {
	// Harbor is what every resource says.
	Harbor HarborSpec
	// Deletion and Creation are empty for a resource that makes no choice.
	Deletion DeletionPolicy
	Creation CreationPolicy
}

// Policy returns what the lifecycle depends on.
func (s HarborSpec) Policy() Policy { return Policy{Harbor: s} }

// Policy returns what the lifecycle depends on. GetPolicy of a resource returns its own creation policy instead.
func (s SettingsSpec) Policy() Policy {
	return Policy{Harbor: s.HarborSpec, Deletion: s.DeletionPolicy, Creation: CreationCreateOrAdopt}
}

// Policy returns what the lifecycle depends on.
func (s OwnedSpec) Policy() Policy { return s.policyWith(s.CreationPolicy) }

func (s SettingsSpec) policyWith(creation CreationPolicy) Policy {
	return Policy{Harbor: s.HarborSpec, Deletion: s.DeletionPolicy, Creation: creation}
}

// GetHarborStatus returns what every resource reports, to read and to change.
func (s *HarborStatus) GetHarborStatus() *HarborStatus { return s }
