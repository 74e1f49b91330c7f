package v2alpha1

import (
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// KindGitLabCore is the kind of a GitLabCore.
const KindGitLabCore = "GitLabCore"

// FinalizerGitLabCore lets the reconciler prune what no owner reference can: cluster-scoped objects of the release.
const FinalizerGitLabCore = "gitlabcore.apps.gitlab.com/finalizer"

// The rules about the names of our kinds hold until an object has a status. A rule of the object as a whole also runs when
// a finalizer or the status is written, and a name never changes: an object with a name of yesterday could neither be
// reconciled nor deleted any more. (An optional oldSelf says the same, but a cluster below Kubernetes 1.30 drops it and
// then refuses the definition.)

// GitLabCore declares one GitLab instance. Its name is the release name of the chart, hence the bound of 53 characters.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=glc,categories=gitlab
// +kubebuilder:printcolumn:name="STATUS",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="VERSION",type=string,JSONPath=`.status.version`
// +kubebuilder:printcolumn:name="TARGET",type=string,JSONPath=`.status.targetVersion`
// +kubebuilder:printcolumn:name="STEP",type=string,JSONPath=`.status.upgrade.step`
// +kubebuilder:printcolumn:name="GITLAB",type=string,JSONPath=`.status.gitlabVersion`
// +kubebuilder:printcolumn:name="SUSPENDED",type=boolean,JSONPath=`.spec.suspend`
// +kubebuilder:printcolumn:name="READY",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="REASON",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="WARNING",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="ConfigWarning")].reason`
// +kubebuilder:printcolumn:name="OUTAGE",type=string,JSONPath=`.status.interruption.outage`
// +kubebuilder:validation:XValidation:rule="has(self.status) || self.metadata.name.size() <= 53 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",fieldPath=".metadata",message="must be at most 53 characters of lower-case letters, digits and dashes, start with a letter and end with a letter or a digit: it becomes the release name and the prefix of every object"
type GitLabCore struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec is the desired state of the instance.
	Spec GitLabCoreSpec `json:"spec"`
	// Status is what the Operator did and found.
	// +optional
	// +kubebuilder:default={"observedGeneration":-1}
	Status GitLabCoreStatus `json:"status,omitempty"`
}

// GitLabCoreList is a list of GitLabCore resources.
//
// +kubebuilder:object:root=true
type GitLabCoreList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []GitLabCore `json:"items"`
}

// Edition selects the image repository every component pulls from.
//
// +kubebuilder:validation:Enum=ce;ee
type Edition string

const (
	// EditionEE runs the Free feature set until a license activates more.
	EditionEE Edition = "ee"
	// EditionCE carries no proprietary code.
	EditionCE Edition = "ce"
)

// GitLabCoreSpec is the desired state of a GitLab instance.
type GitLabCoreSpec struct {
	// Version chooses the chart version.
	// +kubebuilder:example={type: Static, version: "10.3.0"}
	Version VersionSpec `json:"version"`
	// Hostname is the address GitLab is served at. The sibling hosts (registry, kas) live beside it in its domain.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?[.])+[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$')",message="must be a lower-case DNS name of at least two labels, such as gitlab.example.com, without scheme, port or path"
	// +optional
	Hostname string `json:"hostname,omitempty"`
	// Edition is ce or ee. Absent means ee.
	// +optional
	Edition Edition `json:"edition,omitempty"`
	// License activates paid features of the ee edition.
	// +optional
	License *License `json:"license,omitempty"`
	// PostgreSQL is the database server of GitLab. Port, database and user are global.psql.port, database and username in
	// spec.chart.values.
	// +optional
	PostgreSQL *Connection `json:"postgresql,omitempty"`
	// Redis is the Redis or Valkey server of GitLab. For one without a password, leave this out and set global.redis.host and
	// global.redis.auth.enabled: false in spec.chart.values.
	// +optional
	Redis *Connection `json:"redis,omitempty"`
	// ObjectStorage turns the consolidated object storage on.
	// +optional
	ObjectStorage *ObjectStorage `json:"objectStorage,omitempty"`
	// OpenBao backs the GitLab Secret Manager with an OpenBao instance.
	// +optional
	OpenBao *OpenBao `json:"openbao,omitempty"`
	// ClickHouse is the ClickHouse server GitLab keeps its analytics in.
	// +optional
	ClickHouse *ClickHouse `json:"clickhouse,omitempty"`
	// OrbitRef names the Orbit of this namespace that GitLab talks to. Without a reported endpoint nothing is
	// configured; the instance never waits for it.
	// +optional
	OrbitRef *OrbitReference `json:"orbitRef,omitempty"`
	// Networking selects at most one Gateway API mode.
	// +optional
	Networking *Networking `json:"networking,omitempty"`
	// Upgrade tunes how the Operator steps from one version to the next.
	// +optional
	Upgrade *Upgrade `json:"upgrade,omitempty"`
	// Chart holds free-form chart values. They win over every structured field, and the Operator's overrides over them.
	// Unlike with Helm, the container registry and the Gateway API start off. To print the effective values and the origin
	// of each, run portcullis values --origins.
	// +optional
	Chart *Chart `json:"chart,omitempty"`
	// Suspend stops the operator from changing the objects of this resource. Its status is still reported, and deleting it
	// still deletes them.
	// +optional
	Suspend bool `json:"suspend,omitempty"`
	// AdoptHelmRelease takes over the objects of the Helm release that has the name and the namespace of this resource.
	// Once they are applied, the operator makes Helm forget the release.
	// +optional
	AdoptHelmRelease bool `json:"adoptHelmRelease,omitempty"`
	// OnSecretChange says what happens when a Secret that running pods use has changed: Report sets the condition
	// RestartRequired, and Restart also restarts their workloads. Absent means Report.
	// +optional
	OnSecretChange SecretChangePolicy `json:"onSecretChange,omitempty"`

	NewerFields `json:",inline"`
}

