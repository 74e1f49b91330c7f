package v2alpha1

// The condition types. Each carries the generation it was judged at.
const (
	// ConditionReady is the summary: True when the asked-for version is applied and every workload rolled out.
	ConditionReady = "Ready"
	// ConditionInitialized says that the chart was resolved and rendered and its hooks are done. Its generation is the
	// one whose hooks ran.
	ConditionInitialized = "Initialized"
	// ConditionAvailable says that every rendered Deployment and StatefulSet is rolled out.
	ConditionAvailable = "Available"
	// ConditionProgressing says that an upgrade is under way.
	ConditionProgressing = "Progressing"
	// ConditionUpgradeable says that the way to the target version is open.
	ConditionUpgradeable = "Upgradeable"
	// ConditionReferencesResolved says that the Secrets, their keys and the other objects that the spec names exist. It has no
	// part in Ready: the workloads that need one say what it keeps from working.
	ConditionReferencesResolved = "ReferencesResolved"
	// ConditionConfigWarning says what is odd about the configuration, such as a value that the chart does not know. It stops nothing,
	// and is absent while there is nothing to say.
	ConditionConfigWarning = "ConfigWarning"
	// ConditionReconciling is kstatus' sign that the resource is being worked on. It is absent otherwise.
	ConditionReconciling = "Reconciling"
	// ConditionStalled is kstatus' sign that only a change by a person helps. It is absent otherwise.
	ConditionStalled = "Stalled"
)

// The reasons of the conditions of a GitLabCore. They are untyped so that one name serves a condition and a typed
// reason alike.
const (
	// ReasonChartRendered says that the chart was resolved and rendered and its hooks are done.
	ReasonChartRendered = "ChartRendered"
	// ReasonRenderFailed says that the spec cannot produce a release; the message has the chart's own words.
	ReasonRenderFailed = "RenderFailed"
	// ReasonHooksRunning says that a hook of this release is still running.
	ReasonHooksRunning = "HooksRunning"
	// ReasonHooksFailed says that a hook failed or ran out of time; the hooks run again on the next pass.
	ReasonHooksFailed = "HooksFailed"
	// ReasonVersionUnresolved says that spec.version, or the ConfigMap it names, gives no version that can be used.
	ReasonVersionUnresolved = "VersionUnresolved"
	// ReasonChartUnavailable says that no chart of the target version is at hand.
	ReasonChartUnavailable = "ChartUnavailable"
	// ReasonValuesReferenceNotFound says that an object of spec.chart.valuesFrom, its key or its label is missing.
	ReasonValuesReferenceNotFound = "ValuesReferenceNotFound"
	// ReasonValuesReferenceInvalid says that an object of spec.chart.valuesFrom holds no table of values.
	ReasonValuesReferenceInvalid = "ValuesReferenceInvalid"
	// ReasonAdmissionRefused says that the reconciler's own check refuses what a missing webhook let in.
	ReasonAdmissionRefused = "AdmissionRefused"
	// ReasonApplyFailed says that an object did not apply; the message names every one.
	ReasonApplyFailed = "ApplyFailed"
	// ReasonDiscoveryFailed says that the cluster did not tell what it serves.
	ReasonDiscoveryFailed = "DiscoveryFailed"

	// ReasonWorkloadsReady says that every rendered Deployment and StatefulSet is rolled out.
	ReasonWorkloadsReady = "WorkloadsReady"
	// ReasonWorkloadsNotReady says that one is not; the message names each, the worst first, with the cause the cluster gives.
	ReasonWorkloadsNotReady = "WorkloadsNotReady"
	// ReasonJobFailed says that a Job of the release failed for good; the message says how it runs again.
	ReasonJobFailed = "JobFailed"

	// ReasonUpgradePathValid says that every version between the applied and the target one is at hand.
	ReasonUpgradePathValid = "UpgradePathValid"
	// ReasonDowngradeRefused says that the asked-for version is below the one that ran.
	ReasonDowngradeRefused = "DowngradeRefused"
	// ReasonUpgradePathBroken says that a minor in between has no chart; the message names it.
	ReasonUpgradePathBroken = "UpgradePathBroken"
	// ReasonRepositoryUnreachable says that the index of the chart repository could not be read, so that the newest version is not known.
	ReasonRepositoryUnreachable = "RepositoryUnreachable"
	// ReasonChartPulling is a wait: the chart is being pulled from its repository.
	ReasonChartPulling = "ChartPulling"
	// ReasonChartPullFailed says that the chart could not be pulled, or is not signed as it must be. It is tried again.
	ReasonChartPullFailed = "ChartPullFailed"
	// ReasonPreflightRejected says that the cluster refused the objects of a newer version in a dry run. It is tried again, and what
	// runs is kept.
	ReasonPreflightRejected = "PreflightRejected"

	// ReasonReferencesFound says that every object the spec names exists.
	ReasonReferencesFound = "ReferencesFound"
	// ReasonReferenceNotFound says that one does not, or has no such key; the message names each. It is also the reason of the
	// event (Warning).
	ReasonReferenceNotFound = "ReferenceNotFound"

	// ReasonReconcileSucceeded says that the pass did all it had to do.
	ReasonReconcileSucceeded = "ReconcileSucceeded"
	// ReasonProgressing says that the resource is on its way to the asked-for state.
	ReasonProgressing = "Progressing"
	// ReasonUpgrading is a wait: a step of an upgrade is under way. The condition Progressing has the step as its reason, or
	// Retrying and the step where its Job failed and is tried again.
	ReasonUpgrading = "Upgrading"
	// ReasonRetryingPrefix stands before the step in the reason of Progressing where a Job failed and is tried again.
	ReasonRetryingPrefix = "Retrying"
	// ReasonBatchedMigrationsCheckFailed says that the wait for batched background migrations failed for good, as a rule because one of
	// them did. It is tried again like a Job of migrations.
	ReasonBatchedMigrationsCheckFailed = "BatchedMigrationsCheckFailed"
	// ReasonMigrationsFailed says that a Job of an upgrade failed for good. The instance runs on; a change of the spec, or deleting the
	// Job, tries again.
	ReasonMigrationsFailed = "MigrationsFailed"
	// ReasonUpgradeComplete says that the target version is applied.
	ReasonUpgradeComplete = "UpgradeComplete"
)

