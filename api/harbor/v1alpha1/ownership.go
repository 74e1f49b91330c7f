package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// SecretTypeOwnership is the type of the Secrets that let resources find their objects again after their status was lost.
const SecretTypeOwnership = "harbor.harbor-operator.io/ownership"

// Origin says how a resource came to manage its object.
type Origin string

const (
	// OriginCreated is an object that the resource created, or a default of Harbor that it replaced.
	OriginCreated Origin = "Created"
	// OriginAdopted is an object that existed before. It keeps the fields that the spec has never named.
	OriginAdopted Origin = "Adopted"
	// OriginMigrated is an object that the resource managed before origins were recorded. It is treated as created.
	OriginMigrated Origin = "Migrated"
)

// Effect says whether a resource has changed what a retention, webhook or replication policy makes Harbor do.
type Effect string

const (
	// EffectUnchanged is a policy that deletes or sends what it did before its adoption.
	EffectUnchanged Effect = "Unchanged"
	// EffectChanged is a policy that the resource has turned on, or has given something else to delete or send.
	EffectChanged Effect = "Changed"
)

// Ownership identifies an object in Harbor. An id alone does not: Harbor reuses ids after it is restored from a backup.
type Ownership struct {
	// Origin is Created, Adopted or Migrated. It is absent while the resource manages no object.
	// +optional
	Origin Origin `json:"origin,omitempty"`
	// Fingerprint distinguishes the object from another with the same id. For most kinds it is the creation time.
	// +optional
	Fingerprint string `json:"fingerprint,omitempty"`
	// Project is the name in Harbor of the project that contains the object.
	// +optional
	Project string `json:"project,omitempty"`
	// ProjectFingerprint is the creation time of that project.
	// +optional
	ProjectFingerprint string `json:"projectFingerprint,omitempty"`
	// Fields lists every field that the spec has ever named, for an adopted object or a Configuration.
	// +listType=atomic
	// +optional
	Fields []string `json:"fields,omitempty"`
	// Effect is Changed or Unchanged, for a retention, webhook or replication policy. A changed policy stops with its resource.
	// Absent means that an earlier release began to manage the policy.
	// +optional
	Effect Effect `json:"effect,omitempty"`
	// UsedAcceptance is the last acceptRules that has allowed a change of an immutable tag rule. It allows no second one.
	// An adopted rule begins with the UID of its resource.
	// +optional
	UsedAcceptance string `json:"usedAcceptance,omitempty"`
	// PendingAcceptance is the acceptRules that has allowed an update which Harbor has not confirmed yet.
	// +optional
	PendingAcceptance string `json:"pendingAcceptance,omitempty"`
	// SuppliedToken is what a Robot knows about the values of its spec.tokenFrom. It outlasts the account.
	// +optional
	SuppliedToken *SuppliedToken `json:"suppliedToken,omitempty"`
	// Salt is the salt of appliedSecretsHash. Unlike the UID of the resource, it survives a restore of the cluster.
	// +optional
	Salt string `json:"salt,omitempty"`
	// Managed lists the fields that go back to Harbor's default when they are removed from the spec.
	// +listType=atomic
	// +optional
	Managed []string `json:"managed,omitempty"`
	// CreationRequested is when Harbor was asked to create the object, by Harbor's clock. It is set while creationStarted is.
	// +optional
	CreationRequested *metav1.Time `json:"creationRequested,omitempty"`
	// Previous lists the last objects that the resource managed and that disappeared from Harbor. A backup may bring one back.
	// +listType=atomic
	// +optional
	Previous []PreviousObject `json:"previous,omitempty"`
}

// SuppliedToken tells a value of spec.tokenFrom that Harbor has lost from one that a person has revoked.
type SuppliedToken struct {
	// Salt is the salt of the hashes.
	Salt string `json:"salt"`
	// Hash identifies the value that was applied last.
	// +optional
	Hash string `json:"hash,omitempty"`
	// AccountCreated is the creation time of the account that had the value.
	// +optional
	AccountCreated string `json:"accountCreated,omitempty"`
	// AccountUpdated is the time of that account's last update when it had the value, by Harbor's clock.
	// +optional
	AccountUpdated string `json:"accountUpdated,omitempty"`
	// Lost says that Harbor may lack the value although nobody has revoked it.
	// +optional
	Lost bool `json:"lost,omitempty"`
	// Revoked has the hashes of the last revoked values.
	// +listType=atomic
	// +optional
	Revoked []string `json:"revoked,omitempty"`
}

// PreviousObject identifies an object that a resource managed earlier.
type PreviousObject struct {
	// ID is its id in Harbor.
	ID string `json:"id"`
	// Origin is Created, Adopted or Migrated.
	// +optional
	Origin Origin `json:"origin,omitempty"`
	// Fingerprint distinguishes the object from another with the same id.
	// +optional
	Fingerprint string `json:"fingerprint,omitempty"`
	// ProjectFingerprint is the creation time of the project that contains the object.
	// +optional
	ProjectFingerprint string `json:"projectFingerprint,omitempty"`
	// Fields lists the fields that the spec had named, for an adopted object or a Configuration.
	// +listType=atomic
	// +optional
	Fields []string `json:"fields,omitempty"`
	// Effect says whether the resource had changed what a policy deletes or sends.
	// +optional
	Effect Effect `json:"effect,omitempty"`
	// UsedAcceptance is the last acceptRules that had allowed a change of an immutable tag rule.
	// +optional
	UsedAcceptance string `json:"usedAcceptance,omitempty"`
	// SecretsHash is the appliedSecretsHash that the object had.
	// +optional
	SecretsHash string `json:"secretsHash,omitempty"`
	// Salt is the salt of secretsHash.
	// +optional
	Salt string `json:"salt,omitempty"`
}