// License names the key of a GitLab license.
type License struct {
	// SecretRef names the Secret key that holds the license.
	SecretRef SecretKeyRef `json:"secretRef"`
}

// Connection is a server and the Secret that holds its password.
type Connection struct {
	// Host of the server.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^([^][/:@?#[:space:]]*|[[]?[0-9a-fA-F.]*:[0-9a-fA-F:.]*:[0-9a-fA-F:.]*[]]?)$')",message="must be a host name or an IP address, without scheme, port or path; set the port with global.psql.port or global.redis.port in spec.chart.values"
	Host string `json:"host"`
	// PasswordSecretRef names the Secret key that holds the password.
	PasswordSecretRef SecretKeyRef `json:"passwordSecretRef"`
}

// ObjectStorage names the connection of the consolidated object storage.
type ObjectStorage struct {
	// ConnectionSecretRef names the Secret key that holds endpoint, region and credentials in the chart's connection
	// format.
	ConnectionSecretRef SecretKeyRef `json:"connectionSecretRef"`
}

// OpenBao describes the OpenBao instance of the release.
type OpenBao struct {
	// PostgreSQL is the database of OpenBao. It inherits nothing from the database of GitLab.
	PostgreSQL OpenBaoPostgreSQL `json:"postgresql"`
	// ServiceAccount is the one the OpenBao pod runs as. An administrator creates it, with its Role.
	ServiceAccount ServiceAccount `json:"serviceAccount"`
}

// OpenBaoPostgreSQL is the connection of OpenBao to its own database. What is absent keeps the chart's default.
type OpenBaoPostgreSQL struct {
	// Host of the server.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^([^][/:@?#[:space:]]*|[[]?[0-9a-fA-F.]*:[0-9a-fA-F:.]*:[0-9a-fA-F:.]*[]]?)$')",message="must be a host name or an IP address, without scheme, port or path; the port has a field of its own"
	Host string `json:"host"`
	// Port of the server.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	// +optional
	Port int32 `json:"port,omitempty"`
	// Database name.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Database string `json:"database,omitempty"`
	// Username of the database role.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Username string `json:"username,omitempty"`
	// PasswordSecretRef names the Secret key that holds the password.
	PasswordSecretRef SecretKeyRef `json:"passwordSecretRef"`
}