// The reasons of the events of a GitLabCore.
const (
	// EventConfigError (Warning) says that the spec cannot produce a release.
	EventConfigError = "ConfigError"
	// EventConfigWarning (Warning) says what is odd about the configuration, once for each change.
	EventConfigWarning = "ConfigWarning"
	// EventObjectsSkipped (Normal) names the RBAC and definitions that an administrator creates, when their list changed.
	EventObjectsSkipped = "ObjectsSkipped"
	// EventTargetVersionChanged (Normal) says that the resource now converges to another version.
	EventTargetVersionChanged = "TargetVersionChanged"
	// EventUpgradeStarted (Normal) says that the upgrade to a chart version begins, and how many are left.
	EventUpgradeStarted = "UpgradeStarted"
	// EventUpgradeComplete (Normal) says that an upgrade reached a chart version.
	EventUpgradeComplete = "UpgradeComplete"
	// EventUpgradeBlocked (Warning) says why an upgrade cannot begin or go on: a chart is missing, or the repository does not answer.
	EventUpgradeBlocked = "UpgradeBlocked"
	// EventMigrationsFailed (Warning) says that a Job of migrations failed for good.
	EventMigrationsFailed = "MigrationsFailed"
	// EventBatchedMigrationsCheckFailed (Warning) says that GitLab has batched background migrations that failed.
	EventBatchedMigrationsCheckFailed = "BatchedMigrationsCheckFailed"
	// EventPreflightRejected (Warning) says that the cluster refused the objects of a newer version in a dry run.
	EventPreflightRejected = "PreflightRejected"
	// EventDowngradeRefused (Warning) says that a version below the one that ran was asked for.
	EventDowngradeRefused = "DowngradeRefused"
	// EventDriftContested (Warning) says that another writer keeps undoing what the Operator applies.
	EventDriftContested = "DriftContested"
	// EventDriftCorrected (Normal) names the objects that were deleted or changed and the Operator put back, with the fields and
	// who wrote them.
	EventDriftCorrected = "DriftCorrected"
	// EventApplied (Normal) names the generation and the chart of an applied change, and the workloads that it restarts.
	EventApplied = "Applied"
	// EventOutage (Warning) says that a release has stopped serving, and why.
	EventOutage = "Outage"
	// EventApplyFailed (Warning) names the objects that did not apply.
	EventApplyFailed = "ApplyFailed"
	// EventHookFailed (Warning) says which hook failed, and why.
	EventHookFailed = "HookFailed"
	// EventJobFailed (Warning) names a Job of the release that failed for good.
	EventJobFailed = "JobFailed"
	// EventObjectsRemain (Warning) names, when a resource is deleted, the objects of its release that could not be.
	EventObjectsRemain = "ObjectsRemain"
	// EventPruned (Normal) names the objects that were deleted because the release no longer renders them.
	EventPruned = "Pruned"
)

// The reasons of the Ready condition of a GitLabSecrets, beside ReasonApplyFailed.
const (
	// ReasonSecretsReady says that every declared unit is there.
	ReasonSecretsReady = "SecretsReady"
	// ReasonUnitsReported says that a unit is missing and only a person can help; the message names each.
	ReasonUnitsReported = "UnitsReported"
)

// ConditionCertificatesValid says whether the certificates of a GitLabSecrets are valid for 30 days or more. They are not
// renewed by the Operator. It has no part in Ready, and is absent where there are no certificates.
const ConditionCertificatesValid = "CertificatesValid"