// ServiceAccount names a ServiceAccount of the resource's namespace.
//
// +kubebuilder:validation:XValidation:rule="self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')",fieldPath=".name",message="must be the name of a ServiceAccount: lower-case letters, digits, dashes and dots"
type ServiceAccount struct {
	// Name of the ServiceAccount.
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// ClickHouse is the connection of GitLab to ClickHouse.
type ClickHouse struct {
	// URL of the HTTP interface, such as http://clickhouse.example.com:8123. It holds no user and no password.
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:XValidation:rule="self.matches('^https?://[^/?#]')",message="must be the http:// or https:// address of ClickHouse's HTTP interface, such as http://clickhouse.example.com:8123"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^[^/]*//[^/?#]*@')",message="must hold no user and no password: they belong into username and passwordSecretRef"
	URL string `json:"url"`
	// Database name.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Database string `json:"database"`
	// Username of the ClickHouse user.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Username string `json:"username"`
	// PasswordSecretRef names the Secret key that holds the password.
	PasswordSecretRef SecretKeyRef `json:"passwordSecretRef"`
}

// OrbitReference names an Orbit of the resource's namespace.
//
// +kubebuilder:validation:XValidation:rule="self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')",fieldPath=".name",message="must be the name of an Orbit: lower-case letters, digits, dashes and dots"
type OrbitReference struct {
	// Name of the Orbit.
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// Upgrade tunes how the Operator steps from one version to the next.
type Upgrade struct {
	// SkipBatchedMigrationCheck lets a step advance without waiting for the batched background migrations of the
	// version before. GitLab requires them complete, so leave it off except on development or test instances.
	// +optional
	SkipBatchedMigrationCheck bool `json:"skipBatchedMigrationCheck,omitempty"`
	// SkipPreflight begins each upgrade step without the read-only Job that checks the new image, PostgreSQL and Redis.
	// +optional
	SkipPreflight bool `json:"skipPreflight,omitempty"`
	// RequireApproval makes each upgrade step wait until the annotation operator.gitlab.com/approve-upgrade names its chart version.
	// +optional
	RequireApproval bool `json:"requireApproval,omitempty"`
	// ExternalGitalyKeptAhead declares that each Gitaly and Praefect outside the release is upgraded before this instance gets to
	// a new minor. Without it, such an upgrade waits until the annotation operator.gitlab.com/approve-upgrade names its chart version.
	// +optional
	ExternalGitalyKeptAhead bool `json:"externalGitalyKeptAhead,omitempty"`
	// Window limits when an upgrade step may begin. Absent means at any time.
	// +optional
	Window *MaintenanceWindow `json:"window,omitempty"`
	// Backup backs GitLab up before the upgrade.
	// +optional
	Backup *BackupBeforeUpgrade `json:"backup,omitempty"`
}

// Chart holds free-form chart values.
type Chart struct {
	// ValuesFrom lists ConfigMaps and Secrets whose values are merged in order, a later entry over an earlier one, all
	// of them under Values.
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	// +optional
	ValuesFrom []ValuesReference `json:"valuesFrom,omitempty"`
	// Values are merged over the structured fields and over ValuesFrom, as Helm merges value files.
	// To complete their keys in an editor, use the JSON schema that `portcullis schema --pull -f FILE` prints.
	// +kubebuilder:validation:Type=object
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	Values *apiextensionsv1.JSON `json:"values,omitempty"`
}

// GitLabCoreStatus is what the Operator did and found. Every field describes what was applied, not what was asked for.
type GitLabCoreStatus struct {
	ReleaseStatus `json:",inline"`

	// Upgrade is the upgrade that is under way or waits to begin, absent at other times. The reconciler reads it back.
	// +optional
	Upgrade *UpgradeStatus `json:"upgrade,omitempty"`
	// UpgradeHops lists the chart versions of the current or last upgrade, with the start and end of each stage.
	// +listType=atomic
	// +optional
	UpgradeHops []UpgradeHop `json:"upgradeHops,omitempty"`
	// RequestedVersion is spec.version, such as "10.4.1" or "Patch 10.4". It is absent while values that may belong to it are not applied.
	// Changed values are postponed if spec.version differs from it, or if the upgrade would undo their effect. The reconciler reads it back.
	// +optional
	RequestedVersion string `json:"requestedVersion,omitempty"`
	// RejectedVersion is a requested version that does not render, or that the cluster refused in a dry run.
	// +optional
	RejectedVersion string `json:"rejectedVersion,omitempty"`
	// NewerPatch is the newest patch of the minor that a Static version belongs to. It is absent if the version is that patch, or if the
	// operator has no chart repository.
	// +optional
	NewerPatch *NewerPatch `json:"newerPatch,omitempty"`
	// LastBackup is the last backup that was made before an upgrade.
	// +optional
	LastBackup *BackupRecord `json:"lastBackup,omitempty"`
	// LastAppliedDigest identifies the content of the Secret NAME-last-applied, from which drift of the running version is corrected while a
	// change waits. The reconciler reads it back.
	// +optional
	LastAppliedDigest string `json:"lastAppliedDigest,omitempty"`
	// GitLabSecretsMissing says that the last reconcile found the GitLabSecrets of the release deleted. That deletion accepts no
	// later loss of keys. The reconciler reads it back.
	// +optional
	GitLabSecretsMissing bool `json:"gitlabSecretsMissing,omitempty"`
}

// GetReleaseStatus returns what the resource reports of its release, to read and to change.
func (c *GitLabCore) GetReleaseStatus() *ReleaseStatus { return &c.Status.ReleaseStatus }