// The reasons of the condition CertificatesValid. The last two are also those of its events (Warning).
const (
	// ReasonCertificatesValid says that no certificate expires within 30 days.
	ReasonCertificatesValid = "CertificatesValid"
	// ReasonCertificateExpiring says that one does; the message names it, its date and what to do.
	ReasonCertificateExpiring = "CertificateExpiring"
	// ReasonCertificateExpired says that one has expired.
	ReasonCertificateExpired = "CertificateExpired"
)

// The reasons of the events of a GitLabSecrets.
const (
	// EventSecretShared (Warning) says that two GitLabSecrets declare one Secret.
	EventSecretShared = "SecretShared"
	// EventSecretTypeDiffers (Normal) says that an existing Secret has another type than the declared one.
	EventSecretTypeDiffers = "SecretTypeDiffers"
	// EventUnitReported (Warning) says that a unit is missing and is not made.
	EventUnitReported = "UnitReported"
	// EventSecretGenerated (Normal) names the keys that were made.
	EventSecretGenerated = "SecretGenerated"
)

// ReasonWaitingForSecrets says that a GitLabCore waits for its GitLabSecrets; the message has that one's own words.
const ReasonWaitingForSecrets = "WaitingForSecrets"

// ConditionTablesResolved says that the list of replicated tables of a Siphon reached the pods.
const ConditionTablesResolved = "TablesResolved"

// The reasons of the conditions that Siphon and Orbit share, beside those of a GitLabCore. The first three are waits:
// each resolves by itself.
const (
	// ReasonGitLabNotFound says that there is no GitLabCore of the name in spec.gitlabRef.
	ReasonGitLabNotFound = "GitLabNotFound"
	// ReasonGitLabNotReady says that the referenced GitLabCore does not report Available.
	ReasonGitLabNotReady = "GitLabNotReady"
	// ReasonGitLabVersionPending says that the referenced GitLabCore does not report its GitLab version yet.
	ReasonGitLabVersionPending = "GitLabVersionPending"
	// ReasonChartVersionUnavailable says that the Operator comes without the asked-for chart version; the message lists
	// those it has.
	ReasonChartVersionUnavailable = "ChartVersionUnavailable"
)

// The reasons of the conditions of a Siphon.
const (
	// ReasonGitLabClickHouseNotConfigured is a wait: the referenced GitLabCore has no ClickHouse.
	ReasonGitLabClickHouseNotConfigured = "GitLabClickHouseNotConfigured"

	// ReasonTablesMounted says that the pods mount the tables image.
	ReasonTablesMounted = "TablesMounted"
	// ReasonTablesPublished says that this pass wrote the tables into the ConfigMap.
	ReasonTablesPublished = "TablesPublished"
	// ReasonTablesUnchanged says that the ConfigMap already holds the tables of the image.
	ReasonTablesUnchanged = "TablesUnchanged"
	// ReasonTablesPending says that the tables image is being read.
	ReasonTablesPending = "TablesPending"
	// ReasonTablesFetchFailed says that the tables image could not be read; what was published stays.
	ReasonTablesFetchFailed = "TablesFetchFailed"
	// ReasonTablesTooLarge says that the tables do not fit into a ConfigMap.
	ReasonTablesTooLarge = "TablesTooLarge"
)

// EventReplicationSlotRetained (Normal) says, when a Siphon is deleted, which replication slot stays in PostgreSQL.
const EventReplicationSlotRetained = "ReplicationSlotRetained"

// The reasons of the conditions of an Orbit. Those of a Siphon in the way are waits: each resolves by itself.
const (
	// ReasonSiphonNotFound says that there is no Siphon of the name in spec.siphonRef.
	ReasonSiphonNotFound = "SiphonNotFound"
	// ReasonSiphonDeleting says that the referenced Siphon is being deleted, whatever it reports.
	ReasonSiphonDeleting = "SiphonDeleting"
	// ReasonSiphonNotReady says that the referenced Siphon does not report Available.
	ReasonSiphonNotReady = "SiphonNotReady"
	// ReasonSiphonStreamPending says that the referenced Siphon does not report the name of its stream yet.
	ReasonSiphonStreamPending = "SiphonStreamPending"

	// ReasonGitLabTooOld says that Orbit needs a newer GitLab; the message names both versions.
	ReasonGitLabTooOld = "GitLabTooOld"
	// ReasonGitLabMismatch says that the Siphon belongs to another instance; the message names both.
	ReasonGitLabMismatch = "GitLabMismatch"
	// ReasonSiphonUsesCredentials says that the Siphon sets NATS credentials, which Orbit cannot use.
	ReasonSiphonUsesCredentials = "SiphonUsesCredentials"
	// ReasonValueRefused says that spec.chart.values turns on an option that is not supported; the message names it.
	ReasonValueRefused = "ValueRefused"
	// ReasonNoIndexerPool says that no indexer pool is left after the values are merged.
	ReasonNoIndexerPool = "NoIndexerPool"
	// ReasonDuplicateObject says that the chart renders two objects of one kind and name; the message names them.
	ReasonDuplicateObject = "DuplicateObject"
)
